package dev.pando.archive;

import static java.util.Objects.requireNonNull;

import dev.pando.ArchiveStore;
import dev.pando.Member;
import dev.pando.core.membership.ClusterId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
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
    private static final Logger log = LoggerFactory.getLogger(Member.class);

    /** A listing shows what others have uploaded or deleted. */
    private static final long LISTING_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final long DELETION_RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ArchivedLog member;
    private final ArchiveStore store;
    private final Upkeep upkeep;
    private final Waiter waiter;
    private final Bases bases;

    /** The latest listing, with this member's changes since. */
    private History history = new History(ClusterId.UNKNOWN, List.of());

    /** The member's state at that listing; null if a new one is needed. */
    private ArchivedLog.@Nullable State listed;

    /** Whether the end of that listing is known to be an entry of this member's log. */
    private boolean isCompared;

    /** Null unless the last deletion has failed. */
    private @Nullable IOException deletionFailure;

    private long deletionNanos;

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
        this.bases = new Bases(member, store, upkeep, waiter, background);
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
        } catch (IOException | RuntimeException | Error e) { // an SDK may lack a class, or the heap may be full
            boolean isStopping = Thread.currentThread().isInterrupted();
            if (!isStopping) {
                member.onOutcome(e);
            }
        }
    }

    /** Finds wrong credentials or a directory that is not shared before this member has to upload. */
    private void check(ArchivedLog.State state) throws IOException {
        if (!isListingDue(state)) {
            return;
        }
        list(state);
        if (newestIndex() < state.archivedIndex()) {
            listed = null;
            throw new IOException("This member does not find what the leader has uploaded. Give all members the same"
                    + " bucket, or a directory that they share.");
        }
    }

    private boolean isListingDue(ArchivedLog.State state) {
        return listed == null
                || listed.duty() != state.duty()
                || listed.term() != state.term()
                || !listed.cluster().equals(state.cluster())
                || state.nowNanos() - listed.nowNanos() >= LISTING_NANOS;
    }

    private void list(ArchivedLog.State state) throws IOException {
        history = History.of(store, state.cluster());
        listed = state;
        isCompared = false;
    }

    private long newestIndex() {
        return history.newest().map(Piece::lastIndex).orElse(0L);
    }

    private void upload(ArchivedLog.State before, boolean isLast) throws IOException {
        boolean isListingDue = isListingDue(before);
        if (isListingDue) {
            list(before);
        }
        ArchivedLog.State state = isListingDue ? waiter.await(member.state()) : before;
        if (newestIndex() > state.leadersLastIndex()) {
            throw secondHistory(newestIndex());
        }
        if (newestIndex() > state.appliedIndex()) {
            return; // this member trails the one that has uploaded
        }
        if (!isCompared) {
            closeLastGap(state);
        }
        boolean isUpToDate = uploadRuns(state);
        if (!isUpToDate) {
            beginChain(state, isLast);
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
            RunUpload runs = new RunUpload(store, reader, member.dates(), state, end, this::add);
            boolean isContinued = runs.continuesArchive();
            if (isContinued) {
                runs.upload(chains.getLast().base().lastIndex());
            }
        }
    }

    /** Continues the current chain. Returns false if only a base can. */
    private boolean uploadRuns(ArchivedLog.State state) throws IOException {
        Optional<History.Chain> current = history.current();
        if (current.isEmpty()) {
            return false;
        }
        Piece end = current.get().end();
        if (end.lastIndex() >= state.appliedIndex() && isCompared) {
            return true;
        }
        try (LogReader reader = new LogReader(member, waiter)) {
            RunUpload runs = new RunUpload(store, reader, member.dates(), state, end, this::onUploaded);
            isCompared = runs.continuesArchive();
            if (!isCompared) {
                throw secondHistory(end.lastIndex());
            }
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

    private void add(Piece piece) {
        history = history.with(piece);
    }

    private void onUploaded(Piece piece) {
        add(piece);
        member.onArchived(piece);
    }

    /** Begins a history, or continues one after a gap. */
    private void beginChain(ArchivedLog.State state, boolean isLast) throws IOException {
        if (!isLast) {
            bases.backOff();
        }
        boolean isGap = !history.bases.isEmpty();
        Piece.Kind kind = history.pieces().isEmpty() ? Piece.Kind.FIRST_BASE : Piece.Kind.BASE;
        bases.uploadRequired(state, kind, newestIndex(), this::onUploaded);
        if (isGap) {
            log.warn("The archive continues after a gap, with a full copy up to entry {}.", newestIndex());
        }
        uploadRuns(state);
    }

    private void tidy(ArchivedLog.State state, boolean isListed) throws IOException {
        if (isListed) {
            deleteAbandonedUploads();
        }
        bases.takeOptional(newestIndex())
                .filter(base -> base.cluster().equals(history.cluster))
                .ifPresent(this::add);
        bases.beginOptional(state, history.current().orElseThrow());
        deleteUnneededOrBackOff(state);
        bases.checkOptional(state.nowNanos());
    }

    /** A bucket may forbid deletions permanently. */
    private void deleteUnneededOrBackOff(ArchivedLog.State state) throws IOException {
        if (deletionFailure != null && state.nowNanos() - deletionNanos < DELETION_RETRY_NANOS) {
            throw deletionFailure;
        }
        try {
            deleteUnneeded(state);
            deletionFailure = null;
        } catch (IOException e) {
            deletionNanos = state.nowNanos();
            deletionFailure = new IOException("The entries are archived, but expired ones stay: " + e.getMessage(), e);
            throw deletionFailure;
        }
    }

    private void deleteUnneeded(ArchivedLog.State state) throws IOException {
        List<Piece> unneeded = upkeep.unneeded(history, state.appliedTimeMs());
        if (unneeded.isEmpty()) {
            return;
        }
        // The bases go first, so that an interruption leaves no chain with a hole.
        Map<Boolean, List<String>> byIsBase = unneeded.stream()
                .collect(
                        Collectors.partitioningBy(Piece::isBase, Collectors.mapping(Piece::name, Collectors.toList())));
        store.delete(requireNonNull(byIsBase.get(true)));
        store.delete(requireNonNull(byIsBase.get(false)));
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
