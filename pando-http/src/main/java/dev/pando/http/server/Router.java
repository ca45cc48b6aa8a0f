package dev.pando.http.server;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.http.access.Rights;
import dev.pando.http.connection.ClientEndPoint;
import dev.pando.http.connection.Connections;
import dev.pando.http.connection.ServerThreads;
import dev.pando.http.endpoints.MapEndpoints;
import dev.pando.http.endpoints.SessionEndpoints;
import dev.pando.http.json.Json;
import dev.pando.http.json.Utf8;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Api;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Preconditions;
import dev.pando.http.request.Route;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;

/** Authorizes each request and dispatches it to its {@link Route}. */
public final class Router extends Handler.Abstract.NonBlocking {
    /**
     * One in this many requests of a connection moves to the pool. While pipelined requests get immediate responses,
     * Jetty 12.0 keeps reading their connection, and would never return the thread to the selector or the batch.
     */
    static final int REQUESTS_PER_TURN = 256;

    private static final long INVALID_TOKEN_DELAY_MS = 1_000;

    private final Api api;
    private final Guard guard;
    private final RouteAuthorizer authorizer;
    private final Connections connections;
    private final LongSupplier nanoTime;
    private final ServerThreads threads;

    public Router(
            Api api,
            Guard guard,
            RouteAuthorizer authorizer,
            Connections connections,
            ServerThreads threads,
            LongSupplier nanoTime) {
        this.api = api;
        this.guard = guard;
        this.authorizer = authorizer;
        this.connections = connections;
        this.threads = threads;
        this.nanoTime = nanoTime;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        // Calls to the member have their own timeouts. Stalled reads and writes still hit the idle timeout.
        request.addIdleTimeoutListener(timeout -> false);
        guard.addHeaders(request, response);
        if (request.getHeaders().contains(HttpHeader.CONNECTION, "close")) {
            response.getHeaders().put(HttpHeader.CONNECTION, "close"); // Jetty 12.0 forgets it after 100 Continue
        }
        ClientEndPoint client = ClientEndPoint.of(request);
        connections.requestReceived(client);
        Request.addCompletionListener(request, failure -> connections.responseSent(client));
        int number = client.nextRequestNumber();
        if (number % REQUESTS_PER_TURN == 0) {
            // Deferred like a write: if the pool responded before this method returns, Jetty would keep reading.
            Runnable task = () -> serveOnPool(request, response, callback, client);
            threads.batches().startWrite(() -> threads.execute(task), client::executeOnSelector);
        } else {
            serve(request, response, callback, client);
        }
        return true;
    }

    private void serveOnPool(Request request, Response response, Callback callback, ClientEndPoint client) {
        try {
            serve(request, response, callback, client);
        } catch (RuntimeException | Error e) {
            callback.failed(e); // as Jetty does for a handler that throws
        }
    }

    private void serve(Request request, Response response, Callback callback, ClientEndPoint client) {
        Exchange exchange = exchange(request, response, callback, "", new Fields());
        try {
            guard.checkOrigin(request);
            if (guard.isPreflight(request)) {
                exchange.respond(204);
                return;
            }
            String path = Objects.requireNonNullElse(request.getHttpURI().getPath(), "/");
            Optional<String> group = api.guardedGroup(path);
            Rights rights = null;
            if (group.isPresent()) {
                rights = guard.checkSender(request, response, group);
                authorizer.checkGroup(rights, request.getMethod(), path);
            }
            Route route = find(api.routesAt(path), request.getMethod(), path, response);
            if (rights == null && !route.isOpen()) {
                rights = guard.checkSender(request, response, group);
            }
            exchange = exchange(request, response, callback, route);
            if (rights != null) {
                exchange.admittedBy(authorizer.admit(rights, route, exchange));
                countAuthorized(request);
            }
            guard.checkContentType(exchange, route);
            if (!exchange.isRead()) {
                checkWrite(exchange, route);
            }
            dispatch(route, exchange, client, callback);
        } catch (ProblemException e) {
            reject(exchange, e);
        } catch (RuntimeException e) {
            exchange.reject(e);
        }
    }

    /** Runs the endpoint. A small write is batched; a large one would delay the others for little gain. */
    private void dispatch(Route route, Exchange exchange, ClientEndPoint client, Callback callback) {
        long length = Exchange.bodyLength(exchange.request());
        if (exchange.isRead() || length < 0 || length > Exchange.MAX_BATCHED_BODY_BYTES) {
            route.endpoint().handle(exchange);
        } else {
            threads.batches().startWrite(() -> runBatched(route, exchange, callback), client::executeOnSelector);
        }
    }

    private static void runBatched(Route route, Exchange exchange, Callback callback) {
        try {
            route.endpoint().handle(exchange);
        } catch (RuntimeException e) {
            exchange.reject(e);
        } catch (Error e) {
            callback.failed(e); // as Jetty does for a handler that throws
        }
    }

    private void countAuthorized(Request request) {
        ClientEndPoint client = ClientEndPoint.of(request);
        connections.requestAuthorized(client);
        Request.addCompletionListener(request, failure -> connections.ended(client));
    }

    /** Rejects headers that would change the meaning of a write, and that the endpoint would otherwise ignore. */
    private static void checkWrite(Exchange exchange, Route route) {
        if (!route.isNumbered() && exchange.header(SessionEndpoints.HEADER).isPresent()) {
            throw ProblemException.invalid(route.method() + " " + route.path() + " does not support "
                    + SessionEndpoints.HEADER + ". Omit the header; its number is still unused.");
        }
        if (exchange.header("Content-Range").isPresent()) {
            throw ProblemException.invalid(
                    "Partial writes are not supported. Send the whole body, without Content-Range.");
        }
        for (String coding : exchange.request().getHeaders().getCSV(HttpHeader.CONTENT_ENCODING, false)) {
            if (!coding.equalsIgnoreCase("identity")) {
                exchange.header("Accept-Encoding", "identity");
                throw new ProblemException(
                        Problem.UNSUPPORTED_TYPE,
                        "The Content-Encoding '" + ClientText.brief(coding) + "' is not supported. Send the body"
                                + " uncompressed or, to store compressed bytes, omit the header.");
            }
        }
        if (!route.path().endsWith(MapEndpoints.KEY_PATH)) {
            Preconditions.of(exchange).checkUntaggedWrite();
        }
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

    /** Handles requests that Jetty rejects before routing: malformed ones, and those that arrive during shutdown. */
    public static boolean reject(Request request, Response response, Callback callback) {
        Object why = request.getAttribute(ErrorHandler.ERROR_MESSAGE);
        int status = response.getStatus();
        ObjectNode problem = status == HttpStatus.SERVICE_UNAVAILABLE_503
                ? new ProblemException(Problem.CLOSED, "The server is shutting down; try another member.").json()
                : ProblemException.invalid("Malformed request: " + why).json();
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, Exchange.PROBLEM);
        response.write(true, ByteBuffer.wrap(Json.bytes(problem.put("status", status))), callback);
        return true;
    }

    private Exchange exchange(Request request, Response response, Callback callback, Route route) {
        String path = String.valueOf(request.getHttpURI().getPath());
        String parameter = route.hasParameter()
                ? Utf8.percentDecode(
                        path.substring(
                                route.prefix().length(),
                                path.length() - route.suffix().length()),
                        "request path")
                : "";
        return exchange(request, response, callback, parameter, query(request, route));
    }

    private Exchange exchange(Request request, Response response, Callback callback, String parameter, Fields query) {
        return new Exchange(request, response, callback, threads, threads.batches(), nanoTime, parameter, query);
    }

    private static Route find(List<Route> routes, String method, String path, Response response) {
        Route best = null;
        for (Route route : routes) {
            if (route.serves(method)
                    && route.matches(path)
                    && (best == null || route.fixedLength() > best.fixedLength())) {
                best = route;
            }
        }
        if (best != null) {
            return best;
        }
        String allowed = routes.stream()
                .filter(route -> route.matches(path))
                .filter(route ->
                        !route.prefix().equals("/") || !route.hasParameter()) // the console's files match any path
                .flatMap(route -> route.methods().stream())
                .distinct()
                .collect(Collectors.joining(", "));
        if (allowed.isEmpty()) {
            throw new ProblemException(Problem.NOT_FOUND, "No resource exists at " + ClientText.brief(path) + ".");
        }
        response.getHeaders().put("Allow", allowed);
        throw new ProblemException(
                Problem.METHOD_NOT_ALLOWED, ClientText.brief(path) + " supports " + allowed + ", not " + method + ".");
    }

    /** Parses the query. An unknown parameter is rejected rather than ignored. */
    private static Fields query(Request request, Route route) {
        Fields fields = new Fields(true);
        String query = request.getHttpURI().getQuery();
        for (String pair :
                query == null ? new String[0] : query.replace('+', ' ').split("&", -1)) {
            if (!pair.isEmpty()) {
                String[] parts = pair.split("=", 2);
                fields.add(
                        Utf8.percentDecode(parts[0], "query string"),
                        parts.length == 1 ? "" : Utf8.percentDecode(parts[1], "query string"));
            }
        }
        for (String name : fields.getNames()) {
            if (!route.query().contains(name)) {
                throw ProblemException.invalid(
                        "Unknown query parameter '" + ClientText.brief(name) + "'; allowed parameters: "
                                + (route.query().isEmpty() ? "none" : String.join(", ", route.query()))
                                + ".");
            }
        }
        return fields;
    }
}
