package dev.pando.archive;

import dev.pando.ArchiveStore;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Uploads an archiver's bases. A <i>required</i> base begins a chain, so the runs wait for it. An <i>optional</i> one
 * shortens restores or replaces a doubtful state, and is uploaded beside the runs. One thread at a time calls it.
 */
final class Bases {
    /** A failed base is costly to repeat, because the member may first take a snapshot. */
    private static final int MAX_SKIPPED_STEPS = 16;

    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long STALL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ArchivedLog member;
    private final ArchiveStore store;
    private final Upkeep upkeep;
    private final Archiver.Waiter waiter;
    private final Executor background;

    /** Why the last required base has failed; null if it has not. */
    private @Nullable IOException requiredFailure;

    private int skippedSteps;
    private int stepsToSkip;

    /** The optional base that is being uploaded, has failed, or waits for the runs. Null if there is none. */
    private @Nullable Attempt optional;

    /** The last {@link ArchivedLog.State#suspectIndex} after which this member has uploaded a base. */
    private long clearedIndex;

    private static final class Attempt {
        final CompletableFuture<Piece> result = new CompletableFuture<>();
        final AtomicLong readBytes = new AtomicLong();
        final long suspectIndex;
        long seenBytes;
        long progressNanos;

        Attempt(ArchivedLog.State state) {
            suspectIndex = state.suspectIndex();
            progressNanos = state.nowNanos();
        }
    }

    Bases(ArchivedLog member, ArchiveStore store, Upkeep upkeep, Archiver.Waiter waiter, Executor background) {
        this.member = member;
        this.store = store;
        this.upkeep = upkeep;
        this.waiter = waiter;
        this.background = background;
    }

    /** Throws the last failure of a required base again, for twice as many steps after each one. */
    void backOff() throws IOException {
        if (requiredFailure != null && skippedSteps < stepsToSkip) {
            skippedSteps++;
            throw requiredFailure;
        }
    }

    /**
     * Uploads a base that ends as early as it can, so that the later entries have dates.
     *
     * @param onUploaded runs while the member still keeps the entries after the base
     */
    void uploadRequired(ArchivedLog.State state, Piece.Kind kind, long minIndex, Consumer<Piece> onUploaded)
            throws IOException {
        long index = Math.max(minIndex, member.dates().termStartIndex());
        try (BaseUpload base = BaseUpload.open(member, waiter, state, index)) {
            onUploaded.accept(base.putInto(store, kind, bytes -> {}));
            requiredFailure = null;
        } catch (IOException e) {
            stepsToSkip = requiredFailure == null ? 0 : Math.clamp(2L * stepsToSkip, 1, MAX_SKIPPED_STEPS);
            skippedSteps = 0;
            requiredFailure = e;
            throw e;
        }
    }

    /** Begins an optional base if one is due. */
    void beginOptional(ArchivedLog.State state, History.Chain current) {
        if (optional != null && optional.result.isCompletedExceptionally()) {
            boolean mayRetry = state.nowNanos() - optional.progressNanos >= RETRY_NANOS;
            optional = mayRetry ? null : optional;
        }
        boolean isDoubtful = current.base().lastIndex() <= state.suspectIndex() && clearedIndex < state.suspectIndex();
        if (optional != null || state.isSuspect() || !(isDoubtful || upkeep.isBaseDue(current))) {
            return;
        }
        Attempt attempt = new Attempt(state);
        optional = attempt;
        background.execute(() -> upload(attempt, state, current.end().lastIndex()));
    }

    private void upload(Attempt attempt, ArchivedLog.State state, long minIndex) {
        try (BaseUpload base = BaseUpload.open(member, waiter, state, minIndex)) {
            attempt.result.complete(base.putInto(store, Piece.Kind.BASE, attempt.readBytes::addAndGet));
        } catch (IOException | RuntimeException | Error e) {
            attempt.result.completeExceptionally(e);
        }
    }

    /**
     * Returns the optional base once it is uploaded. A base that is ahead of the runs waits for them, or the entries in
     * between would never be uploaded.
     */
    Optional<Piece> takeOptional(long lastRunIndex) {
        Attempt attempt = optional;
        if (attempt == null || attempt.result.state() != Future.State.SUCCESS) {
            return Optional.empty();
        }
        Piece base = attempt.result.resultNow();
        if (base.lastIndex() > lastRunIndex) {
            return Optional.empty();
        }
        optional = null;
        clearedIndex = attempt.suspectIndex;
        return Optional.of(base);
    }

    /** Throws if the optional base has failed or stalled. */
    void checkOptional(long nowNanos) throws IOException {
        Attempt attempt = optional;
        if (attempt == null || attempt.result.state() == Future.State.SUCCESS) {
            return;
        }
        if (attempt.result.isDone()) {
            Throwable cause = attempt.result.exceptionNow();
            throw new IOException("The entries are archived, but a new full copy has failed: " + cause, cause);
        }
        long readBytes = attempt.readBytes.get();
        if (readBytes > attempt.seenBytes) {
            attempt.seenBytes = readBytes;
            attempt.progressNanos = nowNanos;
        }
        if (nowNanos - attempt.progressNanos >= STALL_NANOS) {
            throw new IOException("The entries are archived, but the upload of a new full copy has stalled.");
        }
    }
}
