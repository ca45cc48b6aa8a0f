package dev.pando.archive;

import dev.pando.ArchiveStore;
import dev.pando.core.membership.ClusterId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a cluster's history in the archive up to date, one {@link #step} for each interval. It records nothing on the
 * member: a listing tells it where to continue. One thread at a time calls it, and blocks in it.
 *
 * <p>Committed entries are equal on all members, so two members may upload at once without harm.
 */
public final class Archiver {
    private static final Logger log = LoggerFactory.getLogger(Archiver.class);

    /** A listing shows what others have uploaded or deleted. */
    private static final long LISTING_NANOS = TimeUnit.HOURS.toNanos(1);

    /** A base that only shortens restores is large, and can wait. */
    private static final long BASE_RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ArchivedLog member;
    private final ArchiveStore store;
    private final Upkeep upkeep;
    private final Waiter waiter;
    private final Executor background;

    private History history = new History(ClusterId.UNKNOWN, List.of());

    /** The member's state when it last listed {@link #history} and found it sound; null if it must do that again. */
    private ArchivedLog.@Nullable State listed;

    /** The base that is being uploaded beside the runs, or that has failed. Null if there is none. */
    private @Nullable CompletableFuture<Piece> optionalBase;

    private long optionalBaseNanos;

    /** Waits for the member. The simulator lets virtual time pass instead of blocking. */
    public interface Waiter {
        <T> T await(CompletableFuture<T> future) throws IOException;
    }

    /** @param background uploads the bases that runs need not wait for */
    public Archiver(ArchivedLog member, ArchiveStore store, Upkeep upkeep, Waiter waiter, Executor background) {
        this.member = member;
        this.store = store;
        this.upkeep = upkeep;
        this.waiter = waiter;
        this.background = background;
    }

    /** Does what is due, and reports the outcome to the member. */
    public void step() {
        attempt(/* isLast= */ false);
    }

    /** Uploads the last entries of a member that is closing. */
    public void lastStep() {
        attempt(/* isLast= */ true);
    }

    private void attempt(boolean isLast) {
        try {
            ArchivedLog.State state = waiter.await(member.state());
            if (state.duty() == ArchivedLog.Duty.NONE || (isLast && state.archivedIndex() >= state.appliedIndex())) {
                return;
            }
            if (state.duty() == ArchivedLog.Duty.CHECK) {
                check(state);
            } else {
                upload(state, isLast);
            }
            member.onOutcome(null);
        } catch (IOException | RuntimeException e) {
            member.onOutcome(e);
        } catch (OutOfMemoryError e) {
            member.onOutcome(new IOException("The heap is full.", e));
        }
    }

    /** Finds wrong credentials or a directory that is not shared before this member has to upload. */
    private void check(ArchivedLog.State state) throws IOException {
        if (state.archivedIndex() == 0 || !isListingDue(state)) {
            return;
        }
        list(state);
        if (newestIndex() < state.archivedIndex()) {
            throw new IOException("This member does not find what the leader has uploaded. Give all members the same"
                    + " bucket, or a directory that they share.");
        }
        listed = state;
    }

    private boolean isListingDue(ArchivedLog.State state) {
        return listed == null
                || listed.duty() != state.duty()
                || listed.term() != state.term()
                || !listed.cluster().equals(state.cluster())
                || state.nowNanos() - listed.nowNanos() >= LISTING_NANOS;
    }

    private void list(ArchivedLog.State state) throws IOException {
        listed = null;
        history = History.of(store, state.cluster());
    }

    private long newestIndex() {
        return history.newest().map(Piece::lastIndex).orElse(0L);
    }

    private void upload(ArchivedLog.State before, boolean isLast) throws IOException {
        boolean isListingDue = isListingDue(before);
        if (isListingDue) {
            list(before);
        }
        adoptOptionalBase();
        ArchivedLog.State state = isListingDue ? waiter.await(member.state()) : before;
        if (newestIndex() > state.leadersLastIndex()) {
            throw secondHistory(newestIndex());
        }
        if (newestIndex() > state.appliedIndex()) {
            listed = null; // this member trails the one that has uploaded, and cannot compare the entry yet
            return;
        }
        if (isListingDue) {
            closeLastGap(state);
        }
        boolean isUpToDate = uploadRuns(state, isListingDue);
        if (!isUpToDate) {
            uploadRequiredBase(state);
            listed = isListingDue ? state : listed;
            uploadRuns(state, /* isListed= */ false);
        }
        if (!isLast) {
            tidy(state, isListingDue);
        }
    }

    /** Another member may have uploaded a base that is ahead of the runs, while this one has the entries in between. */
    private void closeLastGap(ArchivedLog.State state) throws IOException {
        List<History.Chain> chains = history.chains();
        if (chains.size() < 2) {
            return;
        }
        try (LogReader reader = new LogReader(member, waiter)) {
            Piece end = chains.get(chains.size() - 2).end();
            RunUpload runs =
                    new RunUpload(store, reader, member.dates(), state, end, run -> history = history.with(run));
            boolean isContinued = runs.continuesArchive();
            if (isContinued) {
                runs.upload(chains.getLast().base().lastIndex());
            }
        }
    }

    /**
     * Continues the current chain. Returns false if only a base can.
     *
     * @param isListed whether the history is new to this member, which must then compare it with its log
     */
    private boolean uploadRuns(ArchivedLog.State state, boolean isListed) throws IOException {
        Optional<History.Chain> current = history.current();
        if (current.isEmpty()) {
            return false;
        }
        Piece end = current.get().end();
        if (end.lastIndex() >= state.appliedIndex() && !isListed) {
            return true;
        }
        try (LogReader reader = new LogReader(member, waiter)) {
            RunUpload runs = new RunUpload(store, reader, member.dates(), state, end, this::onUploaded);
            boolean isContinued = runs.continuesArchive();
            if (!isContinued) {
                throw secondHistory(end.lastIndex());
            }
            listed = isListed ? state : listed;
            member.onArchived(end);
            return runs.upload(state.appliedIndex());
        }
    }

    private IOException secondHistory(long index) {
        listed = null;
        return new IOException("The archive has another entry " + index + " than this cluster. Either the members'"
                + " data was put back to an earlier copy, or a copy of the cluster uploads too. Nothing is uploaded"
                + " until you choose another location, or move the folder " + history.cluster + " out of the archive.");
    }

    private void onUploaded(Piece piece) {
        history = history.with(piece);
        member.onArchived(piece);
    }

    /** Begins a history, or continues one after a gap. The base ends early, so that the later entries have dates. */
    private void uploadRequiredBase(ArchivedLog.State state) throws IOException {
        boolean isGap = !history.bases.isEmpty();
        long minIndex = Math.max(newestIndex(), member.dates().termStartIndex());
        try (BaseUpload base = BaseUpload.open(member, waiter, state, minIndex)) {
            Piece uploaded = base.putInto(store);
            onUploaded(uploaded); // before the export closes, so that the log stays for the next run
            if (isGap) {
                log.warn("The archive continues after a gap, with a full copy up to entry {}.", uploaded.lastIndex());
            }
        }
    }

    private void tidy(ArchivedLog.State state, boolean isListed) throws IOException {
        if (isListed) {
            deleteAbandonedUploads();
        }
        boolean mayRetry = state.nowNanos() - optionalBaseNanos >= BASE_RETRY_NANOS;
        if (optionalBase != null && optionalBase.isCompletedExceptionally() && mayRetry) {
            optionalBase = null;
        }
        History.Chain current = history.current().orElseThrow();
        if (optionalBase == null && upkeep.isBaseDue(current)) {
            optionalBaseNanos = state.nowNanos();
            optionalBase = CompletableFuture.supplyAsync(() -> uploadOptionalBase(state, current.end()), background);
        }
        deleteUnneeded(state);
        if (optionalBase != null && optionalBase.isCompletedExceptionally()) {
            Throwable cause = optionalBase.exceptionNow();
            throw new IOException("A new full copy failed, but the entries are archived. " + cause, cause);
        }
    }

    private Piece uploadOptionalBase(ArchivedLog.State state, Piece end) {
        try (BaseUpload base = BaseUpload.open(member, waiter, state, end.lastIndex())) {
            return base.putInto(store);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** A base that is ahead of the runs waits for them, or the entries in between would never be uploaded. */
    private void adoptOptionalBase() {
        if (optionalBase == null || optionalBase.state() != Future.State.SUCCESS) {
            return;
        }
        Piece base = optionalBase.resultNow();
        if (base.lastIndex() <= newestIndex()) {
            boolean isNew = base.cluster().equals(history.cluster) && !history.bases.contains(base);
            history = isNew ? history.with(base) : history;
            optionalBase = null;
        }
    }

    private void deleteUnneeded(ArchivedLog.State state) throws IOException {
        List<Piece> unneeded = upkeep.unneeded(history, state.appliedTimeMs());
        if (unneeded.isEmpty()) {
            return;
        }
        // The bases go first, so that an interruption leaves no chain with a hole.
        store.delete(unneeded.stream().filter(Piece::isBase).map(Piece::name).toList());
        store.delete(unneeded.stream()
                .filter(piece -> !piece.isBase())
                .map(Piece::name)
                .toList());
        history = history.without(unneeded);
    }

    private void deleteAbandonedUploads() {
        try {
            store.deleteAbandonedUploads(history.cluster.toString());
        } catch (IOException e) {
            log.warn("Could not delete abandoned uploads from the archive: {}", e.toString());
        }
    }
}
