package dev.pando.host.fleet.metadata;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.CompactionPolicy;
import dev.pando.Consistency;
import dev.pando.Fleet;
import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.NoLeaderException;
import dev.pando.OutcomeUnknownException;
import dev.pando.Peer;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.Status;
import dev.pando.internal.Failures;
import dev.pando.internal.command.QueryFailures;
import dev.pando.internal.format.MemberState;
import dev.pando.internal.loop.Async;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A host's access to the metadata group, the hidden Raft group that holds the fleet's {@link Metadata}. Every host has
 * a replica of that group. This class submits commands and reads through the replica, with timeouts, and caches the
 * newest state that it has read.
 *
 * <p>The host's fleet agent and the controller call it on the fleet's event loop, unless a method states otherwise.
 */
public final class MetadataGroup {
    /** The limit for commands, and for the fleet's requests and responses. */
    public static final int MAX_BYTES = 16 << 20;

    public static final String NO_QUORUM =
            "The fleet's metadata group has no quorum. Start a majority of its voters, or free disk space on"
                    + " them. If those are permanently lost, " + Remedy.REBUILD_FLEET.text() + ".";

    public static final String HAS_QUORUM =
            "The fleet's metadata group has a quorum, so it needs no rebuild. Nothing has changed.";

    /** Long enough for a failover with one split vote. */
    private static final int TIMEOUT_ELECTIONS = 4;

    /** Keeps a short election timeout from failing calls on a busy host. */
    private static final long MIN_TIMEOUT_NANOS = 1_000_000_000;

    private static final int SEGMENT_BYTES = 256 << 10;
    private static final int COMPACTION_BYTES = 4 << 20;

    private final Member member;
    private final Machine<Command, MetadataMachine.Result> machine;
    private final Async async;

    /** The unit of this class's timeouts: the election timeout, but at least {@link #MIN_TIMEOUT_NANOS}. */
    private final long unitNanos;

    private final long startNanos;
    private final Supplier<String> whyIsolated;

    /** Read by any thread. */
    private volatile Metadata state = Metadata.EMPTY;

    private boolean hasReadLinearizably;

    /** @param whyIsolated explains why this replica is not in contact with a quorum */
    public MetadataGroup(Member member, Async async, long electionNanos, Supplier<String> whyIsolated) {
        this.whyIsolated = whyIsolated;
        this.member = member;
        this.machine = member.machine(MetadataMachine.TYPE);
        this.async = async;
        this.unitNanos = Math.max(MIN_TIMEOUT_NANOS, electionNanos);
        this.startNanos = async.loop().nanoTime();
    }

    /** Returns the options of a replica. */
    public static RaftOptions options(Runnable onChange) {
        return Raft.options()
                .machine(MetadataMachine.TYPE, () -> new MetadataMachine(onChange))
                .maxEntryBytes(MAX_BYTES)
                .segmentBytes(SEGMENT_BYTES)
                .compaction(CompactionPolicy.bySize(COMPACTION_BYTES));
    }

    public Member member() {
        return member;
    }

    /** Returns the newest state that any read has returned. */
    public Metadata state() {
        return state;
    }

    /** Returns the controller's address, if this replica is in contact with a quorum. Called by any thread. */
    public Optional<String> controller() {
        return member.term()
                .leader()
                .filter(leader -> member.readiness().state() != Readiness.State.NO_QUORUM)
                .map(this::presentAddressOf);
    }

    /** A leader that has moved is elected before its new address is committed, and its term keeps the former one. */
    private String presentAddressOf(Peer leader) {
        return member.roster().voters().stream()
                .filter(voter -> voter.id().equals(leader.id()))
                .findFirst()
                .orElse(leader)
                .address();
    }

    /** Brings {@link #state} up to what this replica has applied. */
    public CompletableFuture<Metadata> refresh() {
        return read(Consistency.LOCAL, TIMEOUT_ELECTIONS);
    }

    /** Reads linearizably, or fails with {@link NoLeaderException}. */
    public CompletableFuture<Metadata> read() {
        return read(Consistency.LINEARIZABLE, TIMEOUT_ELECTIONS);
    }

    private CompletableFuture<Metadata> read(Consistency consistency, int elections) {
        CompletableFuture<Metadata> query =
                machine.queries(MetadataMachine.STATE).readAsync("", consistency);
        return async.within(elections * unitNanos, query, () -> new NoLeaderException(NO_QUORUM))
                .handle((result, failure) -> {
                    if (failure != null) {
                        throw readFailure(failure);
                    }
                    remember(result, consistency);
                    return state;
                });
    }

    private NoLeaderException readFailure(Throwable cause) {
        if (cause instanceof NoLeaderException) {
            return new NoLeaderException(whyIsolated.get());
        }
        return new NoLeaderException("The fleet's metadata cannot be read: " + Failures.messageOf(cause));
    }

    private void remember(Metadata result, Consistency consistency) {
        if (consistency == Consistency.LINEARIZABLE) {
            hasReadLinearizably = true;
        }
        if (result.index() > state.index()) {
            state = result;
        }
    }

    /**
     * Tries a short linearizable read, and returns whether {@link #state} is now current. Without a known leader it
     * returns false at once, unless the replica has just started and may be about to find one.
     *
     * <p>It also returns false if a merge has dissolved this fleet, because the other fleet takes over its records.
     */
    public CompletableFuture<Boolean> confirm() {
        long uptimeNanos = async.loop().nanoTime() - startNanos;
        boolean isStarting = uptimeNanos < TIMEOUT_ELECTIONS * unitNanos && !hasReadLinearizably;
        if (controller().isEmpty() && !isStarting) {
            return completedFuture(false);
        }
        CompletableFuture<Metadata> shortRead = read(Consistency.LINEARIZABLE, /* elections= */ 1);
        return Async.succeeds(shortRead)
                .thenApply(isRead -> isRead && !state.lineage().isDissolved());
    }

    /** Returns {@link MetadataMachine.Result#wasFound}, or fails with the exception that rejected the command. */
    public CompletableFuture<Boolean> submit(Command command) {
        CompletableFuture<MetadataMachine.Result> applied = machine.submitAsync(command);
        Supplier<RuntimeException> onTimeout =
                () -> new OutcomeUnknownException("The change may or may not take effect. " + NO_QUORUM);
        return async.within(TIMEOUT_ELECTIONS * unitNanos, applied, onTimeout).thenApply(MetadataGroup::unwrap);
    }

    private static boolean unwrap(MetadataMachine.Result result) {
        if (!result.exception().isEmpty()) {
            throw QueryFailures.recreate("The fleet", result.exception(), result.message(), /* index= */ 0);
        }
        return result.wasFound();
    }

    /**
     * Submits a command that changes which cluster owns a group name, and then a command without effect. Returns true
     * if the first command succeeds, even if the second fails.
     *
     * <p>A log stores the fact that an entry is committed only together with a later entry. Without the second command,
     * a host that restarts without a quorum would not apply the decision, and a fleet that is rebuilt from that host
     * would lose it.
     *
     * <p>The second command is {@link Command.Upgrade}, which creates the fleet's {@link Ledger} of past deletions and
     * recoveries. It changes nothing here, because only a fleet that has a ledger makes such decisions.
     */
    public CompletableFuture<Boolean> decide(Command.OfLedger decision) {
        return submit(decision)
                .thenCompose(done -> Async.succeeds(submit(new Command.Upgrade())))
                .thenApply(ignored -> true);
    }

    /** Describes the fleet as this replica knows it. Called by any thread. */
    public Fleet describe() {
        Metadata metadata = state;
        Status status = member.status();
        Map<String, String> conditions = new HashMap<>();
        status.members().forEach(replica -> conditions.put(replica.address(), conditionOf(replica)));
        List<String> voters =
                member.roster().voters().stream().map(Peer::address).toList();
        Optional<String> controller = controller();
        String problem = controller.isEmpty() ? whyIsolated.get() : metadata.whyIncomplete();

        List<Fleet.HostState> hosts = new ArrayList<>();
        for (HostRecord host : metadata.hosts().values()) {
            boolean isVoter = voters.contains(host.address());
            String condition = conditionOfHost(host, conditions);
            hosts.add(new Fleet.HostState(host.address(), host.zone(), host.isDrained(), isVoter, condition));
        }
        List<Fleet.Operation> operations = metadata.operations().values().stream()
                .map(OperationRecord::summary)
                .sorted(Comparator.comparingLong(Fleet.Operation::id))
                .toList();
        return new Fleet(Optional.of(status.cluster()), controller, problem, hosts, operations);
    }

    private String conditionOfHost(HostRecord host, Map<String, String> conditionsByAddress) {
        if (!host.isEnrolled()) {
            return HostConditions.ENROLLING;
        }
        if (!member.isLeader()) {
            return HostConditions.UNKNOWN; // only the leader is in contact with every replica
        }
        return conditionsByAddress.getOrDefault(host.address(), HostConditions.UNREACHABLE);
    }

    /** Returns a host's {@link Fleet.HostState#condition}, given the leader's view of its replica. */
    public static String conditionOf(Status.MemberStatus replica) {
        return switch (MemberState.of(replica.state())) {
            case UNREACHABLE -> HostConditions.UNREACHABLE;
            case DISK_FULL -> HostConditions.FULL;
            case STALLED, REPAIRING, HALTED, STUCK -> HostConditions.UNHEALTHY;
            default -> HostConditions.OK;
        };
    }
}
