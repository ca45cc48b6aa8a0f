package dev.pando.cli.remote;

import dev.pando.Alarm;
import dev.pando.Members;
import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.Status.MemberStatus;
import dev.pando.cli.options.FullDiskTimeout;
import dev.pando.cli.options.MemberSelector;
import dev.pando.cli.output.StatusReport;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MemberState;
import dev.pando.internal.format.Roles;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Waits until a member can stop without becoming the second voter that is missing, and without taking away what may be
 * the only right state. Runs on the command's thread.
 */
final class SafeStop {
    private static final int POLL_MS = 1000;
    private static final Set<MemberState> UNHEALTHY =
            Set.of(MemberState.HALTED, MemberState.STUCK, MemberState.DISK_FULL);

    private SafeStop() {}

    /**
     * Returns the first status in which the named member can stop.
     *
     * @param flags the caller's connection flags, for the command that settles an alarm
     * @param timeout how long the cluster may be unable to commit; the wait for a missing voter has no limit
     * @param progress receives a line whenever the reason for waiting changes
     */
    static Status await(
            PandoClient client,
            String flags,
            String name,
            Duration timeout,
            FullDiskTimeout fullDisk,
            PrintStream progress)
            throws InterruptedException {
        Status status = client.status();
        MemberId member = MemberSelector.find(name, Members.of(status)).id();
        long earlierCommitIndex = status.commitIndex();
        long couldCommitNanos = System.nanoTime();
        String reported = "";
        while (true) {
            String reason;
            if (mayHoldOnlyRightState(status, member)) {
                couldCommitNanos = System.nanoTime(); // a failure would let a preStop hook stop the member
                reason = "an operator to settle the alarm: this member may hold the only right state";
            } else if (isLeadersView(status)) {
                couldCommitNanos = System.nanoTime();
                List<MemberStatus> missing = missingVoters(status, member, earlierCommitIndex);
                boolean isSafe = missing.isEmpty() && !leavesNoFullVoter(status, member);
                if (isSafe || !countsForQuorum(status, member)) {
                    return status;
                }
                reason = missing.isEmpty() ? "another full voter: none would remain" : describe(missing);
                fullDisk.check(missing.stream().anyMatch(each -> MemberState.DISK_FULL.matches(each.state())), reason);
            } else if (Duration.ofNanos(System.nanoTime() - couldCommitNanos).compareTo(timeout) >= 0) {
                throw new CommandException(
                        ExitCode.UNREACHABLE,
                        "no leader with a quorum responded within --timeout; `pando status` shows why. "
                                + status.obstacle());
            } else {
                reason = "a leader with a quorum";
            }
            String report = "waiting for %s%n%s".formatted(reason, StatusReport.alarms(status, flags));
            if (!report.equals(reported)) {
                report.lines().forEach(progress::println);
                reported = report;
            }
            earlierCommitIndex = status.commitIndex();
            boolean unused = new CountDownLatch(1).await(POLL_MS, TimeUnit.MILLISECONDS);
            status = client.status();
        }
    }

    private static String describe(List<MemberStatus> members) {
        return members.stream()
                .map(each -> "%s (%s, %s)"
                        .formatted(each.address(), each.isWitness() ? "witness" : each.role(), each.state()))
                .collect(Collectors.joining(", "));
    }

    /** In a dispute, any full member may be the one that is right. A halted one may stop, to receive its fix. */
    private static boolean mayHoldOnlyRightState(Status status, MemberId id) {
        return status.alarms().stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.DISPUTED)
                && !isOutvoted(status, id)
                && status.members().stream()
                        .anyMatch(member -> member.id().equals(id)
                                && !member.isWitness()
                                && !MemberState.HALTED.matches(member.state()));
    }

    static boolean isOutvoted(Status status, MemberId id) {
        return status.alarms().stream()
                .anyMatch(alarm ->
                        alarm.kind() == Alarm.Kind.OUTVOTED && alarm.members().contains(id));
    }

    /**
     * Witnesses may keep the quorum, but cannot serve. An unhealthy member may still stop, to receive its fix. So may
     * the only voter, unless its state is needed to settle an alarm.
     */
    private static boolean leavesNoFullVoter(Status status, MemberId stopping) {
        List<MemberStatus> remaining = status.members().stream()
                .filter(member -> Roles.isVoter(member.role()) && !member.id().equals(stopping))
                .toList();
        boolean hasDivergence =
                status.alarms().stream().anyMatch(alarm -> alarm.kind() != Alarm.Kind.RECOVERY_CONFLICT);
        return isHealthy(status, stopping)
                && (!remaining.isEmpty() || hasDivergence)
                && remaining.stream().allMatch(MemberStatus::isWitness);
    }

    private static boolean isHealthy(Status status, MemberId id) {
        return !isOutvoted(status, id)
                && status.members().stream()
                        .noneMatch(
                                member -> member.id().equals(id) && UNHEALTHY.contains(MemberState.of(member.state())));
    }

    /** Only the leader knows the state of every member. */
    private static boolean isLeadersView(Status status) {
        return status.canCommit()
                && status.leader().filter(status.self()::equals).isPresent();
    }

    private static boolean countsForQuorum(Status status, MemberId id) {
        return status.members().stream()
                .anyMatch(member -> member.id().equals(id)
                        && Roles.isVoter(member.role())
                        && !MemberState.UNREACHABLE.matches(member.state()));
    }

    /** A learner counts as missing, because it may be replacing a voter that is already removed. */
    private static List<MemberStatus> missingVoters(Status status, MemberId except, long earlierCommitIndex) {
        boolean isHealthy = isHealthy(status, except);
        return status.members().stream()
                .filter(member ->
                        !member.role().equals("replica") && !member.id().equals(except))
                // No learner is promoted during a halt on all voters.
                .filter(member -> isHealthy || Roles.isVoter(member.role()))
                .filter(member -> !Roles.isVoter(member.role())
                        || !keepsUp(member, earlierCommitIndex)
                        || (isHealthy && !isHealthy(status, member.id()))
                        || (isHealthy && MemberState.REPLAYING.matches(member.state())))
                .toList();
    }

    /**
     * Under load a healthy follower is often a few entries behind, so it only needs what was committed one poll ago. An
     * unhealthy member that stores entries suffices for restarting another one: otherwise no fix could be deployed.
     * So does a replaying one, whose results the unhealthy member may be unable to confirm.
     */
    private static boolean keepsUp(MemberStatus member, long earlierCommitIndex) {
        return switch (MemberState.of(member.state())) {
            case OK -> true;
            case CATCHING_UP, REPLAYING, HALTED, STUCK, DISK_FULL -> member.matchIndex() >= earlierCommitIndex;
            default -> false;
        };
    }
}
