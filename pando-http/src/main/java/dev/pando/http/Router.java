package dev.pando.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.jspecify.annotations.Nullable;

/** Authorizes each request and dispatches it to its {@link Route}. */
final class Router extends Handler.Abstract.NonBlocking {
    private static final long INVALID_TOKEN_DELAY_MS = 1_000;

    private final List<Route> routes;
    private final Guard guard;
    private final Connections connections;
    private final LongSupplier nanoTime;

    Router(List<Route> routes, Guard guard, Connections connections, LongSupplier nanoTime) {
        this.routes = List.copyOf(routes);
        this.guard = guard;
        this.connections = connections;
        this.nanoTime = nanoTime;
    }

    List<Route> routes() {
        return routes;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        // Calls to the member have their own timeouts. Stalled reads and writes still hit the idle timeout.
        request.addIdleTimeoutListener(timeout -> false);
        guard.addHeaders(response);
        ClientEndPoint client = ClientEndPoint.of(request);
        connections.requestReceived(client);
        Request.addCompletionListener(request, failure -> connections.responseSent(client));
        Exchange plain = exchange(request, response, callback, "", new Fields());
        try {
            guard.checkOrigin(request);
            String path = request.getHttpURI().getPath();
            Route route = find(request.getMethod(), path == null ? "/" : path, response);
            if (!route.isOpen()) {
                guard.checkSender(request, response);
                connections.requestAuthorized(client);
                Request.addCompletionListener(request, failure -> connections.ended(client));
            }
            guard.checkContentType(request);
            route.endpoint().handle(exchange(request, response, callback, route));
        } catch (ProblemException e) {
            reject(plain, e);
        } catch (RuntimeException e) {
            plain.reject(e);
        }
        return true;
    }

    /** Sends an error response, delaying it for a client that is guessing tokens. */
    private void reject(Exchange exchange, ProblemException why) {
        if (why.problem() == Problem.TOO_MANY_REQUESTS) {
            getServer()
                    .getScheduler()
                    .schedule(() -> exchange.reject(why), INVALID_TOKEN_DELAY_MS, TimeUnit.MILLISECONDS);
        } else {
            exchange.reject(why);
        }
    }

    /** Handles requests that Jetty rejects before routing, because they are malformed or their headers are too long. */
    static boolean reject(Request request, Response response, Callback callback) {
        Object why = request.getAttribute(ErrorHandler.ERROR_MESSAGE);
        ObjectNode problem =
                ProblemException.invalid("Malformed request: " + why).json();
        int status = response.getStatus();
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, Exchange.PROBLEM);
        response.write(true, ByteBuffer.wrap(Json.bytes(problem.put("status", status))), callback);
        return true;
    }

    private Exchange exchange(Request request, Response response, Callback callback, Route route) {
        String path = String.valueOf(request.getHttpURI().getPath());
        String parameter =
                route.hasParameter() ? decoded(path.substring(route.prefix().length())) : "";
        return exchange(request, response, callback, parameter, query(request, route));
    }

    private Exchange exchange(Request request, Response response, Callback callback, String parameter, Fields query) {
        return new Exchange(request, response, callback, getServer().getThreadPool(), nanoTime, parameter, query);
    }

    private Route find(String method, String path, Response response) {
        List<Route> there = routes.stream().filter(route -> route.matches(path)).toList();
        Route best = null;
        for (Route route : there) {
            boolean isCloser =
                    best == null || route.prefix().length() > best.prefix().length();
            if (route.method().equals(method) && isCloser) {
                best = route;
            }
        }
        if (best != null) {
            return best;
        }
        String allowed = there.stream().map(Route::method).distinct().collect(Collectors.joining(", "));
        if (allowed.isEmpty()) {
            throw new ProblemException(Problem.NOT_FOUND, "No resource exists at " + Exchange.brief(path) + ".");
        }
        response.getHeaders().put("Allow", allowed);
        throw new ProblemException(
                Problem.METHOD_NOT_ALLOWED, Exchange.brief(path) + " supports " + allowed + ", not " + method + ".");
    }

    /** Parses the query. An unknown parameter is rejected rather than ignored. */
    private static Fields query(Request request, Route route) {
        Fields fields;
        try {
            fields = Request.extractQueryParameters(request, StandardCharsets.UTF_8);
        } catch (RuntimeException e) {
            throw ProblemException.invalid("Malformed query string: " + Failures.messageOf(e));
        }
        for (String name : fields.getNames()) {
            if (!route.query().contains(name)) {
                throw ProblemException.invalid(
                        "Unknown query parameter '" + Exchange.brief(name) + "'; allowed parameters: "
                                + (route.query().isEmpty() ? "none" : String.join(", ", route.query()))
                                + ".");
            }
        }
        return fields;
    }

    /** Decodes a percent-encoded UTF-8 path. A plus sign in a path is literal. */
    private static String decoded(String text) {
        String decoded = null;
        try {
            decoded = URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        String name = decoded == null ? null : utf8(decoded.getBytes(StandardCharsets.ISO_8859_1));
        if (name == null) {
            throw ProblemException.invalid(
                    "'" + Exchange.brief(text) + "' in the request path is not valid percent-encoded UTF-8.");
        }
        return name;
    }

    private static @Nullable String utf8(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }
}
