package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An append that is blocked on {@code maxPendingBytes} when its thread is interrupted or the member is closed. */
@Tag("real-clock")
@Tag("extended")
final class BlockedAppendTest {
    private static final int MAX_PENDING_BYTES = 64 << 10;

    @TempDir
    private Path dir;

    private final CompletableFuture<Failure> failure = new CompletableFuture<>();
    private Member member;
    private Thread appender;

    /** The append that uses up the limit. A close waits for it until it is cancelled. */
    private CompletableFuture<Appended> pending;

    private record Failure(boolean mayHaveTakenEffect, boolean isInterrupted) {}

    private RaftOptions options(String name) {
        return TestOptions.realClock()
                .dataDir(dir.resolve(name))
                .segmentBytes(1 << 20)
                .maxPendingBytes(MAX_PENDING_BYTES);
    }

    @BeforeEach
    void blockAnAppend() {
        member = options("a").start("127.0.0.1:0");
        options("b").join("127.0.0.1:0", List.of(member.self().address())).close(); // nothing commits from here on
        pending = member.log().appendAsync(new byte[MAX_PENDING_BYTES]);
        assertThat(pending).isNotDone();

        appender = new Thread(this::append, "appender");
        appender.setDaemon(true);
        appender.start();
        while (appender.getState() != Thread.State.TIMED_WAITING) {
            assertThat(failure).isNotDone();
            Thread.onSpinWait();
        }
    }

    private void append() {
        try {
            member.log().append(new byte[1], Duration.ofMinutes(10));
        } catch (RaftException e) {
            failure.complete(new Failure(e.mayHaveTakenEffect(), Thread.interrupted()));
        }
    }

    @AfterEach
    void close() {
        pending.cancel(true);
        member.close();
    }

    @Test
    void interruptFailsTheAppendAsSafeToRetryAndKeepsTheInterruptStatus() {
        appender.interrupt();

        assertThat(failure).succeedsWithin(RealClock.TIMEOUT).isEqualTo(new Failure(false, true));
    }

    @Test
    void closingTheMemberFailsTheAppendAsSafeToRetry() {
        member.close();

        assertThat(failure).succeedsWithin(RealClock.TIMEOUT).isEqualTo(new Failure(false, false));
    }
}
