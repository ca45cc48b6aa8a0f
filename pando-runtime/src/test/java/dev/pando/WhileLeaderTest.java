package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link Member#whileLeader} with real threads. */
@Tag("real-clock")
@Tag("slow")
final class WhileLeaderTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final RaftOptions OPTIONS =
            TestOptions.realClock().ephemeral().machine(WordCount.TYPE, WordCount::new);

    private final Member first = OPTIONS.start(LISTEN);
    private final BlockingQueue<String> steps = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> gate = new CompletableFuture<>();

    @AfterEach
    void close() {
        gate.complete(null);
        first.close();
    }

    private Member join() {
        return OPTIONS.join(LISTEN, first.self().address());
    }

    private static long elect(Member member) {
        member.transferLeadership(member.self().id());
        member.sync().barrier();
        return member.term().number();
    }

    private void runUntilInterrupted(long term) throws InterruptedException {
        steps.add("start " + term);
        try {
            new CountDownLatch(1).await();
        } finally {
            steps.add("end " + term);
        }
    }

    private String nextStep() throws InterruptedException {
        return steps.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private List<String> failures() {
        return first.status().events().stream()
                .filter(event -> event.kind() == MemberEvent.Kind.FAILURE)
                .map(MemberEvent::detail)
                .toList();
    }

    @Test
    void taskFollowsTheLeadershipAlthoughASubscriberBlocks() throws InterruptedException {
        try (Member second = join()) {
            long term = elect(first);
            first.onTerm(unused -> gate.join());
            Member.Subscription handle = first.whileLeader("job", this::runUntilInterrupted);
            assertThat(nextStep()).isEqualTo("start " + term);

            elect(second);
            assertThat(nextStep()).isEqualTo("end " + term);
            long laterTerm = elect(first);
            assertThat(nextStep()).isEqualTo("start " + laterTerm);
            handle.close();

            assertThat(steps).containsExactly("end " + laterTerm);
            assertThat(failures()).isEmpty();
        }
    }

    @Test
    void taskThatIgnoresItsInterruptIsReportedAndNeverRunsTwiceAtOnce() throws InterruptedException {
        try (Member second = join()) {
            long term = elect(first);
            first.onEvent(event -> {
                if (event.kind() == MemberEvent.Kind.FAILURE) {
                    steps.add(event.detail());
                }
            });
            first.whileLeader("job", own -> {
                steps.add("start " + own);
                gate.join();
                steps.add("end " + own);
            });
            assertThat(nextStep()).isEqualTo("start " + term);

            elect(second);
            elect(first);
            elect(second);
            long lastTerm = elect(first);
            assertThat(nextStep()).contains("'job' of term " + term + " still runs 10 s after its interrupt");
            gate.complete(null);

            assertThat(nextStep()).isEqualTo("end " + term);
            assertThat(nextStep()).isEqualTo("start " + lastTerm);
        }
    }

    @Test
    void failingTaskRestartsWithoutItsInterruptAndIsReportedOnce() throws InterruptedException {
        AtomicInteger attempts = new AtomicInteger();
        first.whileLeader("job", term -> {
            int attempt = attempts.incrementAndGet();
            if (attempt == 1) {
                throw new IOException("The broker is down.");
            }
            if (attempt == 2) {
                Thread.currentThread().interrupt();
                throw new AssertionError("A bug.");
            }
            first.sync().barrier();
            steps.add("attempt " + attempt);
        });

        assertThat(nextStep()).isEqualTo("attempt 3");
        assertThat(failures()).containsExactly("Leader task 'job' threw java.io.IOException. It restarts in 100 ms.");
    }

    @Test
    void taskThatReturnsRunsOnceInEachLeadership() throws InterruptedException {
        try (Member second = join()) {
            long term = elect(first);
            first.whileLeader("job", own -> steps.add("ran " + own));
            assertThat(nextStep()).isEqualTo("ran " + term);

            elect(second);
            long laterTerm = elect(first);

            assertThat(nextStep()).isEqualTo("ran " + laterTerm);
        }
    }

    private void startSubmitting() {
        first.whileLeader("job", term -> {
            try {
                while (true) {
                    first.machine(WordCount.TYPE).submit("word");
                    gate.complete(null);
                }
            } finally {
                steps.add("end");
            }
        });
        gate.join();
    }

    @Test
    void closingTheMemberEndsALoopOfCommandsQuietly() {
        startSubmitting();

        first.close();

        assertThat(steps).containsExactly("end");
        assertThat(failures()).isEmpty();
    }

    @Test
    void leavingEndsALoopOfCommandsQuietly() {
        try (Member second = join()) {
            startSubmitting();

            first.leave();

            assertThat(steps).containsOnly("end");
            assertThat(failures()).isEmpty();
            second.awaitReady(RealClock.TIMEOUT);
        }
    }

    @Test
    void taskMayCloseItsOwnHandleOrMember() throws InterruptedException {
        CompletableFuture<Member.Subscription> handle = new CompletableFuture<>();
        handle.complete(first.whileLeader("handle", term -> {
            handle.join().close();
            steps.add("interrupted " + Thread.interrupted());
        }));
        assertThat(nextStep()).isEqualTo("interrupted true");

        first.whileLeader("member", term -> {
            first.close();
            steps.add("interrupted " + Thread.interrupted());
        });

        assertThat(nextStep()).isEqualTo("interrupted true");
        assertThat(first.closed()).isCompleted();
        assertThat(failures()).isEmpty();
    }

    @Test
    void taskOfAGroupEndsWithItsHost(@TempDir Path folder) throws InterruptedException {
        try (LoopbackHosts hosts = new LoopbackHosts(folder)) {
            hosts.add().start("orders").whileLeader("job", this::runUntilInterrupted);
            assertThat(nextStep()).startsWith("start");
        }

        assertThat(nextStep()).startsWith("end");
    }
}
