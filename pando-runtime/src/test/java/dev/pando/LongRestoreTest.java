package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore that lasts long enough to make a new member unhealthy only delays its join. */
@Tag("real-clock")
@Tag("slow")
final class LongRestoreTest {
    private static final String LISTEN = "127.0.0.1:0";

    /** Longer than the 5 s after which a call counts as stuck. */
    private static final Duration LONG = Duration.ofSeconds(8);

    @TempDir
    Path dir;

    private static RaftOptions restoringFor(Duration time, RaftOptions options) {
        return options.segmentBytes(64 << 10).machine(WordCount.TYPE, () -> new WordCount() {
            @Override
            public void restore(InputStream in) throws IOException {
                try {
                    boolean unused = new CountDownLatch(1).await(time.toMillis(), TimeUnit.MILLISECONDS);
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
                super.restore(in);
            }
        });
    }

    private RaftOptions options(String name, Duration restoreTime) {
        return restoringFor(restoreTime, TestOptions.shortElections().dataDir(dir.resolve(name)));
    }

    private static void takeSnapshot(Member member) {
        member.machine(WordCount.TYPE).submit("word");
        member.compactAsync().join();
    }

    @Test
    void joinWaitsForTheRestore() {
        try (Member first = options("first", LONG).start(LISTEN)) {
            takeSnapshot(first);

            try (Member second =
                    options("second", LONG).join(LISTEN, first.self().address())) {
                assertThat(second.roster().voters()).hasSize(2);
                assertThat(second.machine(WordCount.TYPE).submit("word")).isEqualTo(2);
            }
        }
    }

    @Test
    void joinThatTimesOutNamesTheRestoreAndTheRemedy() {
        try (Member first = options("first", LONG).start(LISTEN)) {
            takeSnapshot(first);
            RaftOptions second =
                    options("second", RealClock.TIMEOUT).joinTimeout(LONG.plus(TestOptions.BEYOND_A_STALL));

            assertThatThrownBy(() -> second.join(LISTEN, first.self().address()))
                    .isInstanceOf(JoinException.class)
                    .hasMessageContainingAll("has been in restore()", "raise the join timeout");
        }
    }

    @Test
    void moveWaitsForTheRestore() {
        RaftOptions group = restoringFor(LONG, Raft.options());
        try (LoopbackHosts hosts = new LoopbackHosts(dir)) {
            hosts.use(TestOptions.shortElections());
            Host from = hosts.add(LISTEN, name -> group);
            hosts.groups(List.of(from)).create("words", 1);
            takeSnapshot(from.member("words").orElseThrow());
            Host to = hosts.add(LISTEN, name -> group);

            hosts.groups(List.of(from, to)).drain(from.address());

            Member moved = to.member("words").orElseThrow();
            assertThat(moved.machine(WordCount.TYPE).submit("word")).isEqualTo(2);
            assertThat(moved.roster().voters()).containsExactly(moved.self());
        }
    }
}
