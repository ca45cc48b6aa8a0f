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
import dev.pando.internal.loop.Async;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A host's access to the metadata group, through its own replica. Runs on the fleet's loop. */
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

    private final Member member;
    private final Machine<Command, MetadataMachine.Result> machine;
    private final Async async;
    private final long unitNanos;
    private final long startNanos;
    private final Supplier<String> whyIsolated;

    /** Read by any thread. */
    private volatile Metadata state = Metadata.EMPTY;

    private boolean hasBeenCurrent;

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
                .segmentBytes(256 << 10)
                .compaction(CompactionPolicy.bySize(4 << 20));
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
                .map(Peer::address);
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
        return async.within(
                        elections * unitNanos,
                        machine.queries(MetadataMachine.STATE).readAsync("", consistency),
                        () -> new NoLeaderException(NO_QUORUM))
                .handle((read, failure) -> {
                    if (failure != null) {
                        throw new NoLeaderException(
                                failure instanceof NoLeaderException
                                        ? whyIsolated.get()
                                        : "The fleet's metadata cannot be read: " + Failures.messageOf(failure));
                    }
                    hasBeenCurrent |= consistency == Consistency.LINEARIZABLE;
                    if (read.index() > state.index()) {
                        state = read;
                    }
                    return state;
                });
    }

    /** Tries to make {@link #state} current without waiting for an election, and returns whether it did. */
    public CompletableFuture<Boolean> confirm() {
        boolean isStarting = async.loop().nanoTime() - startNanos < TIMEOUT_ELECTIONS * unitNanos && !hasBeenCurrent;
        return controller().isEmpty() && !isStarting
                ? completedFuture(false)
                : Async.succeeds(read(Consistency.LINEARIZABLE, 1))
                        .thenApply(isRead -> isRead && !state.lineage().isDissolved());
    }

    /** Returns {@link MetadataMachine.Result#wasFound}, or fails with the exception that rejected the command. */
    public CompletableFuture<Boolean> submit(Command command) {
        return async.within(
                        TIMEOUT_ELECTIONS * unitNanos,
                        machine.submitAsync(command),
                        () -> new OutcomeUnknownException("The change may or may not take effect. " + NO_QUORUM))
                .thenApply(result -> {
                    if (!result.exception().isEmpty()) {
                        throw QueryFailures.recreate("The fleet", result.exception(), result.message(), 0);
                    }
                    return result.wasFound();
                });
    }

    /**
     * Submits a command that moves a name. A log records that an entry is committed only with a later entry, so a survivor
     * that restarts without a quorum would not apply the command, and a rebuild would undo it. An upgrade serves as that
     * later entry, and has no effect.
     */
    public CompletableFuture<Boolean> decide(Command.OfLedger decision) {
        return submit(decision)
                .thenCompose(done -> Async.succeeds(submit(new Command.Upgrade())))
                .thenApply(isFollowed -> true);
    }

    /** Describes the fleet as this replica knows it. Called by any thread. */
    public Fleet describe() {
        Metadata known = state;
        Status status = member.status();
        Map<String, String> conditions = new HashMap<>();
        status.members().forEach(each -> conditions.put(each.address(), conditionOf(each)));
        List<String> voters =
                member.roster().voters().stream().map(Peer::address).toList();
        Optional<String> controller = controller();
        return new Fleet(
                Optional.of(status.cluster()),
                controller,
                controller.isEmpty() ? whyIsolated.get() : known.whyIncomplete(),
                known.hosts().values().stream()
                        .map(host -> new Fleet.HostState(
                                host.address(),
                                host.zone(),
                                host.isDrained(),
                                voters.contains(host.address()),
                                !host.isEnrolled()
                                        ? "enrolling"
                                        : member.isLeader()
                                                ? conditions.getOrDefault(host.address(), "unreachable")
                                                : "unknown"))
                        .toList(),
                known.operations().values().stream()
                        .map(OperationRecord::summary)
                        .sorted(Comparator.comparingLong(Fleet.Operation::id))
                        .toList());
    }

    /** Returns a host's {@link Fleet.HostState#condition}, given the leader's view of its replica. */
    public static String conditionOf(Status.MemberStatus replica) {
        return switch (replica.state()) {
            case "unreachable" -> "unreachable";
            case "disk-full" -> "full";
            case "stalled", "repairing", "halted", "stuck" -> "unhealthy";
            default -> "ok";
        };
    }
}
