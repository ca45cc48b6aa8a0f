package dev.pando.runtime.local;

import dev.pando.CompactionPolicy;
import dev.pando.Projection;
import dev.pando.Status.Failure;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.SizePolicy;
import dev.pando.internal.format.EmptyState;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Compacts the log from a projection's state when the member's {@link CompactionPolicy} asks for it. Runs on the
 * projection's loop between two entries, so the state always matches the index.
 */
final class ProjectionCompactor {
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NodeContext node;
    private final LocalLog log;
    private final EventLoop loop;
    private final CompactionPolicy policy;
    private final Runnable check;

    // Totals of all applied entries.
    private long bytes;
    private long entries;

    /** The totals and the time at the current snapshot. */
    private Position covered = new Position(0, 0, 0);

    /** Whether an automatic compaction is in flight, or is backing off after a failure. */
    private boolean isBusy;

    private boolean isCheckScheduled;

    private record Position(long bytes, long entries, long nanos) {}

    /** @param check calls {@link #compactIfDue} with the current state */
    ProjectionCompactor(NodeContext node, LocalLog log, EventLoop loop, Runnable check) {
        this.node = node;
        this.log = log;
        this.loop = loop;
        this.check = check;
        this.policy = node.config().options().compaction();
    }

    void restored() {
        covered = position();
    }

    void applied(LogEntry entry) {
        bytes += entry.length();
        entries++;
    }

    private Position position() {
        return new Position(bytes, entries, loop.nanoTime());
    }

    CompletableFuture<Void> compact(Projection.State state, long index) {
        List<byte[]> events = Objects.requireNonNull(state.snapshot(), "The state's snapshot() returned null.");
        List<byte[]> stored = events.isEmpty() ? List.of(EmptyState.marker()) : List.copyOf(events);
        Position taken = position();
        return log.compactAsync(index, stored).thenRun(() -> loop.execute(() -> cover(taken)));
    }

    private void cover(Position taken) {
        if (taken.entries() > covered.entries()) {
            covered = taken;
        }
    }

    void compactIfDue(Projection.State state, long index) {
        if (isBusy || entries == covered.entries()) {
            return;
        }
        try {
            if (policy.isDue(situation())) {
                isBusy = true;
                CompletableFuture<?> unused =
                        compact(state, index).whenComplete((nothing, failure) -> loop.execute(() -> finished(failure)));
                return;
            }
            log.failures().clear(Failure.Kind.SNAPSHOT); // no retry would end it
            if (!(policy instanceof SizePolicy)) {
                checkLater();
            }
        } catch (Throwable thrown) {
            isBusy = true;
            finished(Failures.contained(thrown));
        }
    }

    private CompactionPolicy.Situation situation() {
        Duration age = Duration.ofNanos(loop.nanoTime() - covered.nanos());
        return new CompactionPolicy.Situation(
                bytes - covered.bytes(), entries - covered.entries(), log.snapshotBytes(), age);
    }

    private void checkLater() {
        if (isCheckScheduled) {
            return;
        }
        isCheckScheduled = true;
        loop.schedule(CHECK_INTERVAL_NANOS, () -> {
            isCheckScheduled = false;
            check.run();
        });
    }

    private void finished(@Nullable Throwable failure) {
        if (failure == null) {
            resume();
        } else if (!log.isClosed()) {
            node.log().log(Level.WARN, failure, "The projection could not compact the log, and will retry.");
            log.failures().reportSnapshot(failure);
            loop.schedule(RETRY_DELAY_NANOS, this::resume);
        }
    }

    private void resume() {
        isBusy = false;
        check.run();
    }
}
