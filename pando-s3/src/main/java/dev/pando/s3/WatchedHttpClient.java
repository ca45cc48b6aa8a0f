package dev.pando.s3;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * The SDK's smallest HTTP client, with a {@link Watchdog} on each attempt. It also reads every response but an object's
 * content to its end, so that the SDK retries a response that breaks off, and never parses a part of one.
 */
final class WatchedHttpClient implements SdkHttpClient {
    private final Timeouts timeouts;
    private final SdkHttpClient delegate;

    WatchedHttpClient(Timeouts timeouts) {
        this.timeouts = timeouts;
        this.delegate = UrlConnectionHttpClient.builder()
                .connectionTimeout(timeouts.idle())
                .socketTimeout(timeouts.completion())
                .build();
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        SdkHttpRequest head = request.httpRequest();
        Watchdog watchdog = new Watchdog(completesUpload(head) ? timeouts.completion() : timeouts.idle());
        HttpExecuteRequest.Builder watched = HttpExecuteRequest.builder().request(head);
        request.contentStreamProvider()
                .ifPresent(body -> watched.contentStreamProvider(() -> watchdog.watch(body.newStream())));
        ExecutableHttpRequest attempt = delegate.prepareRequest(watched.build());
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                return watchdog.run(() -> {
                    HttpExecuteResponse response = attempt.call();
                    boolean isContent =
                            getsObject(head) && response.httpResponse().isSuccessful();
                    return isContent ? response : readFully(response, watchdog);
                });
            }

            @Override
            public void abort() {
                attempt.abort();
            }
        };
    }

    private static boolean completesUpload(SdkHttpRequest request) {
        return request.method() == SdkHttpMethod.POST && hasParameter(request, "uploadId");
    }

    private static boolean getsObject(SdkHttpRequest request) {
        boolean isListing = hasParameter(request, "list-type")
                || hasParameter(request, "uploads")
                || hasParameter(request, "uploadId");
        return request.method() == SdkHttpMethod.GET && !isListing;
    }

    private static boolean hasParameter(SdkHttpRequest request, String name) {
        return request.rawQueryParameters().containsKey(name);
    }

    private static HttpExecuteResponse readFully(HttpExecuteResponse response, Watchdog watchdog) throws IOException {
        if (response.responseBody().isEmpty()) {
            return response;
        }
        byte[] body;
        try (InputStream in = watchdog.watch(response.responseBody().get())) {
            body = in.readAllBytes();
        }
        long announcedBytes = response.httpResponse()
                .firstMatchingHeader("Content-Length")
                .map(Long::parseLong)
                .orElse(0L);
        if (body.length < announcedBytes) {
            throw new EOFException("The response ended after " + body.length + " of " + announcedBytes + " bytes");
        }
        return HttpExecuteResponse.builder()
                .response(response.httpResponse())
                .responseBody(AbortableInputStream.create(new ByteArrayInputStream(body)))
                .build();
    }

    @Override
    public String clientName() {
        return delegate.clientName();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
