package dev.pando.http.server;

import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;

/** Implements CORS, so that web pages from allowed {@link Origins} can call commands and queries. Thread-safe. */
record CrossOrigin(Set<String> allowed) {
    private static final Pattern CALL = Pattern.compile("(/groups/[^/]+)?/services/[^/]+/(commands|queries)/[^/]+");
    private static final String PREFLIGHT_MAX_AGE_SECONDS = "600";

    static boolean isCall(Request request) {
        return CALL.matcher(String.valueOf(request.getHttpURI().getPath())).matches();
    }

    boolean allows(Request request) {
        String origin = request.getHeaders().get(HttpHeader.ORIGIN);
        return origin != null && allowed.contains(origin) && isCall(request);
    }

    boolean isPreflight(Request request) {
        return request.getMethod().equals("OPTIONS") && allows(request);
    }

    /** Adds the CORS headers if the origin is allowed. An error response needs them too, or the page cannot read it. */
    void addHeaders(Request request, Response response) {
        if (!allows(request)) {
            return;
        }
        HttpFields.Mutable headers = response.getHeaders();
        headers.put("Access-Control-Allow-Origin", request.getHeaders().get(HttpHeader.ORIGIN));
        headers.put("Access-Control-Expose-Headers", "ETag, Retry-After");
        headers.put(HttpHeader.VARY, "Origin");
        if (isPreflight(request)) {
            headers.put("Access-Control-Allow-Methods", "POST");
            headers.put(
                    "Access-Control-Allow-Headers",
                    Objects.requireNonNullElse(
                            request.getHeaders().get("Access-Control-Request-Headers"), "Content-Type"));
            headers.put("Access-Control-Max-Age", PREFLIGHT_MAX_AGE_SECONDS);
        }
    }
}
