package dev.pando.campaigns.hosts;

import dev.pando.Status;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.invariant.Majorities;
import dev.pando.testkit.run.Run;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.io.SyncFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What must hold in a run of hosts once its faults have ended. Each method lets time pass, and throws a violation. */
final class HostChecks {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long SETTLE_NANOS = 90 * SECOND;
    private static final long SILENCE_NANOS = 5 * SECOND;

    /** If no peer has the entries to repair a segment with, each scrub, about every 4 s, wakes the group to retry. */
    private static final long SCRUBBED_SILENCE_NANOS = SECOND;

    /** How long a fault that has been healed can still have an effect, such as a task that a pause has delayed. */
    private static final long AFTERMATH_NANOS = 5 * SECOND;

    /** Allows for several split votes. */
    private static final int ELECTION_TIMEOUTS = 15;

    private final SimulatedHosts hosts;
    private final HostSupervisor supervisor;
    private final List<ReplicaOperator> operators;
    private final @Nullable FleetOperator fleet;
    private final GroupLoads loads;

    HostChecks(
            SimulatedHosts hosts,
            HostSupervisor supervisor,
            List<ReplicaOperator> operators,
            @Nullable FleetOperator fleet,
            GroupLoads loads) {
        this.fleet = fleet;
        this.hosts = hosts;
        this.supervisor = supervisor;
        this.operators = operators;
        this.loads = loads;
    }

    /** No operator acts meanwhile, and no new call is made. */
    void groupsElectLeadersAfterHealing() {
        supervisor.startAll();
        hosts.pass(AFTERMATH_NANOS);
        hosts.poll(
                () -> {
                    supervisor.startAll();
                    return liveWithMetadata().stream().allMatch(group -> hasLeaderIfPossible(group, null));
                },
                SETTLE_NANOS,
                "every group with a quorum to elect a leader after the faults were healed");
    }

    private List<GroupHistory> live() {
        return loads.all().stream()
                .map(load -> load.placement().live())
                .filter(Objects::nonNull)
                .toList();
    }

    private List<GroupHistory> liveWithMetadata() {
        return Stream.concat(live().stream(), Stream.ofNullable(hosts.fleets().metadata()))
                .toList();
    }

    /** A group can elect a leader if each running member finds a quorum of its own configuration running. */
    private static boolean hasLeaderIfPossible(GroupHistory group, @Nullable SimulatedMachine lost) {
        Predicate<MemberId> runs = id -> {
            MemberHistory member = group.history().member(id);
            return member != null && member.isUp() && member.machine() != lost;
        };
        boolean hasQuorum = Majorities.isQuorum(group.configuration(), runs)
                && group.history().members().stream()
                        .filter(member ->
                                runs.test(member.id()) && group.configuration().contains(member.id()))
                        .allMatch(member -> Majorities.isQuorum(
                                member.core().configuration().configuration(), runs));
        MemberHistory leader = group.leader();
        return !hasQuorum || (leader != null && leader.machine() != lost);
    }

    void operationsEnd() {
        FleetOperator callers = fleet;
        if (callers != null) {
            hosts.poll(
                    () -> {
                        supervisor.startAll();
                        return callers.isIdle();
                    },
                    SETTLE_NANOS,
                    () -> "every operation to end after the faults were healed (" + callers.describe() + ")");
        }
    }

    void groupsServe() {
        awaitSettled("after the faults were healed");
        List<CompletableFuture<?>> probes = probeMembersAndClients();
        awaitCompletion(probes);
        if (probes.stream().anyMatch(HostChecks::hasMetFailedSync)) {
            // A replica learns that the fsync of an evicted file has failed only at its next write.
            awaitSettled("after an earlier I/O error had stopped a replica");
            probes = probeMembersAndClients();
        }
        awaitSuccess(probes);
        loads.closeClients();
    }

    private static boolean hasMetFailedSync(CompletableFuture<?> probe) {
        Throwable cause = probe.handle((result, failure) -> failure).join();
        while (cause != null && !(cause instanceof SyncFailedException)) {
            cause = cause.getCause();
        }
        return cause != null;
    }

    private List<CompletableFuture<?>> probeMembersAndClients() {
        List<CompletableFuture<?>> probes = probeMembers();
        loads.all().forEach(load -> probes.add(load.probeClient()));
        return probes;
    }

    private List<CompletableFuture<?>> probeMembers() {
        List<CompletableFuture<?>> probes = new ArrayList<>();
        loads.all().forEach(load -> probes.addAll(load.probeMembers()));
        return probes;
    }

    private void awaitSuccess(List<CompletableFuture<?>> probes) {
        awaitCompletion(probes);
        probes.forEach(Run::checkSucceeded);
    }

    private void awaitCompletion(List<CompletableFuture<?>> probes) {
        hosts.poll(
                () -> probes.stream().allMatch(CompletableFuture::isDone),
                SETTLE_NANOS,
                "every member and client to write and read after the faults were healed");
    }

    void idleGroupsQuiesceAndKeepTime() {
        awaitQuiescence();
        List<Commit> before = live().stream().map(Commit::lastOf).toList();
        awaitSuccess(probeMembers());
        for (Commit earlier : before) {
            Commit later = Commit.lastOf(earlier.group());
            long passedMs = (later.nanos() - earlier.nanos()) / MILLI;
            long countedMs = later.entry().timeMs() - earlier.entry().timeMs();
            if (countedMs < passedMs * 9 / 10 - 500) {
                throw new Violation(
                        "ReplicatedTimeKeepsPace",
                        earlier.group() + " was idle for " + passedMs + " ms, but counted " + countedMs + " ms");
            }
        }
    }

    /** A committed entry, and the virtual time of its commit. */
    private record Commit(GroupHistory group, LogEntry entry, long nanos) {
        static Commit lastOf(GroupHistory group) {
            List<LogEntry> committed = group.history().committed();
            return new Commit(group, committed.get(committed.size() - 1), group.lastCommitNanos());
        }
    }

    private void awaitQuiescence() {
        long endNanos = hosts.world().nowNanos() + SETTLE_NANOS;
        List<GroupHistory> awake = liveWithMetadata();
        while (!awake.isEmpty()) {
            if (hosts.world().nowNanos() > endNanos) {
                throw new Violation(
                        "IdleGroupsFallSilent", awake + " kept running for " + SETTLE_NANOS / SECOND + " idle seconds");
            }
            hosts.pass(SECOND / 2);
            awake = liveWithMetadata().stream()
                    .filter(group ->
                            group.silentNanos() < (isCorrupted(group) ? SCRUBBED_SILENCE_NANOS : SILENCE_NANOS))
                    .toList();
        }
    }

    private static boolean isCorrupted(GroupHistory group) {
        return group.history().members().stream()
                .anyMatch(member -> member.isUp() && group.history().isSuspect(member.machine()));
    }

    /** Takes a leader's host from quiescent groups, which receive no request that would wake them. */
    void quiescentGroupsElectLeaders(SeededRandom random) {
        awaitQuiescence();
        MemberHistory leader = random.oneOf(liveWithMetadata()).leader();
        if (leader == null) {
            throw new Violation("Liveness", "a group has fallen silent without a leader");
        }
        SimulatedMachine lost = leader.machine();
        long withinNanos = ELECTION_TIMEOUTS * hosts.electionTimeoutNanos();
        long pauseEndNanos = hosts.world().nowNanos() + withinNanos;
        int loss = random.nextInt(3);
        switch (loss) {
            case 0 -> lost.kill();
            case 1 -> lost.pauseFor(withinNanos);
            default ->
                hosts.all()
                        .forEach(other -> hosts.world()
                                .network()
                                .cutBoth(lost.host(), other.machine().host()));
        }
        hosts.poll(
                () -> liveWithMetadata().stream().allMatch(group -> hasLeaderIfPossible(group, lost)),
                withinNanos,
                "every quiescent group with a quorum to elect a leader unprompted after the loss of " + lost);
        hosts.world().network().healAll();
        if (loss == 1) { // a paused host looks settled, although the fleet may yet replace its replicas
            hosts.pass(Math.max(0, pauseEndNanos - hosts.world().nowNanos()));
        }
        awaitSettled("after " + lost + " returned");
    }

    /** Cuts the power of all hosts just after they have acknowledged writes, and then checks all data. */
    void dataSurvivesReplay() {
        awaitSuccess(probeMembers());
        hosts.all().forEach(SimulatedHost::crash);
        awaitSettled("after all hosts crashed");
        hosts.scan();
        live().forEach(group -> Run.checkStoredLogs(group.history()));
        loads.checkStates();
        hosts.pass(SECOND);
        loads.verify();
        hosts.throwViolation();
    }

    /** Waits until every replica is where it belongs and has applied the whole log, and no call is pending. */
    void awaitSettled(String when) {
        hosts.poll(
                () -> {
                    supervisor.startAll();
                    boolean isPlaced = operators.stream().allMatch(ReplicaOperator::isDone);
                    if (fleet != null && !isPlaced && hosts.all().stream().allMatch(SimulatedHost::isResumed)) {
                        fleet.repair();
                    }
                    return isPlaced
                            && (fleet == null || fleet.isIdle())
                            && loads.all().stream().allMatch(HostChecks::isCaughtUp)
                            && isFleetWhole();
                },
                SETTLE_NANOS,
                () -> "all replicas to be in place with the same log " + when + " (" + describeUnsettled() + ")");
    }

    /** Returns whether each host that has entered the fleet is in contact with its controller. */
    private boolean isFleetWhole() {
        return hosts.all().stream()
                .flatMap(host -> host.runtime().fleet().stream())
                .allMatch(view -> view.problem().isEmpty());
    }

    private String describeUnsettled() {
        List<String> reasons = new ArrayList<>();
        if (fleet != null) {
            reasons.add(fleet.describe());
        }
        operators.stream().filter(operator -> !operator.isDone()).forEach(operator -> reasons.add(operator.describe()));
        for (GroupLoad load : loads.all()) {
            if (!isCaughtUp(load)) {
                reasons.add(load.placement().name() + " has " + describeProblem(load));
            }
        }
        return String.join("; ", reasons);
    }

    private static String describeProblem(GroupLoad load) {
        GroupHistory group = load.placement().live();
        if (group == null || group.leader() == null) {
            return "no leader";
        }
        return load.open() > 0 ? load.open() + " pending calls" : "a replica that is behind";
    }

    private static boolean isCaughtUp(GroupLoad load) {
        Placement placement = load.placement();
        GroupHistory group = placement.live();
        return group != null
                && group.leader() != null
                && load.open() == 0
                && placement.wanted().stream().allMatch(host -> isCaughtUp(group, host.member(placement.name())));
    }

    private static boolean isCaughtUp(GroupHistory group, @Nullable LocalMember member) {
        MemberHistory known =
                member == null ? null : group.history().member(member.self().id());
        if (member == null || known == null) {
            return false;
        }
        long last = group.history().committedIndex();
        Status status = member.status();
        return known.durable().size() == last
                && status.lastIndex() == last
                && status.machines().filter(all -> all.appliedIndex() == last).isPresent();
    }
}
