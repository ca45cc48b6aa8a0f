package dev.pando;

import dev.pando.access.AccessControl;
import dev.pando.access.AccessControlled;
import dev.pando.client.hosts.HostRequests;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.ThreadEventLoop;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import dev.pando.transport.testing.TestAuthority;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The fixture of the access control tests. It starts real members and hosts, each with TLS and its own access file, and
 * connects to them as named callers. The caller "ann" has a certificate that a policy refers to as "cert:ann". Closing
 * the fixture closes everything that it has opened.
 */
final class GuardedServers implements AutoCloseable {
    /** The caller that has a member's certificate. */
    static final String MEMBER = "member";

    private final Path folder;
    private final TestAuthority authority = new TestAuthority("ca");
    private final Map<String, TlsOptions> certificates = new HashMap<>();
    private final Map<String, Transport> networks = new HashMap<>();
    private final Map<String, Multiplexer> links = new HashMap<>();
    private final Map<Host, Path> policies = new HashMap<>();

    /** Closes what was opened, in reverse order. */
    private final List<Runnable> cleanup = new CopyOnWriteArrayList<>();

    private final EventLoop loop = newLoop();

    GuardedServers(Path folder) {
        this.folder = folder;
    }

    private EventLoop newLoop() {
        EventLoop created = new ThreadEventLoop("access-test", Thread::new, failure -> {});
        cleanup.add(0, created::close);
        return created;
    }

    private TlsOptions tls(String caller) {
        return certificates.computeIfAbsent(caller, name -> {
            TestAuthority.Issued issued =
                    name.equals(MEMBER) ? authority.member() : authority.clientNamed("CN=" + name);
            return issued.in(folder, name, authority);
        });
    }

    private RaftOptions options(String policy) {
        // The cleanup list grows with each server, so its size makes the file name unique.
        Path file = TestAuthority.write(folder.resolve("access-" + cleanup.size()), policy);
        return TestOptions.realClock().ephemeral().tls(tls(MEMBER)).accessFile(file);
    }

    Member member(String policy) {
        Member member = options(policy).machine(WordCount.TYPE, WordCount::new).start("127.0.0.1:0");
        cleanup.add(0, member::close);
        return member;
    }

    Host host(String policy) {
        RaftOptions options = options(policy);
        Host host = options.host("127.0.0.1:0", group -> Raft.options().machine(WordCount.TYPE, WordCount::new));
        policies.put(host, options.accessFile());
        cleanup.add(0, host::close);
        return host;
    }

    /** Replaces a host's policy. The host applies a file once it has read it twice. */
    void setPolicy(Host host, String policy) {
        TestAuthority.write(policies.get(host), policy);
        AccessControl control = ((AccessControlled) host).accessControl();
        control.refresh();
        control.refresh();
    }

    PandoClient connect(String caller, List<Host> via) {
        PandoClient client =
                PandoClient.connect(via.stream().map(Host::address).toList(), RealClock.TIMEOUT, tls(caller));
        cleanup.add(0, client::close);
        return client;
    }

    /** Returns the caller's transport for direct connections to a member. */
    Transport network(String caller) {
        return networks.computeIfAbsent(caller, name -> {
            Transport network =
                    new TcpTransport(TcpOptions.builder().tls(tls(name)).build());
            cleanup.add(0, network::close);
            return network;
        });
    }

    /** Returns the caller's transport to one group of a host. The groups share the caller's connection to that host. */
    Transport channels(String caller, String group) {
        Multiplexer link = links.computeIfAbsent(caller, name -> {
            Multiplexer created = Multiplexer.forClient(network(name), this::newLoop);
            cleanup.add(0, created::close);
            return created;
        });
        return link.channels(group);
    }

    HostRequests requests(String caller) {
        return new HostRequests(channels(caller, Multiplexer.ADMIN), loop);
    }

    /** Like {@link #requests}, but loses the first response: its channel closes instead, and {@code onLoss} runs. */
    HostRequests requestsLosingAResponse(String caller, Runnable onLoss) {
        Transport channels = channels(caller, Multiplexer.ADMIN);
        AtomicBoolean isFirst = new AtomicBoolean(true);
        // Stands in for Transport.connect(address, hello, handler).
        InvocationHandler connect = (proxy, method, arguments) -> {
            boolean loses = isFirst.getAndSet(false);
            ConnectionHandler handler = (ConnectionHandler) arguments[2];
            String address = (String) arguments[0];
            Hello hello = (Hello) arguments[1];
            return channels.connect(address, hello, loses ? new Losing(handler, onLoss) : handler);
        };
        Object lossy = Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Transport.class}, connect);
        return new HostRequests((Transport) lossy, loop);
    }

    private record Losing(ConnectionHandler handler, Runnable onLoss) implements ConnectionHandler {
        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            handler.opened(opened, welcome);
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            from.close();
        }

        @Override
        public void closed(Connection closed, CloseReason reason) {
            onLoss.run();
            handler.closed(closed, reason);
        }
    }

    /** Sends packets on a new connection. Returns the first awaited packet, or else the reason for its closing. */
    static Object exchange(
            Transport transport, String address, Hello hello, Predicate<Packet> isAwaited, Packet... packets) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        Connection connection = transport.connect(address, hello, new ConnectionHandler() {
            @Override
            public void opened(Connection opened, Verdict.Welcome welcome) {
                Stream.of(packets).forEach(packet -> opened.send(0, packet));
            }

            @Override
            public void received(Connection from, long group, Packet packet) {
                if (isAwaited.test(packet)) {
                    result.complete(packet);
                }
            }

            @Override
            public void closed(Connection closed, CloseReason reason) {
                result.complete(reason);
            }
        });
        Object response =
                result.orTimeout(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
        connection.close();
        return response;
    }

    @Override
    public void close() {
        cleanup.forEach(Runnable::run);
    }
}
