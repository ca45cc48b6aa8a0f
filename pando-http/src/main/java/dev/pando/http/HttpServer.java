package dev.pando.http;

import dev.pando.Host;
import dev.pando.InterruptedOperationException;
import dev.pando.Member;
import dev.pando.StartException;
import dev.pando.access.AccessControl;
import dev.pando.access.AccessControlled;
import dev.pando.http.access.Authenticator;
import dev.pando.http.access.InvalidTokenTracker;
import dev.pando.http.access.TokenFiles;
import dev.pando.http.connection.ClientConnector;
import dev.pando.http.connection.ConnectionBuffers;
import dev.pando.http.connection.Connections;
import dev.pando.http.connection.CountingTlsFactory;
import dev.pando.http.connection.ReloadingTlsContext;
import dev.pando.http.connection.ServerThreads;
import dev.pando.http.context.ServerResources;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Api;
import dev.pando.http.request.Route;
import dev.pando.http.server.Guard;
import dev.pando.http.server.JettyVersion;
import dev.pando.http.server.RouteAuthorizer;
import dev.pando.http.server.Router;
import dev.pando.http.server.TlsHostCheck;
import dev.pando.internal.Failures;
import dev.pando.service.Service;
import dev.pando.transport.Address;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.handler.GracefulHandler;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the HTTP API and web console of a member or a host, which the application can keep using directly. The server
 * stops when the member or host does. See {@code docs/reference/http.md} for the API.
 *
 * <pre>{@code
 * Member member = Raft.start(":10240");
 * HttpServer server = HttpServer.start(member, ":8080");
 * }</pre>
 *
 * <p>All methods are thread-safe.
 *
 * @apiNote Application API.
 */
public final class HttpServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HttpServer.class);

    private static final int MAX_HEADER_BYTES = 16 << 10;

    /** In-flight requests allowed in addition to the limit on streaming clients. */
    private static final int MAX_OTHER_REQUESTS = 1_000;

    /** Large enough that a burst of new connections is accepted promptly. */
    private static final int ACCEPT_QUEUE = 1_000;

    /** Timeout for a client that stalls while sending a request or reading a response. */
    private static final long IDLE_MS = 30_000;

    private static final long KEEP_ALIVE_MS = 1_000;
    private static final long CALL_CHECK_MS = 100;

    /** Timeout for idle connections during shutdown. */
    private static final long SHUTDOWN_IDLE_MS = 50;

    /** How long the progress of a state machine may prolong the shutdown. */
    private static final long MAX_SHUTDOWN_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Server server;
    private final GracefulHandler requests;
    private final ClientConnector connector;
    private final Address address;

    /** Null without TLS. */
    private final @Nullable ReloadingTlsContext certificates;

    private final Connections connections;
    private final TokenFiles tokens;
    private final ServerResources resources;
    private final Api api;

    /** Guarded by this. */
    private boolean isClosed;

    /**
     * @param group the member's group as grants name it; {@link dev.pando.Authorizer#ANY} for a host
     * @param stopped completes when the member or host has stopped
     */
    HttpServer(
            Function<ServerResources, Api> served,
            AccessControlled controlled,
            String group,
            CompletableFuture<Void> stopped,
            String listen,
            HttpOptions options) {
        Address wanted = Address.parse(Objects.requireNonNull(listen, "listen"));
        JettyVersion.check();
        AccessControl access = controlled.accessControl();
        boolean isLoopback = isLoopback(wanted);
        if (!isLoopback && options.tls() == null) {
            checkPlaintext(listen, wanted, options, controlled);
        }
        if (Thread.currentThread().isInterrupted()) {
            throw interrupted(new InterruptedException());
        }
        ReloadingTlsContext trusted = options.tls() == null ? null : new ReloadingTlsContext(options.tls());
        this.certificates = trusted;
        String name = "pando-http-" + wanted.port();
        ServerThreads threads = new ServerThreads(name);
        Scheduler scheduler = new ScheduledExecutorScheduler(name + "-timer", true);
        this.server = new Server(threads, scheduler, ConnectionBuffers.ALLOCATOR);
        this.connections = new Connections(
                options.maxFollowers(),
                options.maxFollowers() + MAX_OTHER_REQUESTS,
                options.tuning().nanoTime());
        this.resources = ServerResources.of(threads, scheduler, options.settings());
        this.api = served.apply(resources);
        this.tokens = new TokenFiles(options.tokens(), access.audit());
        InvalidTokenTracker wrongTokens =
                new InvalidTokenTracker(options.tuning().nanoTime());
        Guard guard = new Guard(
                new Authenticator(access, tokens, trusted, isLoopback, wrongTokens),
                group,
                wanted.host(),
                options.origins());
        this.requests = new GracefulHandler(new Router(
                api,
                guard,
                new RouteAuthorizer(options.settings()),
                connections,
                threads,
                options.tuning().nanoTime()));
        server.setHandler(requests);
        server.setErrorHandler(Router::reject);
        server.setStopTimeout(options.tuning().stopTimeout().toMillis());
        this.connector = connector(wanted);
        this.address = wanted.withPort(start(listen));
        keepAlive();
        if (trusted != null) {
            trusted.watch(scheduler, name + "-tls");
        }
        CompletableFuture<?> unused = stopped.whenComplete((done, cause) -> closeInBackground());
    }

    /** Starts a server with the default options. See {@link HttpOptions#start(Member, String)}. */
    public static HttpServer start(Member member, String listen) {
        return options().start(member, listen);
    }

    /** Starts a server with the default options that also serves services. See {@link HttpOptions#services}. */
    public static HttpServer start(Member member, String listen, Service... services) {
        return options().services(services).start(member, listen);
    }

    /** Starts a server for a host with the default options. See {@link HttpOptions#start(Host, String)}. */
    public static HttpServer start(Host host, String listen) {
        return options().start(host, listen);
    }

    public static HttpOptions options() {
        return HttpOptions.DEFAULT;
    }

    /** Returns the listen address, with the port that was actually bound. */
    public String address() {
        return (address.host().isEmpty() ? new Address("localhost", address.port()) : address).toString();
    }

    public URI uri() {
        return URI.create((certificates == null ? "http://" : "https://") + address() + "/");
    }

    /** Returns the number of clients that currently have a stream open, or wait for a lock or an item. */
    public int followers() {
        return resources.followers().count();
    }

    List<Route> routes() {
        return api.routes();
    }

    private static boolean isLoopback(Address address) {
        try {
            return address.isLoopback();
        } catch (UnknownHostException e) {
            throw new StartException(Failures.messageOf(e), e);
        }
    }

    private static void checkPlaintext(
            String listen, Address address, HttpOptions options, AccessControlled controlled) {
        String serving = "Serving HTTP on the non-loopback address '" + listen + "' ";
        if (options.tokens().isEmpty() && !Authenticator.hasNamedTokens(controlled.accessControl())) {
            throw new StartException(serving + "requires a token or TLS. Set --tls-cert (in Java, HttpOptions.tls),"
                    + " or listen on loopback only with ':" + address.port() + "'.");
        }
        boolean isBehindTls = options.settings()
                .publicUrl()
                .filter(url -> "https".equalsIgnoreCase(url.getScheme()))
                .isPresent();
        if (!isBehindTls && !controlled.isInsecure()) {
            throw new StartException(serving + "without TLS would send its tokens in plaintext. Set --tls-cert (in"
                    + " Java, HttpOptions.tls). If a proxy adds TLS, give its https address in --http-public-url"
                    + " (HttpOptions.publicUrl). On a trusted network, start the member with --insecure"
                    + " (RaftOptions.insecure).");
        }
    }

    private ClientConnector connector(Address wanted) {
        HttpConfiguration http = new HttpConfiguration();
        http.setSendServerVersion(false);
        http.setRequestHeaderSize(MAX_HEADER_BYTES);
        // A cache of headers for each connection costs memory, and is no faster than parsing them.
        http.setHeaderCacheSize(0);
        // Otherwise Jetty replaces a value with a well-known one that differs only in case.
        http.setHeaderCacheCaseSensitive(true);
        // Routing uses the raw path, because encoded characters in it are part of a map key.
        http.setUriCompliance(UriCompliance.UNSAFE);
        if (certificates != null && certificates.isIdentifiedBySpiffeId()) {
            http.addCustomizer(new SecureRequestCustomizer(false)); // no check of the host against the certificate
        } else if (certificates != null) {
            http.addCustomizer(new TlsHostCheck());
        }
        ClientConnector connector = new ClientConnector(server, connections, resources.descriptors(), protocols(http));
        connector.setHost(wanted.host().isEmpty() ? "127.0.0.1" : wanted.host());
        connector.setPort(wanted.port());
        connector.setAcceptQueueSize(ACCEPT_QUEUE);
        connector.setIdleTimeout(IDLE_MS);
        connector.setShutdownIdleTimeout(SHUTDOWN_IDLE_MS);
        server.addConnector(connector);
        return connector;
    }

    private ConnectionFactory[] protocols(HttpConfiguration http) {
        HttpConnectionFactory plain = ConnectionBuffers.connectionFactory(http);
        return certificates == null
                ? new ConnectionFactory[] {plain}
                : new ConnectionFactory[] {new CountingTlsFactory(certificates, plain.getProtocol()), plain};
    }

    /** Starts the server and returns the bound port. */
    private int start(String listen) {
        try {
            server.start();
            return connector.getLocalPort();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            stop();
            throw interrupted(e);
        } catch (Exception e) {
            stop();
            throw new StartException(
                    "Cannot start the HTTP server at '" + listen + "': " + Failures.messageOf(e)
                            + ". Check whether another process is using the port.",
                    e);
        }
    }

    private static InterruptedOperationException interrupted(InterruptedException cause) {
        return new InterruptedOperationException(
                "The thread was interrupted, so the HTTP server was not started. Retrying is safe.", cause);
    }

    private void keepAlive() {
        resources.followers().keepAlive();
        resources.followers().recheck();
        tokens.reloadInBackground();
        checkCalls(KEEP_ALIVE_MS / CALL_CHECK_MS);
        api.tick();
        connections.closeIdle();
        resources.scheduler().schedule(this::keepAlive, KEEP_ALIVE_MS, TimeUnit.MILLISECONDS);
    }

    /** Checks the calls in flight several times until the next keep-alive, so that an idle server sleeps. */
    private void checkCalls(long times) {
        resources.limits().failExpired();
        if (times > 1 && !resources.limits().isEmpty()) {
            resources.scheduler().schedule(() -> checkCalls(times - 1), CALL_CHECK_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Closes the server on a new thread, because a server thread would wait for itself to stop. */
    private void closeInBackground() {
        Thread.ofPlatform()
                .daemon()
                .name("pando-http-" + address.port() + "-stop")
                .start(this::close);
    }

    /**
     * Stops the server. Ends all streams, and waits up to 2 s for other requests in flight to complete. While entries are
     * being applied, it waits longer, up to 30 s. The member or host keeps running. Idempotent.
     */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        CompletableFuture<Void> finished = requests.shutdown(); // rejects new requests
        resources
                .followers()
                .endAll(new ProblemException(Problem.CLOSED, "The server is shutting down; try another member."));
        awaitRequests(finished);
        stop();
    }

    /**
     * Lets the requests in flight finish before all connections get their short idle timeout, which would fail a
     * response that is just being written. Waits even if interrupted, but not for stalled clients.
     */
    private void awaitRequests(CompletableFuture<Void> finished) {
        long endNanos = System.nanoTime() + MAX_SHUTDOWN_NANOS;
        while (!finished.isDone()) {
            long progress = api.progress();
            awaitStopTimeout(finished);
            boolean mayBeBehindBacklog = api.progress() != progress && System.nanoTime() - endNanos < 0;
            if (!finished.isDone() && !mayBeBehindBacklog) {
                server.setStopTimeout(0);
                return;
            }
        }
    }

    private void awaitStopTimeout(CompletableFuture<Void> finished) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(server.getStopTimeout());
        boolean isInterrupted = false;
        while (!finished.isDone() && System.nanoTime() - deadlineNanos < 0) {
            connector.timeOutStalledClients();
            isInterrupted |= awaitBriefly(finished);
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns whether the thread was interrupted. Avoids {@code completeOnTimeout}, whose thread never ends and would
     * keep a redeployed application's class loader.
     */
    private static boolean awaitBriefly(CompletableFuture<Void> finished) {
        try {
            finished.get(SHUTDOWN_IDLE_MS, TimeUnit.MILLISECONDS);
            return false;
        } catch (ExecutionException | TimeoutException | CancellationException e) {
            return false;
        } catch (InterruptedException e) {
            return true;
        }
    }

    private void stop() {
        api.close();
        boolean wasInterrupted = Thread.interrupted(); // Jetty would not wait for its requests and threads
        try {
            server.stop();
        } catch (Exception e) {
            wasInterrupted |= e instanceof InterruptedException;
            log.warn("The HTTP server did not shut down gracefully.", e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
