package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import dev.pando.testsupport.Sweep;
import dev.pando.transport.Transport;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An error during a start, on any thread, fails the start with its cause and leaves no thread, port or lock behind. */
@Tag("real-clock")
@Tag("slow")
final class StartErrorsTest {
    private static final MachineType<Long, Long> ECHO = new MachineType<>("echo", Codec.longs(), Codec.longs());

    /** For the starts that wait for election timeouts to pass. Each has only one voter. */
    private static final Duration SHORT_ELECTION_TIMEOUT = Duration.ofMillis(100);

    private static final int CALL_STEP = 3;

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final List<Member> seeds = new CopyOnWriteArrayList<>();

    enum Start {
        START,
        RESUME,
        JOIN,
        RUN,
        HOST,
        RESUME_HOST
    }

    private static final class Echo implements StateMachine<Long, Long> {
        @Override
        public Long apply(CommandContext context, Long command) {
            return command;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    /** Counts the calls of a disk and a thread factory. One call's method is missing from that call on. */
    private static final class Fault {
        final Error error = new NoSuchMethodError("missing.Method");
        final List<Thread> threads = new CopyOnWriteArrayList<>();
        final Set<Disk.Lock> locks = ConcurrentHashMap.newKeySet();
        private int remainingCalls;
        private boolean isOver;
        volatile @Nullable String missing;

        Fault(int call) {
            remainingCalls = call;
        }

        synchronized void call(String method) {
            if (isOver) {
                return;
            }
            remainingCalls--;
            if (remainingCalls == -1) {
                missing = method;
            }
            if (method.equals(missing)) {
                isOver = method.equals("newThread"); // a host needs threads to stop, and waits until it gets them
                throw error;
            }
        }

        synchronized void end() {
            isOver = true;
        }

        Thread newThread(Runnable task) {
            call("newThread");
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            threads.add(thread);
            return thread;
        }

        <T> T around(Class<T> type, Object real) {
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                        if (method.getDeclaringClass() != Object.class) {
                            call(type.getSimpleName() + "." + method.getName());
                        }
                        try {
                            return track(method.invoke(real, arguments));
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    }));
        }

        private @Nullable Object track(@Nullable Object result) {
            if (result instanceof Disk.Lock lock) {
                locks.add(lock);
                return (Disk.Lock) () -> {
                    lock.close();
                    locks.remove(lock);
                };
            }
            return result instanceof Disk.File ? around(Disk.File.class, result) : result;
        }

        RaftOptions in(RaftOptions options) {
            return options.threadFactory(this::newThread).disk(around(Disk.class, new FileDisk()));
        }
    }

    @AfterEach
    void closeSeeds() {
        seeds.forEach(Member::close);
    }

    private RaftOptions options(String name, Supplier<Echo> factory) {
        return TestOptions.realClock()
                .joinTimeout(RealClock.TIMEOUT)
                .segmentBytes(64 << 10)
                .dataDir(dir.resolve(name))
                .machine(ECHO, factory);
    }

    private String newSeed() {
        Member seed = options("seed" + seeds.size(), Echo::new).start("127.0.0.1:0");
        seeds.add(seed);
        return seed.self().address();
    }

    /** Creates the data that the start needs, and returns the start. */
    private Supplier<AutoCloseable> prepare(Start start, String name, String address, RaftOptions faulty) {
        RaftOptions sound = options(name, Echo::new);
        RaftOptions group = Raft.options().machine(ECHO, Echo::new);
        return switch (start) {
            case START -> () -> faulty.start(address);
            case RUN ->
                () -> faulty.electionTimeout(SHORT_ELECTION_TIMEOUT)
                        .peers(address)
                        .run(address);
            case HOST -> () -> faulty.withoutMachines().host(address, any -> group);
            case JOIN -> {
                String seed = newSeed();
                yield () -> faulty.readReplica().join(address, seed);
            }
            case RESUME -> {
                try (Member member = sound.start(address)) {
                    member.machine(ECHO).submit(1L);
                }
                yield () -> faulty.resume(address);
            }
            case RESUME_HOST -> {
                try (Host host = sound.withoutMachines()
                        .electionTimeout(SHORT_ELECTION_TIMEOUT)
                        .host(address, any -> group)) {
                    host.start("group").machine(ECHO).submit(1L);
                }
                yield () -> faulty.withoutMachines().host(address, any -> group);
            }
        };
    }

    @ParameterizedTest
    @EnumSource(Start.class)
    void aMissingMethodFailsTheStartWithItsCauseAndLeaksNothing(Start start) throws Exception {
        int failures = 0;
        for (int call = 0; ; call += Sweep.step(CALL_STEP)) {
            Fault fault = new Fault(call);
            String name = "member" + call;
            String address = ports.address();
            Supplier<AutoCloseable> starting = prepare(start, name, address, fault.in(options(name, Echo::new)));
            AutoCloseable started = null;
            try {
                started = starting.get();
            } catch (RuntimeException | Error e) {
                failures++;
                assertThat(e).as("%s at call %d", fault.missing, call).hasStackTraceContaining(fault.error.toString());
                assertThat(e.getMessage()).doesNotContain("within");
            }
            fault.end();
            if (started != null) {
                started.close(); // the call was made in the background, and the start did not depend on it
            }
            closeSeeds();
            assertReleased(fault, address, fault.missing + " at call " + call);
            if (fault.missing == null) {
                break;
            }
        }
        assertThat(failures).isPositive();
    }

    @ParameterizedTest
    @EnumSource(names = {"START", "RESUME", "JOIN", "RUN"})
    void anErrorInAStateMachinesFactoryFailsTheStart(Start start) throws Exception {
        for (Error error : List.of(new NoClassDefFoundError("a/Store"), new ExceptionInInitializerError("a.Store"))) {
            Fault none = new Fault(Integer.MAX_VALUE);
            String name = error.getClass().getSimpleName();
            String address = ports.address();
            RaftOptions faulty = none.in(options(name, () -> {
                throw error;
            }));
            Supplier<AutoCloseable> starting = prepare(start, name, address, faulty);

            assertThatThrownBy(() -> starting.get().close()).rootCause().isSameAs(error);
            assertReleased(none, address, name);
        }
    }

    @Test
    void aSlowFactoryDoesNotFailAResume() {
        CompletableFuture<Echo> slow = new CompletableFuture<>();
        options("member", Echo::new).start("127.0.0.1:0").close();

        try (Member member =
                options("member", slow::join).joinTimeout(Duration.ofSeconds(5)).resume("127.0.0.1:0")) {
            slow.complete(new Echo());
            assertThat(member.machine(ECHO).submit(1L, RealClock.TIMEOUT)).isEqualTo(1L);
        }
    }

    @Test
    void anErrorOnAConnectionsThreadFailsAJoin() throws Exception {
        Fault none = new Fault(Integer.MAX_VALUE);
        String seed = newSeed();
        String address = ports.address();
        RaftOptions faulty = none.in(options("joiner", Echo::new)).threadFactory(task -> new Thread(task) {
            @Override
            public synchronized void start() {
                if (getName().startsWith("pando-read")) {
                    throw none.error;
                }
                none.threads.add(this);
                super.start();
            }
        });

        assertThatThrownBy(() -> faulty.join(address, seed))
                .isInstanceOf(StartException.class)
                .hasMessage("The member could not start. Cause: java.lang.NoSuchMethodError: missing.Method.")
                .cause()
                .isSameAs(none.error);
        assertReleased(none, address, "a connection's thread");
    }

    @Test
    void anErrorInAClientsTransportFailsTheConnection() throws Exception {
        List<String> via = List.of(newSeed());
        Fault fault = new Fault(0);
        Transport tcp = new TcpTransport(TcpOptions.builder().build());
        Set<Thread> before = Thread.getAllStackTraces().keySet();

        assertThatThrownBy(() -> PandoClient.connect(() -> fault.around(Transport.class, tcp), via, RealClock.TIMEOUT))
                .isInstanceOf(StartException.class)
                .cause()
                .isSameAs(fault.error);
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("pando-client-") && !before.contains(thread)) {
                assertEnds(thread, "a client");
            }
        }
    }

    private static void assertReleased(Fault fault, String address, String what)
            throws IOException, InterruptedException {
        assertThat(fault.locks).as("the locks after %s", what).isEmpty();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        for (Thread thread : fault.threads) {
            assertEnds(thread, what);
        }
    }

    private static void assertEnds(Thread thread, String what) throws InterruptedException {
        thread.join(RealClock.TIMEOUT_MS);
        assertThat(thread.isAlive()).as("%s after %s", thread.getName(), what).isFalse();
    }
}
