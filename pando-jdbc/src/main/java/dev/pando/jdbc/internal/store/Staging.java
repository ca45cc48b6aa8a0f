package dev.pando.jdbc.internal.store;

import dev.pando.service.store.Records;
import dev.pando.service.store.SharedStore;
import dev.pando.sqlite.internal.transactional.StagedChanges;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Applies the steps of a {@link StagedCommit} on one member, and starts and ends its {@link Preparation}. Used on the
 * state machine thread, unless a method says otherwise.
 */
public final class Staging {
    private final SharedWriter writer;
    private final StagedChanges changes;
    private final Records records;
    private final Runnable onPrepared;
    private final Progress progress = new Progress(System::nanoTime);

    /** The commit whose preparation has ended, and about which the leader has not been told; null if there is none. */
    private final AtomicReference<@Nullable StagedCommit> unreported = new AtomicReference<>();

    private volatile Executor threads =
            task -> Thread.ofPlatform().daemon().name("pando-jdbc-prepare").start(task);

    /** The staged commit after the running batch so far; null if there is none. Any thread may read it. */
    private volatile @Nullable StagedCommit staged;

    /** Null unless the staged commit is complete. Any thread may read it. */
    private volatile @Nullable Preparation preparation;

    /** What the preparations of published commits have taken, until {@link #takePreparedNanos} returns it. */
    private long preparedNanos;

    /** @param onPrepared runs on a preparation's thread, once there is something to {@linkplain #takeReport report} */
    Staging(SharedWriter writer, StagedChanges changes, Records records, Runnable onPrepared) {
        this.writer = writer;
        this.changes = changes;
        this.records = records;
        this.onPrepared = onPrepared;
        byte[] stored = records.read(StagedCommit.RECORD);
        staged = stored == null ? null : StagedCommit.decode(stored);
    }

    /** Replaces the threads on which preparations run, for the simulator. */
    public void prepareOn(Executor executor) {
        threads = executor;
    }

    @Nullable StagedCommit staged() {
        return staged;
    }

    @Nullable Preparation preparation() {
        return preparation;
    }

    /** See {@link Progress#value}. Called by any thread. */
    long progress() {
        return progress.value();
    }

    /** Returns null if no commit is staged. Called by any thread. */
    SharedStore.@Nullable CommitProgress status() {
        StagedCommit current = staged;
        if (current == null) {
            return null;
        }
        if (!current.isComplete()) {
            return new SharedStore.CommitProgress("receiving", current.receivedBytes(), current.totalBytes());
        }
        Preparation own = preparation;
        if (own != null && own.state() == Preparation.State.READY) {
            return new SharedStore.CommitProgress("waiting", current.totalBytes(), current.totalBytes());
        }
        return new SharedStore.CommitProgress("preparing", changes.preparedBytes(), current.totalBytes());
    }

    /** Returns the tag of a commit whose preparation has ended here, once for each. Called by any thread. */
    public OptionalLong takeReport() {
        StagedCommit ended = unreported.getAndSet(null);
        return ended == null ? OptionalLong.empty() : OptionalLong.of(ended.tag());
    }

    void apply(StagedCommit.Step step) {
        StagedCommit next = step.staged();
        change(next);
        if (next != null && step.chunk().length > 0) {
            writer.reserve();
            changes.add(next.chunks() - 1, step.chunk());
        }
    }

    /** Ends the staged commit if it can no longer be published. Called after each applied change. */
    void follow(Head head, WriteLock lock) {
        if (staged != null && StagedCommit.ifCurrent(staged, head, lock) == null) {
            change(null);
        }
    }

    private void change(@Nullable StagedCommit next) {
        Preparation outdated = preparation;
        if (outdated != null && (next == null || next.tag() != outdated.staged.tag())) {
            preparation = null;
            outdated.cancel();
            threads.execute(() -> writer.discard(outdated));
        }
        staged = next;
        if (next == null) {
            records.write(Map.of(), List.of(StagedCommit.RECORD));
        } else {
            records.write(Map.of(StagedCommit.RECORD, next.encode()), List.of());
        }
    }

    /**
     * Adds the staged changes to the running batch. Waits for their preparation if it is running, and runs them if
     * there is none.
     */
    void publish(long tag) {
        StagedCommit published = staged;
        if (published == null || published.tag() != tag || !published.isComplete()) {
            throw new IllegalStateException("The log publishes a commit that this member has not staged.");
        }
        Preparation ended = preparation;
        preparation = null;
        boolean isPrepared = ended != null && writer.reserveWith(ended);
        if (ended != null) {
            ended.cancel(); // its thread may not have begun
        }
        long workNanos;
        if (isPrepared) {
            workNanos = Objects.requireNonNull(ended).nanos();
            preparedNanos += workNanos;
        } else {
            workNanos = prepareNow(published);
        }
        // SQLite's commit may read and rewrite its whole log, which reports no progress, but is quicker than the work.
        progress.allow(workNanos);
        changes.publish();
        change(null);
    }

    /** Returns how long that has taken. */
    private long prepareNow(StagedCommit published) {
        writer.reserve();
        long startNanos = System.nanoTime();
        changes.prepare(published.chunks(), published.dateMs(), this::noteProgress);
        return System.nanoTime() - startNanos;
    }

    long takePreparedNanos() {
        long taken = preparedNanos;
        preparedNanos = 0;
        return taken;
    }

    private boolean noteProgress() {
        progress.step();
        return false;
    }

    /** Called before a batch that has used the connection is committed. */
    void beforeSave() {
        if (staged == null) {
            changes.deleteSome();
        }
    }

    /** Starts a preparation if one is due. */
    void afterBatch() {
        progress.endAllowance();
        StagedCommit complete = staged;
        boolean isDue = preparation == null || preparation.state() == Preparation.State.DROPPED;
        if (complete == null || !complete.isComplete() || !isDue) {
            return;
        }
        Preparation started = new Preparation(complete, writer, changes, progress);
        preparation = started;
        threads.execute(() -> {
            started.run();
            if (started.state() != Preparation.State.DROPPED) {
                unreported.set(complete);
                onPrepared.run();
            }
        });
    }
}
