package dev.pando.http;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates requests and enforces the same-origin policy. A request needs a configured bearer token or a trusted
 * client certificate. If neither a token nor TLS is configured, any process on this host is allowed. Requests by web
 * pages of other origins are always rejected, including through DNS rebinding, and those pages cannot embed the web
 * console in a frame.
 */
final class Guard {
    private static final String BEARER = "Bearer ";

    /** Restricts the console to its own scripts and styles, and forbids traffic to other hosts. */
    private static final String CONTENT_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                    + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final List<HttpField> SECURITY_HEADERS = List.of(
            new PreEncodedHttpField(HttpHeader.CACHE_CONTROL, "no-store"),
            new PreEncodedHttpField("Content-Security-Policy", CONTENT_POLICY),
            new PreEncodedHttpField("Cross-Origin-Resource-Policy", "same-origin"),
            new PreEncodedHttpField("Referrer-Policy", "no-referrer"),
            new PreEncodedHttpField("X-Content-Type-Options", "nosniff"));

    /** Content types accepted for POST. A page cannot send any of them cross-origin without a CORS preflight. */
    private static final Set<String> TYPES = Set.of(Exchange.JSON, Exchange.LINES, Exchange.BYTES);

    /** Matches hosts that need no DNS lookup, and so cannot be rebound. */
    private static final Pattern LITERAL_HOST =
            Pattern.compile("localhost|([0-9]{1,3}\\.){3}[0-9]{1,3}|\\[[0-9a-f:.]+]");

    private static final Pattern PORT = Pattern.compile(":[0-9]*$");

    private static final String WITHOUT_TOKEN = "Present a client certificate. For a browser, import the file that"
            + " `openssl pkcs12 -export -in client-admin.crt -inkey client-admin.key -out admin.p12` creates in the"
            + " --tls-dir. Or restart this server with --http-token-file (in Java, HttpOptions.token).";

    private final BearerTokens tokens;
    private final @Nullable ReloadingTlsContext certificates;
    private final String ownHost;
    private final InvalidTokenTracker wrongTokens;

    /** Saves matching the same Host header again for each request. */
    private volatile String lastAcceptedHost = "";

    /**
     * @param certificates null without TLS
     * @param ownHost the host name in the listen address; empty if there is none
     */
    Guard(
            BearerTokens tokens,
            @Nullable ReloadingTlsContext certificates,
            String ownHost,
            InvalidTokenTracker wrongTokens) {
        this.tokens = tokens;
        this.certificates = certificates;
        this.ownHost = ownHost.toLowerCase(Locale.ROOT);
        this.wrongTokens = wrongTokens;
    }

    /** @throws ProblemException if the request comes, or may come, from a page of another origin */
    void checkOrigin(Request request) {
        String host = request.getHeaders().get(HttpHeader.HOST);
        String named = host == null ? "" : host.toLowerCase(Locale.ROOT);
        String origin = request.getHeaders().get(HttpHeader.ORIGIN);
        if (origin != null
                && !origin.equalsIgnoreCase("http://" + named)
                && !origin.equalsIgnoreCase("https://" + named)) {
            throw new ProblemException(
                    Problem.FOREIGN_PAGE, "Cross-origin requests from " + Exchange.brief(origin) + " are not allowed.");
        }
        String site = request.getHeaders().get("Sec-Fetch-Site");
        boolean isForeign = "cross-site".equals(site) || "same-site".equals(site);
        if (isForeign && !isLinkToPage(request)) {
            throw new ProblemException(
                    Problem.FOREIGN_PAGE,
                    "Requests from pages of other sites are not allowed (Sec-Fetch-Site: " + site + ").");
        }
        if (isAuthenticationOff() && !named.equals(lastAcceptedHost)) {
            checkHost(named);
            lastAcceptedHost = named;
        }
    }

    private void checkHost(String named) {
        String name = PORT.matcher(named).replaceFirst("");
        // An HTTP/1.0 probe may send no Host, whereas a browser always does.
        if (!name.isEmpty() && !isLiteralHost(name) && !name.equals(ownHost)) {
            throw new ProblemException(
                    Problem.FOREIGN_PAGE,
                    "The Host header '" + Exchange.brief(name) + "' is rejected to prevent DNS rebinding, because this"
                            + " server has no authentication. Connect to localhost or an IP address, or set a token"
                            + " with --http-token-file (in Java, HttpOptions.token).");
        }
    }

    /** Returns whether a host without a port is an IP address or localhost. */
    static boolean isLiteralHost(String host) {
        return LITERAL_HOST.matcher(host.toLowerCase(Locale.ROOT)).matches();
    }

    private static boolean isLinkToPage(Request request) {
        return request.getMethod().equals("GET")
                && "navigate".equals(request.getHeaders().get("Sec-Fetch-Mode"))
                && "document".equals(request.getHeaders().get("Sec-Fetch-Dest"));
    }

    private boolean isAuthenticationOff() {
        return tokens.isEmpty() && certificates == null;
    }

    /**
     * Returns whether a streaming request is still authorized. Its certificate may have expired, or the trusted CAs may
     * have changed.
     */
    boolean isStillAuthorized(Request request) {
        return certificates == null || accessOf(request) != null;
    }

    /**
     * Authenticates a request, and checks that it may use its method. A correct token is always accepted, however many
     * invalid tokens came from its address.
     *
     * @param path names the resource in an error message
     * @throws ProblemException if either check fails; the caller delays a {@link Problem#TOO_MANY_REQUESTS} response
     */
    void checkSender(Request request, Response response, String path) {
        Access access = accessOf(request);
        if (access == null) {
            throw unauthenticated(request, response);
        }
        response.getHeaders().put(Access.HEADER, access.headerValue());
        if (!access.allows(request.getMethod())) {
            response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer error=\"insufficient_scope\"");
            throw new ProblemException(
                    Problem.READ_ONLY,
                    "The read-only token allows only GET and HEAD, not " + request.getMethod() + " " + path + "."
                            + (tokens.hasFullToken() || certificates != null
                                    ? ""
                                    : " This server has no full token; set one with --http-token-file (in Java,"
                                            + " HttpOptions.token)."));
        }
    }

    /**
     * Returns null if the request is not authenticated. A token takes precedence over a certificate, so that a proxy's
     * or a browser's certificate does not widen the access of a caller who sends the read-only token.
     */
    private @Nullable Access accessOf(Request request) {
        if (isAuthenticationOff()) {
            return Access.FULL;
        }
        Access ofToken = tokens.accessOf(bearerToken(request));
        return ofToken == null && certificates != null && certificates.trusts(request) ? Access.FULL : ofToken;
    }

    private ProblemException unauthenticated(Request request, Response response) {
        if (certificates != null) {
            // Close the connection, so that a client with a renewed certificate presents it on reconnecting.
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
        }
        if (tokens.isEmpty()) {
            return new ProblemException(
                            Problem.TOKEN_NEEDED,
                            "A trusted client certificate is required; this server does not accept tokens.")
                    .with("whatToDo", WITHOUT_TOKEN)
                    .with("credential", "certificate");
        }
        if (bearerToken(request) == null) {
            response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
            return new ProblemException(Problem.TOKEN_NEEDED, "The request has no bearer token.");
        }
        String sender = ClientEndPoint.of(request).network().getHostAddress();
        response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer error=\"invalid_token\"");
        if (wrongTokens.areTooMany(sender)) {
            return new ProblemException(
                    Problem.TOO_MANY_REQUESTS,
                    "The bearer token is invalid, and too many invalid tokens have come from " + sender + ".");
        }
        wrongTokens.add(sender);
        return new ProblemException(Problem.TOKEN_NEEDED, "The bearer token is invalid.");
    }

    /** Returns the request's bearer token, or null if it has none. */
    private static @Nullable String bearerToken(Request request) {
        String header = request.getHeaders().get(HttpHeader.AUTHORIZATION);
        return header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? header.substring(BEARER.length()).strip()
                : null;
    }

    /** Rejects a POST of a form or plain text, because any web page can send those to any address. */
    void checkContentType(Request request, Route route) {
        if (!request.getMethod().equals("POST") || Exchange.bodyLength(request) == 0) {
            return;
        }
        String type = contentType(request);
        // Some clients send an empty body in chunks. Opening a session ignores the body.
        boolean isBodiless = type.isEmpty() && route.path().endsWith("/sessions");
        if (!TYPES.contains(type) && !isBodiless) {
            throw new ProblemException(
                    Problem.UNSUPPORTED_TYPE,
                    "The Content-Type of a POST must be one of "
                            + String.join(", ", TYPES.stream().sorted().toList()) + ", not '" + Exchange.brief(type)
                            + "'.");
        }
    }

    static String contentType(Request request) {
        String type = request.getHeaders().get(HttpHeader.CONTENT_TYPE);
        return type == null ? "" : type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    }

    void addHeaders(Response response) {
        SECURITY_HEADERS.forEach(response.getHeaders()::add);
    }
}
