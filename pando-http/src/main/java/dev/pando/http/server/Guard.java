package dev.pando.http.server;

import dev.pando.AccessRole;
import dev.pando.access.Permission;
import dev.pando.http.access.Access;
import dev.pando.http.access.Authenticator;
import dev.pando.http.access.Rights;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;

/**
 * Enforces the same-origin policy, and admits the senders that the {@link Authenticator} accepts. Requests by web
 * pages of undeclared origins are always rejected, including through DNS rebinding, and those pages cannot embed the web
 * console in a frame. A server that only loopback protects also rejects what an undeclared proxy forwards.
 */
public final class Guard {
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

    /** A browser sends an Origin for the console's modules. They are public, and let the page show what is wrong. */
    private static final Pattern SCRIPT = Pattern.compile("/[a-z]+\\.js");

    private static final String PUBLIC_URL = "--http-public-url, pando.http.public-url or HttpOptions.publicUrl";

    private static final String DECLARE_PROXY =
            "Only if a reverse proxy authenticates every caller itself, declare its URL instead, with " + PUBLIC_URL
                    + ".";

    /** Matches the headers that a proxy adds to the requests that it forwards. */
    private static final Pattern PROXY_HEADER =
            Pattern.compile("forwarded|x-forwarded-.*|x-real-ip|via", Pattern.CASE_INSENSITIVE);

    private final Origins origins;
    private final CrossOrigin crossOrigin;
    private final Authenticator authenticator;
    private final String ownGroup;
    private final String ownHost;

    /** Saves matching the same Host header again for each request. */
    private volatile String lastAcceptedHost = "";

    /**
     * @param ownGroup the group that a path addresses unless it names one
     * @param ownHost the host name in the listen address; empty if there is none
     */
    public Guard(Authenticator authenticator, String ownGroup, String ownHost, Origins origins) {
        this.origins = origins;
        this.crossOrigin = new CrossOrigin(origins.ofServices());
        this.authenticator = authenticator;
        this.ownGroup = ownGroup;
        this.ownHost = ownHost.toLowerCase(Locale.ROOT);
    }

    /** @throws ProblemException if the request comes, or may come, from a page of another origin */
    void checkOrigin(Request request) {
        if (!crossOrigin.allows(request)) {
            checkPage(request);
        }
        if (authenticator.isOff()) {
            checkHost(hostOf(request));
        }
    }

    private void checkPage(Request request) {
        String origin = request.getHeaders().get(HttpHeader.ORIGIN);
        if (origin != null && !isOwn(origin, request) && !isScript(request)) {
            String forOtherSites = CrossOrigin.isCall(request)
                    ? " For another site's page, list its origin in pando.http.allowed-origins or HttpOptions.allowedOrigins."
                    : "";
            throw new ProblemException(
                    Problem.FOREIGN_PAGE,
                    "Cross-origin requests from " + ClientText.brief(origin)
                            + " are not allowed. If that is a reverse proxy" + " for this server, declare its URL with "
                            + PUBLIC_URL + "." + forOtherSites);
        }
        String site = request.getHeaders().get("Sec-Fetch-Site");
        boolean isForeign = "cross-site".equals(site) || "same-site".equals(site);
        if (isForeign && !isLinkToPage(request)) {
            throw new ProblemException(
                    Problem.FOREIGN_PAGE,
                    "Requests from pages of other sites are not allowed (Sec-Fetch-Site: " + site + ").");
        }
    }

    private boolean isOwn(String origin, Request request) {
        String named = hostOf(request);
        return origin.equalsIgnoreCase("http://" + named)
                || origin.equalsIgnoreCase("https://" + named)
                || origins.isPublicOrigin(origin);
    }

    private static boolean isScript(Request request) {
        return request.getMethod().equals("GET")
                && SCRIPT.matcher(String.valueOf(request.getHttpURI().getPath()))
                        .matches();
    }

    private static String hostOf(Request request) {
        String host = request.getHeaders().get(HttpHeader.HOST);
        return host == null ? "" : host.toLowerCase(Locale.ROOT);
    }

    private void checkHost(String named) {
        if (named.equals(lastAcceptedHost)) {
            return;
        }
        String name = PORT.matcher(named).replaceFirst("");
        // An HTTP/1.0 probe may send no Host, whereas a browser always does.
        if (!name.isEmpty() && !isLiteralHost(name) && !name.equals(ownHost) && !origins.isPublicHost(name)) {
            throw new ProblemException(
                    Problem.FOREIGN_PAGE,
                    "The Host header '" + ClientText.brief(name)
                            + "' is rejected to prevent DNS rebinding, because this"
                            + " request has no authentication. Connect to localhost or an IP address, or "
                            + authenticator.howToAddToken() + " " + DECLARE_PROXY);
        }
        lastAcceptedHost = named;
    }

    /** Rejects a request that has reached a loopback address from elsewhere, unless the operator has declared that. */
    private void checkNotForwarded(Request request) {
        if (origins.publicUrl().isPresent()) {
            return;
        }
        for (HttpField header : request.getHeaders()) {
            if (PROXY_HEADER.matcher(header.getName()).matches()) {
                throw new ProblemException(
                        Problem.FOREIGN_PAGE,
                        "A proxy has forwarded this request (header " + ClientText.brief(header.getName())
                                + "), and this server admits only local callers without a token. To admit others, "
                                + authenticator.howToAddToken() + " " + DECLARE_PROXY);
            }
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

    /**
     * Authenticates a request.
     *
     * @param group the group that the path names, if any
     * @throws ProblemException if that fails
     */
    Rights checkSender(Request request, Response response, Optional<String> group) {
        Authenticator.Presented presented = Authenticator.Presented.by(request);
        Rights rights = new Rights(authenticator, presented, group.orElse(ownGroup));
        if (rights.isAnonymous() && !authenticator.expectsCredentials()) {
            checkNotForwarded(request);
        }
        if (rights.isAnonymous()
                && presented.tls() == null
                && rights.allows(Permission.onAnything(AccessRole.MONITOR))) {
            checkHost(hostOf(request));
        }
        Access access = rights.allows(rights.onAnyMachine(AccessRole.WRITE)) ? Access.FULL : Access.READ;
        response.getHeaders().put(Access.HEADER, access.headerValue());
        return rights;
    }

    /** Rejects a POST of a form or plain text, because any web page can send those to any address. */
    void checkContentType(Exchange exchange, Route route) {
        Request request = exchange.request();
        if (!request.getMethod().equals("POST") || Exchange.bodyLength(request) == 0) {
            return;
        }
        String type = exchange.contentType();
        // Some clients send an empty body in chunks. Opening a session ignores the body.
        boolean isBodiless = type.isEmpty() && route.path().endsWith("/sessions");
        if (!TYPES.contains(type) && !isBodiless) {
            throw new ProblemException(
                    Problem.UNSUPPORTED_TYPE,
                    "The Content-Type of a POST must be one of "
                            + String.join(", ", TYPES.stream().sorted().toList()) + ", not '" + ClientText.brief(type)
                            + "'.");
        }
    }

    boolean isPreflight(Request request) {
        return crossOrigin.isPreflight(request);
    }

    void addHeaders(Request request, Response response) {
        crossOrigin.addHeaders(request, response);
        SECURITY_HEADERS.forEach(response.getHeaders()::add);
    }
}
