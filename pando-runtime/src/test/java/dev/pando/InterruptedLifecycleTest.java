package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Starting and closing on an interrupted thread, with real files and sockets. */
@Tag("real-clock")
@Tag("extended")
final class InterruptedLifecycleTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private RaftOptions at(String name) {
        return TestOptions.realClock().segmentBytes(256 << 10).dataDir(dir.resolve(name));
    }

    private static void assertInterrupted(ThrowingCallable call) {
        assertThatExceptionOfType(InterruptedOperationException.class).isThrownBy(call);
        assertThat(Thread.interrupted()).as("the interrupt status").isTrue();
    }

    @Test
    void anInterruptedThreadStartsNothing() {
        try (Member running = at("running").start(":0")) {
            List<String> via = List.of(running.self().address());
            for (ThrowingCallable call : List.<ThrowingCallable>of(
                    () -> at("1").start(":0"),
                    () -> at("1").resume(":0"),
                    () -> at("1").join(":0", via),
                    () -> at("1").restore(":0", dir.resolve("backup")),
                    () -> at("1").recovery(),
                    () -> PandoClient.connect(via))) {
                Thread.currentThread().interrupt();
                assertInterrupted(call);
            }
            assertThat(dir.resolve("1")).doesNotExist();
        }
    }

    /** Interrupts the calling thread when the member creates a thread, which is before it opens its files. */
    private static ThreadFactory interrupting() {
        Thread caller = Thread.currentThread();
        return task -> {
            if (Thread.currentThread() == caller) {
                caller.interrupt();
            }
            return new Thread(task);
        };
    }

    @Test
    void anInterruptDuringAStartLeavesPortAndDirectoryUsable() {
        assertInterrupted(() -> at("1").threadFactory(interrupting()).start(":0"));
        String address = ports.address();
        Appended appended;
        try (Member member = at("1").start(address)) {
            appended = member.log().append(new byte[] {7});
        }

        assertInterrupted(() -> at("1").threadFactory(interrupting()).resume(address));

        try (Member member = at("1").resume(address);
                Listener entries = member.log().listen(appended.index())) {
            assertThat(entries.next().payload()).containsExactly(7);
        }
    }

    @Test
    void anInterruptWhileWaitingToJoinIsNotAFailedJoin() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Throwable> failure = new CompletableFuture<>();
            CompletableFuture<Boolean> status = new CompletableFuture<>();
            Thread joiner = new Thread(() -> {
                try {
                    at("1").join(":0", List.of("127.0.0.1:" + silent.getLocalPort()))
                            .close();
                    failure.complete(null);
                } catch (RuntimeException e) {
                    failure.complete(e);
                }
                status.complete(Thread.interrupted());
            });
            joiner.start();
            try (Socket connection = silent.accept()) {
                assertThat(connection.getInputStream().read())
                        .as("the handshake's first byte")
                        .isNotNegative();
                joiner.interrupt();
                assertThat(failure.join()).isInstanceOf(InterruptedOperationException.class);
                assertThat(status.join()).isTrue();
            }
        }
    }

    @Test
    void closeOnAnInterruptedThreadFreesPortAndDirectory() {
        Member member = at("1").start(ports.address());

        Thread.currentThread().interrupt();
        member.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(member.closed()).isCompletedWithValue(null);
        at("1").resume(member.self().address()).close();
    }

    @Test
    void anEphemeralMemberLeavesOnAnInterruptedThread() {
        RaftOptions options = TestOptions.realClock().ephemeral();
        try (Member leader = options.start(":0")) {
            Member member = options.join(":0", List.of(leader.self().address()));

            Thread.currentThread().interrupt();
            member.close();

            assertThat(Thread.interrupted()).isTrue();
            assertThat(leader.roster().voters()).containsExactly(leader.self());
        }
    }

    @Test
    void anInterruptedLeaveMayHaveTakenEffect() {
        Member leader = at("1").start(":0");
        try (Member member = at("2").join(":0", List.of(leader.self().address()))) {
            leader.close(); // the removal cannot commit before the interrupt is noticed

            Thread.currentThread().interrupt();

            assertThatThrownBy(member::leave)
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("interrupted");
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void aClientClosesOnAnInterruptedThread() {
        try (Member member = at("1").start(":0")) {
            Set<Thread> before = clientLoops();
            PandoClient client = PandoClient.connect(List.of(member.self().address()));
            Set<Thread> own = clientLoops();
            own.removeAll(before);

            Thread.currentThread().interrupt();
            client.close();

            assertThat(own.stream().map(Thread::isAlive).toList()).containsExactly(false);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    private static Set<Thread> clientLoops() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("pando-client-\\d+"))
                .collect(Collectors.toSet());
    }

    @Test
    void anInterruptedRecoveryChangesNothing() {
        at("1").start(":0").close();
        try (Recovery recovery = at("1").recovery()) {
            Thread.currentThread().interrupt();
            assertInterrupted(recovery::run);
            assertThat(dir.toFile().list()).containsExactly("1");
            Thread.currentThread().interrupt();
        }
        assertThat(Thread.interrupted()).isTrue();
        at("1").resume(":0").close();
    }
}
