package dev.pando.testkit.cluster;

import dev.pando.Alarm;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends admin operations, such as membership changes, to members and checks the responses against the recorded history.
 */
public final class AdminOperations {
    /** An upper bound on how long a leader can delay an admin operation. */
    private static final long LATE_NANOS = 10_000_000_000L;

    private final Cluster cluster;
    private final ClusterHistory history;
    private final Consumer<Violation> onViolation;
    private final LongSupplier nowNanos;
    private final List<Request> open = new ArrayList<>();

    /** Until this time, a requested reconfiguration may still take effect even though no response confirmed it. */
    private long mayChangeUntilNanos;

    /** The machine that received the latest reconfiguration request. */
    private @Nullable SimulatedMachine reconfiguring;

    /** A request that is pending until it completes or its member stops. */
    private record Request(SimulatedMachine machine, LocalMember member, CompletableFuture<?> answer) {
        boolean isOver() {
            return answer.isDone() || machine.member() != member;
        }
    }

    AdminOperations(Cluster cluster, ClusterHistory history, LongSupplier nowNanos, Consumer<Violation> onViolation) {
        this.nowNanos = nowNanos;
        this.cluster = cluster;
        this.history = history;
        this.onViolation = onViolation;
    }

    /** Returns whether a running member has an admin operation in flight. */
    public boolean hasInFlight() {
        open.removeIf(Request::isOver);
        return !open.isEmpty();
    }

    /**
     * Asks a member to transfer leadership.
     *
     * @param target the new leader, or null for any member
     */
    public void transfer(SimulatedMachine asked, @Nullable MemberHistory target) {
        LocalMember member = asked.member();
        if (member == null) {
            return;
        }
        long term = member.term().number();
        CompletableFuture<Void> answer =
                target == null ? member.transferLeadershipAsync() : member.transferLeadershipAsync(target.id());
        open.add(new Request(asked, member, answer));
        answer.whenComplete((done, failure) -> {
            checkFailure(asked, failure);
            if (failure == null && target != null && target.lastLedTerm() < term) {
                onViolation.accept(new Violation(
                        "TransferIsSeen",
                        asked + " reports that " + target + " is the leader, but it has not led since term " + term));
            }
        });
    }

    /** Asks a running member to remove another. The future never completes if the asked process ends first. */
    public CompletableFuture<Void> remove(SimulatedMachine asked, MemberId victim) {
        LocalMember member = Objects.requireNonNull(asked.member());
        CompletableFuture<Void> answer = member.removeAsync(victim);
        open.add(new Request(asked, member, answer));
        answer.whenComplete((done, failure) -> {
            checkFailure(asked, failure);
            if (failure == null && cluster.committedConfiguration().contains(victim)) {
                onViolation.accept(new Violation(
                        "RemovedIsCommitted",
                        asked + " reports that " + victim.brief() + " was removed, but it is in the committed "
                                + cluster.committedConfiguration()));
            }
        });
        return answer;
    }

    /**
     * Asks a running member to change several members at once. The future never completes if its process ends first.
     *
     * @param wanted the promotions, demotions and removals
     */
    public CompletableFuture<Void> reconfigure(SimulatedMachine asked, Reconfiguration wanted) {
        LocalMember member = Objects.requireNonNull(asked.member());
        CompletableFuture<Void> answer = member.reconfigureAsync(wanted);
        open.add(new Request(asked, member, answer));
        mayChangeUntilNanos = Long.MAX_VALUE;
        reconfiguring = asked;
        long before = committedConfigurationIndex();
        answer.whenComplete((done, failure) -> {
            checkFailure(asked, failure);
            boolean isUnknown = failure instanceof OutcomeUnknownException;
            mayChangeUntilNanos = nowNanos.getAsLong() + (isUnknown ? LATE_NANOS : 0);
            if (failure == null && !isCommitted(wanted, before)) {
                onViolation.accept(new Violation(
                        "ReconfiguredIsCommitted",
                        asked + " reports success for " + wanted
                                + ", but no committed configuration matches it; the latest is "
                                + cluster.committedConfiguration()));
            }
        });
        return answer;
    }

    /** Notes that a process ended. A reconfiguration that it received may still take effect. */
    void ended(SimulatedMachine machine) {
        if (machine == reconfiguring && mayChangeUntilNanos == Long.MAX_VALUE) {
            mayChangeUntilNanos = nowNanos.getAsLong() + LATE_NANOS;
        }
    }

    /** Returns whether a requested reconfiguration may still take effect. */
    boolean mayChange() {
        return nowNanos.getAsLong() < mayChangeUntilNanos;
    }

    private long committedConfigurationIndex() {
        return history.committed().stream()
                .filter(entry -> entry.kind() == EntryKind.CONFIG)
                .mapToLong(LogEntry::index)
                .max()
                .orElse(0);
    }

    /** Returns whether any committed configuration from this index on has the changes. Later ones may undo them. */
    private boolean isCommitted(Reconfiguration wanted, long fromIndex) {
        return history.committed().stream()
                .filter(entry -> entry.kind() == EntryKind.CONFIG && entry.index() >= fromIndex)
                .map(entry -> Configuration.decode(entry.payload()))
                .anyMatch(configuration -> !configuration.isJoint()
                        && wanted.changes().stream().allMatch(change -> isSo(configuration, change)));
    }

    private static boolean isSo(Configuration configuration, Change change) {
        MemberId member = change.member();
        if (change instanceof Change.Promote) {
            return configuration.isVoter(member);
        }
        return change instanceof Change.Demote ? configuration.isReplica(member) : !configuration.contains(member);
    }

    private void checkFailure(SimulatedMachine asked, @Nullable Throwable failure) {
        if (failure != null && !(failure instanceof RaftException)) {
            onViolation.accept(new Violation(
                    "Program", asked + " failed an admin operation with an unexpected exception: " + failure, failure));
        }
    }

    /** Returns the members that will never return but are still in the committed configuration. */
    public List<MemberId> lost() {
        return history.members().stream()
                .filter(member -> isLost(cluster.memberships().get(member.machine())))
                .map(MemberHistory::id)
                .filter(id -> cluster.committedConfiguration().contains(id))
                .toList();
    }

    /** A member that never returns cannot have its state replaced, so only its removal ends an alarm about it. */
    public void removeLostMemberWithAlarm() {
        for (MemberId lost : lost()) {
            for (SimulatedMachine machine : cluster.staying()) {
                LocalMember member = machine.member();
                if (member != null && showsAlarmAbout(member, lost)) {
                    CompletableFuture<Void> unused = remove(machine, lost);
                    return;
                }
            }
        }
    }

    private static boolean showsAlarmAbout(LocalMember member, MemberId subject) {
        List<Alarm> alarms = member.briefStatus().alarms();
        return alarms.stream().anyMatch(alarm -> alarm.members().contains(subject));
    }

    private static boolean isLost(@Nullable MembershipStatus membership) {
        return membership == MembershipStatus.LOST || membership == MembershipStatus.DEAD;
    }
}
