package dev.pando.testkit.invariant;

import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.Observer;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The list of all invariants.
 *
 * <p>To add one, write a class in this package and list it here.
 */
public final class Invariants {
    private Invariants() {}

    /**
     * Creates the invariant checkers for one run.
     *
     * @param nowNanos supplies the virtual time plus all clock jumps, which a leader counts as elapsed time
     */
    public static List<Observer> of(ClusterHistory history, LongSupplier nowNanos) {
        return List.of(
                new ElectionSafety(),
                new LeaderAppendOnly(),
                new LogMatching(),
                new LeaderCompleteness(history),
                new StateMachineSafety(history),
                new CommitNeverFalls(history),
                new CommittedIsDurable(history),
                new CommitsItsOwnTerm(history),
                new AcknowledgedIsDurable(history),
                new HardStateIsDurableBeforeSend(),
                new OneVoteATerm(),
                new TermAndVoteNeverGoBack(),
                new DurableEntriesSurviveRestart(),
                new QuorumsOverlap(),
                new RemovedStayOut(),
                new ProtocolLevelIsSupported(),
                new NothingIsDurableAfterAFailure(),
                new DeliveryInOrder(),
                new SessionsInSequence(),
                new ReplicatedTimeNeverFalls(),
                new ReplicatedTimeIsNotAhead(nowNanos),
                new ReplicatedTimeFollowsLeadersClock(),
                new LeaseIsExclusive(),
                new SnapshotMatchesLog(history),
                new LogIsMirrored(history));
    }

    /** Creates the further checkers for a run with witnesses. */
    public static List<Observer> ofWitnesses() {
        return List.of(new WitnessMarkIsFixed(), new FullVoterRemains(), new WitnessAppendsNoData());
    }

    /** Like {@link #of}, for a group on hosts. A failed write there may be another group's, and then stops no one else. */
    public static List<Observer> onSharedDisk(ClusterHistory history, LongSupplier nowNanos) {
        return of(history, nowNanos).stream()
                .filter(invariant -> !(invariant instanceof NothingIsDurableAfterAFailure))
                .toList();
    }
}
