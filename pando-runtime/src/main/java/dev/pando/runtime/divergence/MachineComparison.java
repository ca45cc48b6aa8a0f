package dev.pando.runtime.divergence;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares one state machine's results with those of all other members, and decides what to send and report. It
 * outlasts the state machine's instances. Runs on the state machine loop.
 */
final class MachineComparison {
    /** A mismatch is reported after this many rounds, so that other members' checksums can show the odd one out. */
    private static final int GRACE_ROUNDS = 2;

    private final LogThrottle throttle;
    private final Map<MemberId, PeerComparison> peers = new TreeMap<>();

    /** The last index sent to each member. A member without an entry is sent everything. */
    private final Map<MemberId, Long> sentIndexes = new TreeMap<>();

    /** Each member's first mismatch since the last report. */
    private final Map<MemberId, Mismatch> unreported = new TreeMap<>();

    private ResultChecksums own;

    /** Identifies {@link #own} to other members. */
    private long instance;

    /** The rounds for which {@link #unreported} has been waiting, up to the grace period. */
    private int waitedRounds;

    /** The index of the last command when the comparison began. */
    private long initialIndex;

    MachineComparison(ResultChecksums own, long instance, LogThrottle throttle) {
        this.own = own;
        this.instance = instance;
        this.throttle = throttle;
        this.initialIndex = own.lastIndex();
    }

    boolean isFor(ResultChecksums checksums) {
        return own == checksums;
    }

    /** Starts over with an instance that was restored or rebuilt, because its sums have another origin. */
    void restart(ResultChecksums next, long nextInstance) {
        own = next;
        initialIndex = next.lastIndex();
        instance = nextInstance;
        peers.clear();
        sentIndexes.clear();
    }

    /** Forgets the members that have left the cluster. */
    void retain(Configuration configuration) {
        for (Set<MemberId> members : List.of(peers.keySet(), sentIndexes.keySet(), unreported.keySet())) {
            members.removeIf(member -> !configuration.contains(member));
        }
    }

    void resendTo(MemberId member) {
        sentIndexes.remove(member);
    }

    void receive(MemberId from, Packet.Checksums packet) {
        PeerComparison peer = peers.get(from);
        if (peer == null || peer.peerInstance() != packet.instance()) {
            if (!packet.isFromStart()) {
                return; // the sender starts over when it learns of this member's instance
            }
            peer = new PeerComparison(packet.instance());
            peers.put(from, peer);
            resendTo(from); // its new instance has not seen this member's checkpoints
        }
        peer.receive(ChecksumReport.of(packet));
    }

    long sentIndex(MemberId member) {
        return sentIndexes.getOrDefault(member, 0L);
    }

    boolean hasUnsent(MemberId member) {
        return !own.isWrong() && sentIndex(member) < own.lastIndex();
    }

    /** Returns the checkpoints that a member has not been sent yet, and counts them as sent. */
    List<Packet.Checksums> takeUnsent(MemberId member) {
        long sentIndex = sentIndex(member);
        sentIndexes.put(member, own.lastIndex());
        return own.reportAfter(sentIndex).toPackets(own.machine(), instance, sentIndex == 0);
    }

    /**
     * Compares what has been received, once per round. Returns a divergence if a report is due.
     *
     * @param onMismatch receives each member with a new mismatch, and the index by which its results had differed
     */
    @Nullable Divergence compare(MemberId self, ObjLongConsumer<MemberId> onMismatch) {
        for (Map.Entry<MemberId, PeerComparison> peer : peers.entrySet()) {
            Mismatch mismatch = peer.getValue().compare(own);
            if (mismatch != null) {
                unreported.putIfAbsent(peer.getKey(), mismatch);
                onMismatch.accept(peer.getKey(), mismatch.toIndex());
            }
        }
        if (unreported.isEmpty()) {
            waitedRounds = 0;
        } else if (waitedRounds < GRACE_ROUNDS) {
            waitedRounds++;
        } else if (throttle.isDue()) {
            return takeEarliest(self);
        }
        return null;
    }

    private Divergence takeEarliest(MemberId self) {
        Mismatch earliest = unreported.values().stream()
                .min(Comparator.comparingLong(Mismatch::toIndex))
                .orElseThrow();
        List<MemberId> differing = unreported.keySet().stream()
                .filter(member -> earliest.equals(unreported.get(member)))
                .toList();
        List<MemberId> agreeing = new ArrayList<>(List.of(self));
        peers.forEach((member, peer) -> {
            if (peer.agreesOn(earliest) && !differing.contains(member)) {
                agreeing.add(member);
            }
        });
        differing.forEach(unreported::remove);
        return new Divergence(own.machine(), earliest, agreeing, differing);
    }

    boolean isPartlyCompared() {
        return peers.values().stream().anyMatch(PeerComparison::isPartlyCompared);
    }

    /** Returns whether the results of a running member differ from this member's. */
    boolean isContradicted() {
        return peers.values().stream().anyMatch(PeerComparison::isContradicting);
    }

    long initialIndex() {
        return initialIndex;
    }

    ResultChecksums own() {
        return own;
    }

    /**
     * Returns whether a voter has the same results for the commands from before the comparison began. A voter that has
     * started from a later snapshot, or has another encoding, compares only a part, so all others must then agree too.
     * The same holds for a voter that may be wrong itself.
     *
     * @param agreedEarlier the members that had the same results before their restart
     */
    boolean isConfirmed(Electorate electorate, List<MemberId> agreedEarlier) {
        boolean doAllAgree = true;
        for (Server voter : electorate.configuration().voters()) {
            PeerComparison peer = peers.get(voter.id());
            if (peer == null || !peer.agreesUpTo(initialIndex)) {
                boolean hasAgreed = agreedEarlier.contains(voter.id()) && (peer == null || !peer.isContradicting());
                doAllAgree &= voter.isWitness() || voter.id().equals(electorate.self()) || hasAgreed;
            } else if (electorate.mayConfirm(voter.id())
                    && !peer.isPartlyCompared()
                    && peer.hasStartedBy(own.history().first().index())) {
                return true;
            }
        }
        return initialIndex == 0 || doAllAgree;
    }

    /**
     * Returns where this member's results differ from those that a majority of the voters share; null if nowhere.
     *
     * @param isOneEnough whether a single voter decides, unless another voter shares this member's results
     */
    @Nullable Mismatch outvoted(Electorate electorate, boolean isOneEnough) {
        Configuration configuration = electorate.configuration();
        for (Server voter : configuration.voters()) {
            PeerComparison peer = peers.get(voter.id());
            Mismatch range = peer == null || !peer.isContradicting() ? null : peer.firstMismatch();
            if (peer == null || range == null) {
                continue;
            }
            boolean decidesAlone =
                    isOneEnough && configuration.voters().stream().noneMatch(other -> agreesOn(other.id(), range));
            if (decidesAlone || electorate.outvotes(id -> sidesWith(id, peer), electorate.self())) {
                return range;
            }
        }
        return null;
    }

    /**
     * Marks the peers that a majority of the voters contradicts, or whose state an operator has replaced. Otherwise
     * such a peer could outvote this member later, together with a voter that replays the log with the same defect.
     */
    void markWrongPeers(Electorate electorate, Map<MemberId, Long> replacedIndexes) {
        peers.forEach((member, peer) -> {
            Mismatch range = peer.firstMismatch();
            if (range == null) {
                return;
            }
            boolean isReplaced = range.toIndex() <= replacedIndexes.getOrDefault(member, 0L);
            if (isReplaced || electorate.outvotes(id -> id.equals(electorate.self()) || agreesOn(id, range), member)) {
                peer.markWrong();
            }
        });
    }

    private boolean agreesOn(MemberId member, Mismatch range) {
        PeerComparison peer = peers.get(member);
        return peer != null && peer.agreesOn(range);
    }

    private boolean sidesWith(MemberId member, PeerComparison other) {
        PeerComparison peer = peers.get(member);
        return peer != null && peer.isContradicting() && peer.sidesWith(other);
    }

    /** Returns whether a mismatch waits for a later round to report it. */
    boolean hasUnreported() {
        return !unreported.isEmpty();
    }
}
