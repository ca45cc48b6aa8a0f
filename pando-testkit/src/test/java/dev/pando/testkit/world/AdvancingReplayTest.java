package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start or join outlasts its timeout while the replay advances. These waits block a real thread. */
@Tag("real-clock")
@Tag("slow")
final class AdvancingReplayTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final Duration TIMEOUT = Duration.ofSeconds(6);
    private static final Duration REPLAY = TIMEOUT.plusSeconds(2);

    private final EvaluatedList list = new EvaluatedList();
    private final AtomicLong progress = new AtomicLong();

    @TempDir
    Path dir;

    private RaftOptions options(String name) {
        return Raft.options().segmentBytes(64 << 10).dataDir(dir.resolve(name));
    }

    private RaftOptions replayingSlowly(String name) {
        return list.registerWithProgress(options(name), progress, this::work);
    }

    private void work() {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < REPLAY.toNanos()) {
            progress.incrementAndGet();
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void joinOutlastsItsTimeout() {
        try (Member first = list.register(options("first")).start(LISTEN)) {
            first.machine(EvaluatedList.TYPE).submit("a");
            RaftOptions joining = replayingSlowly("second").joinTimeout(TIMEOUT);

            try (Member second = joining.join(LISTEN, first.self().address())) {
                assertThat(second.roster().voters()).hasSize(2);
            }
        }
    }

    @Test
    void waitForReadinessOutlastsItsTimeout() {
        try (Member member = list.register(options("only")).start(LISTEN)) {
            member.machine(EvaluatedList.TYPE).submit("a");
        }

        try (Member member = replayingSlowly("only").start(LISTEN)) {
            member.awaitReady(TIMEOUT);

            assertThat(member.readiness()).isEqualTo(Readiness.READY);
            assertThat(progress).hasPositiveValue();
        }
    }
}
