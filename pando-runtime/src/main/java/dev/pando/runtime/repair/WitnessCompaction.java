package dev.pando.runtime.repair;

import dev.pando.NotDoneException;
import dev.pando.core.Ready;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.runtime.snapshot.PressureCompaction;
import dev.pando.status.PeerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A witness stores the log but runs no state machines, so it cannot take snapshots. This class compacts its log with
 * copies of the snapshots that the leader {@linkplain WitnessSource offers}.
 *
 * <p>A witness cannot tell whether a snapshot is correct. A copy therefore replaces the current snapshot only once the
 * full members have compared their results up to its index. During a <em>dispute</em>, in which a voter contradicts the
 * leader's results, the witness copies nothing unless it has run out of space. Runs on the node's event loop, except
 * for the methods of {@link PressureCompaction.Machines}.
 *
 * <p>The quorum may depend on the witness. It therefore copies without the comparison if a dispute has let its log use
 * half of the available space, or if it needs entries that the leader has compacted. A copy is also unchecked while
 * only one full member keeps up, so a full member that leads never directs a follower to a witness's snapshot.
 */
public final class WitnessCompaction implements PressureCompaction.Machines {
    /** The back-off starts at one tick, and doubles this many times. Requests fail after that. */
    private static final int MAX_DOUBLINGS = 10;

    private final NodeContext node;
    private final NodeResources resources;
    private final PeerDialer dialer;
    private final StatusPoller poller;
    private final LogCompactor compactor;
    private final Installer installer;
    private final LogThrottle throttle;
    private final List<Request> requests = new ArrayList<>();

    /** The copy in progress, or null. */
    private @Nullable SnapshotCopy copy;

    /** The term to which the copy and the back-off belong. */
    private long copyTerm;

    private int failures;
    private long retryAtNanos;

    /** The index of the snapshot that may hold a diverged member's state; otherwise 0. */
    private long suspectIndex;

    // As of the last tick. Read by any thread.
    private volatile long appliedIndex;
    private volatile boolean canSnapshot;

    /** A caller that waits for a snapshot up to an index. */
    private record Request(long index, CompletableFuture<Void> done) {}

    /** Fetches a snapshot that replaces the whole log, as for a follower that is far behind. */
    public interface Installer {
        void fetchSnapshot(Ready.Fetch request);
    }

    public WitnessCompaction(
            NodeContext node,
            NodeResources resources,
            PeerDialer dialer,
            StatusPoller poller,
            LogCompactor compactor,
            Installer installer) {
        this.installer = installer;
        this.node = node;
        this.resources = resources;
        this.dialer = dialer;
        this.poller = poller;
        this.compactor = compactor;
        this.throttle = new LogThrottle(node.loop());
        this.retryAtNanos = node.loop().nanoTime();
        // A dispute is not stored, so after a restart the current snapshot may stem from one.
        this.suspectIndex = resources.snapshotIndex();
    }

    /**
     * Starts, continues or abandons a copy, according to the leader's latest status.
     *
     * @param isPaused whether the log is out of space, and accepts no entries until it is compacted. The cluster may
     *     then be unable to commit, so even a disputed snapshot is accepted
     */
    public void tick(boolean isPaused) {
        PeerReport leader = poller.ofLeader();
        PeerReport offer = leader != null && leader.has(PeerReport.OFFERED_SNAPSHOT) ? leader : null;
        appliedIndex = node.appliedIndex();
        canSnapshot = offer != null && takesSnapshotsOnRequest(offer);
        boolean isDisputed = PeerReport.valueIn(leader, PeerReport.DISPUTED);
        if (isDisputed) {
            onDispute();
        } else if (resources.snapshotIndex() <= PeerReport.valueIn(leader, PeerReport.SUSPECT_INDEX)) {
            suspectIndex = resources.snapshotIndex();
        }
        boolean isCorrupt = resources.store().snapshots().isDamaged(); // its repair makes a copy of its own
        boolean awaitsEndOfDispute = isDisputed && !isPaused;
        if (offer == null || isCorrupt || awaitsEndOfDispute || node.isStopped()) {
            endCopy();
            failRequests();
            return;
        }
        if (copyTerm != node.term()) {
            onNewTerm();
        }
        compactor.limitBase(offer.get(PeerReport.MAX_BASE_INDEX));
        completeRequests(offer);
        long approvedIndex = isDisputed ? Long.MAX_VALUE : offer.get(PeerReport.COMPARED_INDEX);
        obtainSnapshot(offer.status().self(), offer, approvedIndex, isPaused);
    }

    private static boolean takesSnapshotsOnRequest(PeerReport offer) {
        return offer.get(PeerReport.MAX_BASE_INDEX) == PeerReport.ANY_BASE;
    }

    private void onNewTerm() {
        endCopy(); // its source, the previous leader, may have turned out to have a wrong state
        copyTerm = node.term();
        failures = 0;
        retryAtNanos = node.loop().nanoTime();
    }

    /** @param approvedIndex the highest index of a snapshot that may become the current one */
    private void obtainSnapshot(MemberId leader, PeerReport offer, long approvedIndex, boolean isPaused) {
        if (copy != null) {
            copy.approveUpTo(approvedIndex);
            poller.pollSoon(leader); // the next offer may approve the copy
        } else if (isPaused && offer.get(PeerReport.OFFERED_SNAPSHOT) > node.commitIndex()) {
            // A copy needs the entries up to its index. There is no space for them, so replace the whole log instead.
            if (offer.get(PeerReport.OFFERED_SNAPSHOT) <= approvedIndex) {
                installer.fetchSnapshot(new Ready.Fetch(offer.get(PeerReport.OFFERED_SNAPSHOT), leader));
            }
        } else if (node.loop().nanoTime() - retryAtNanos >= 0) {
            node.configuration().server(leader).ifPresent(source -> copyIfDue(source, offer));
        }
    }

    private void onDispute() {
        suspectIndex = resources.snapshotIndex();
        if (throttle.isDue()) {
            node.log()
                    .warn("The full members' results differ, so this witness keeps its log while it has space."
                            + " Replace the member whose state is wrong.");
        }
    }

    private void copyIfDue(Server source, PeerReport offer) {
        long minIndex = wantedIndex(offer);
        if (minIndex <= resources.snapshotIndex() || minIndex > node.appliedIndex()) {
            return;
        }
        copy = new SnapshotCopy(
                node, resources, dialer, source, minIndex, node::appliedIndex, result -> finished(source, result));
        copy.approveUpTo(offer.get(PeerReport.COMPARED_INDEX));
    }

    /**
     * Returns the index that the next copy must cover. It may be later than the offered one, to replace a suspect
     * snapshot or to serve a request. The query then makes the leader take a snapshot, which a retry copies.
     */
    private long wantedIndex(PeerReport offer) {
        long index = offer.get(PeerReport.OFFERED_SNAPSHOT);
        if (takesSnapshotsOnRequest(offer) && suspectIndex != 0) {
            index = Math.max(index, suspectIndex + 1);
        }
        if (takesSnapshotsOnRequest(offer) && !requests.isEmpty()) {
            index = Math.max(index, requests.get(0).index());
        }
        return index;
    }

    private void finished(Server source, SnapshotCopy.Result result) {
        copy = null;
        if (result == SnapshotCopy.Result.COPIED) {
            failures = 0;
            compactor.copied(source.id());
            return;
        }
        retryAtNanos = node.loop().nanoTime() + (node.config().tickNanos() << failures);
        if (failures < MAX_DOUBLINGS) {
            failures++;
        } else {
            failRequests();
        }
    }

    private void completeRequests(PeerReport offer) {
        long coveredIndex = resources.snapshotIndex();
        boolean hasNewest = !takesSnapshotsOnRequest(offer) && offer.get(PeerReport.OFFERED_SNAPSHOT) <= coveredIndex;
        while (!requests.isEmpty() && (hasNewest || requests.get(0).index() <= coveredIndex)) {
            Request oldest = requests.remove(0);
            oldest.done().complete(null);
        }
    }

    private void failRequests() {
        while (!requests.isEmpty()) {
            NotDoneException failure = new NotDoneException("This witness could not copy a healthy leader's snapshot,"
                    + " and takes none itself. Check the cluster's status, and retry. Nothing has changed.");
            Request oldest = requests.remove(0);
            oldest.done().completeExceptionally(failure);
        }
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public boolean canSnapshot() {
        return canSnapshot;
    }

    /** Gets a snapshot of all that is committed, or the leader's current one if it has no state machines. */
    @Override
    public void snapshot(CompletableFuture<Void> done) {
        node.executeUnlessStopped(() -> requests.add(new Request(node.appliedIndex(), done)));
    }

    /** Discards the copy in progress, if there is one. */
    public void endCopy() {
        if (copy != null) {
            copy.end();
            copy = null;
        }
    }
}
