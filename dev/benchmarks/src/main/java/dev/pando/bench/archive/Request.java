package dev.pando.bench.archive;

import java.util.List;

/**
 * An S3 request that a proxy has forwarded.
 *
 * @param target the path and the query
 * @param bodyBytes excludes the headers
 */
record Request(String method, String target, long bodyBytes) {
    /** The kinds of request that providers price. Every step of a multipart upload is a PUT. */
    enum Kind {
        PUT,
        LIST,
        GET,
        DELETE
    }

    Kind kind() {
        return switch (method) {
            case "PUT" -> Kind.PUT;
            case "POST" -> target.contains("?delete") ? Kind.DELETE : Kind.PUT;
            case "DELETE" -> Kind.DELETE;
            default -> target.contains("prefix=") ? Kind.LIST : Kind.GET;
        };
    }

    /** Returns whether this request is a whole upload, or the last step of a multipart upload. */
    boolean completesUpload() {
        boolean isMultipart = target.contains("uploadId=");
        return method.equals(isMultipart ? "POST" : "PUT");
    }

    static long bytesOf(List<Request> requests) {
        return requests.stream().mapToLong(Request::bodyBytes).sum();
    }

    static long count(List<Request> requests, Kind kind) {
        return requests.stream().filter(request -> request.kind() == kind).count();
    }
}
