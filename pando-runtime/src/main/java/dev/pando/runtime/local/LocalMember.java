package dev.pando.runtime.local;

import dev.pando.ClientSession;
import dev.pando.Compaction;
import dev.pando.InterruptedOperationException;
import dev.pando.Leadership;
import dev.pando.Log;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.Peer;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.StoreMetrics;
import dev.pando.Sync;
import dev.pando.Term;
import dev.pando.Usage;
import dev.pando.access.AccessControl;
import dev.pando.access.AccessControlled;
import dev.pando.access.ControlledServers;
import dev.pando.access.Permission;
import dev.pando.admin.AdminOperation;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.internal.Dismissible;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.CompactionIndex;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.Futures;
import dev.pando.internal.call.PendingCalls;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.service.AppliedBarrier;
import dev.pando.internal.service.SqlPort;
import dev.pando.runtime.archive.ArchiveProgress;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.node.NodeComponents;
import dev.pando.runtime.node.RaftNode;
import dev.pando.runtime.read.SoleVoterReads;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.status.StatusPackets;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Member} in this process: the application's handle for a {@link RaftNode}. It delegates to
 * {@link LocalLog}, {@link LocalSync}, {@link LocalSessions}, {@link AdminCall} and {@link MemberCloser}. Called by any
 * thread.
 */
public final class LocalMember implements Member, AccessControlled, AppliedBarrier, SqlPort, Dismissible {
    /** Long enough for one failed leadership transfer and a second, successful one. */
    private static final int TRANSFER_ELECTION_TIMEOUTS = 6;

    private final NodeContext node;
    private final RaftOptions options;
    private final NodeComponents components;
    private final LocalLog log;
    private final LocalSync sync;
    private final Peer self;
    private final @Nullable String group;
    private final AccessControl access;
    private final long timeoutMs;
    private final CompletableFuture<Void> closed;
    private final MemberLoops loops;
    private final EventLoop callbacks;
    private final LocalSessions sessions;
    private final MemberCloser closer;
    private final HaltCalls halts;
    private final PendingCalls waiters;
    private final LeaderTasks tasks;
    private final LeaderAttributeReads attributeReads;
    private final @Nullable ThreadFactory taskThreads;

    /** @param closed completes when the member has released its resources */
    public LocalMember(RaftNode node, NodeResources resources, RaftOptions options, CompletableFuture<Void> closed) {
        this.node = node;
        this.options = options;
        this.components = node.components();
        this.loops = resources.loops();
        this.callbacks = resources.loops().callbacks;
        this.sync = new LocalSync(node, components.requests, components.acceptedCalls, callbacks, loops.guard);
        this.log = new LocalLog(node, components, resources.store(), loops, sync);
        this.self = new Peer(node.self(), node.advertised(), node.config().isWitness());
        this.group = resources.environment().groupName();
        this.access = resources.access();
        this.timeoutMs = node.config().joinTimeoutMs();
        this.closed = ReadOnlyFuture.of(closed, loops.snapshotsGuard);
        this.waiters = PendingCalls.until(this.closed);
        this.tasks = new LeaderTasks(
                node, components.monitor, components.lifecycle, components.statusPublisher, loops.guard);
        this.attributeReads = new LeaderAttributeReads(node, components.requests);
        this.taskThreads = resources.environment().taskThreads();
        this.closer = new MemberCloser(
                node,
                components.lifecycle,
                components.machines,
                components.closingSnapshot,
                components.archive,
                resources,
                this.closed,
                waiters,
                tasks);
        this.halts = new HaltCalls(node, components.skips, loops, closer);
        this.sessions = new LocalSessions(node, resources, log, sync, closer);
        if (components.machines != null) {
            components.machines.reader().cleanups().submitThrough(log::submitCleanup);
        }
        ControlledServers.add(this, this.closed);
    }

    /** Fails pending and future appends and barriers. Called on the node's event loop when the node has stopped. */
    public void nodeStopped(RaftException reason) {
        closer.nodeStopped();
        log.close(reason);
        sync.close(reason);
    }

    @Override
    public Peer self() {
        return self;
    }

    @Override
    public Map<String, StoreMetrics> storeMetrics() {
        return components.machines == null
                ? Map.of()
                : components.machines.inspector().storeMetrics();
    }

    @Override
    public Map<String, Usage> usage() {
        return components.machines == null
                ? Map.of()
                : components.machines.inspector().usage();
    }

    @Override
    public Optional<String> group() {
        return Optional.ofNullable(group);
    }

    @Override
    public AccessControl accessControl() {
        return access;
    }

    @Override
    public void serveSql(SqlPort.Server server) {
        components.sql.attach(server);
    }

    @Override
    public boolean isInsecure() {
        return node.config().options().isInsecure();
    }

    @Override
    public String accessGroup() {
        return group == null ? Permission.NO_GROUP : group;
    }

    @Override
    public Term term() {
        return components.statusPublisher.term();
    }

    @Override
    public Roster roster() {
        return components.statusPublisher.roster();
    }

    @Override
    public Optional<RaftOptions> options() {
        return Optional.of(options);
    }

    @Override
    public Log log() {
        return log;
    }

    @Override
    public Sync sync() {
        return sync;
    }

    @Override
    public <C, R> Machine<C, R> machine(MachineType<C, R> type) {
        Objects.requireNonNull(type, "type");
        WitnessCalls.requireFullMember(node, "run state machines");
        StateMachineRunner runner = components.machines;
        String problem = components.registry.whyUnusable(type);
        if (runner == null || problem != null) {
            throw new IllegalArgumentException("Member " + self + " " + problem);
        }
        return new LocalMachine<>(type, log, sync, runner, node.config().appendTimeoutMs());
    }

    @Override
    public CompletableFuture<Boolean> awaitApplied(boolean leaseSuffices) {
        StateMachineRunner runner = Objects.requireNonNull(components.machines);
        long knownIndex = components.soleVoterReads.index();
        if (knownIndex != SoleVoterReads.NONE && runner.isHealthyAt(knownIndex)) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> applied = sync.internalBarrier(leaseSuffices).thenCompose(runner::awaitHealthy);
        sync.finishBeforeStop(applied);
        return applied;
    }

    @Override
    public void skip(long index) {
        loops.guard.check();
        halts.await(skipAsync(index));
    }

    @Override
    public CompletableFuture<Void> skipAsync(long index) {
        return halts.skip(index, false);
    }

    @Override
    public void forceSkip(long index) {
        loops.guard.check();
        halts.await(forceSkipAsync(index));
    }

    @Override
    public CompletableFuture<Void> forceSkipAsync(long index) {
        return halts.skip(index, true);
    }

    @Override
    public void postponeDeadline(long index, Duration delay) {
        loops.guard.check();
        halts.await(postponeDeadlineAsync(index, delay));
    }

    @Override
    public CompletableFuture<Void> postponeDeadlineAsync(long index, Duration delay) {
        return halts.postpone(index, delay);
    }

    @Override
    public void replaceState(MemberId member) {
        loops.guard.check();
        AdminCall.await(replaceStateAsync(member), timeoutMs);
    }

    @Override
    public CompletableFuture<Void> replaceStateAsync(MemberId member) {
        return runAdmin(AdminOperation.stateReplacement(Objects.requireNonNull(member, "member")), timeoutMs);
    }

    @Override
    public void dismissAlarm() {
        loops.guard.check();
        AdminCall.await(dismissAlarmAsync(), timeoutMs);
    }

    @Override
    public CompletableFuture<Void> dismissAlarmAsync() {
        return runAdmin(AdminOperation.alarmDismissal(), timeoutMs);
    }

    @Override
    public void giveUpOldCluster() {
        loops.guard.check();
        AdminCall.await(giveUpOldClusterAsync(), timeoutMs);
    }

    @Override
    public CompletableFuture<Void> giveUpOldClusterAsync() {
        return runAdmin(AdminOperation.givingUpOldCluster(), timeoutMs);
    }

    @Override
    public void retire(String machine) {
        loops.guard.check();
        AdminCall.await(retireAsync(machine), timeoutMs);
    }

    @Override
    public CompletableFuture<Void> retireAsync(String machine) {
        return runAdmin(AdminOperation.retirement(machine), timeoutMs);
    }

    @Override
    public CompletableFuture<Compaction> compactAsync() {
        return compact(CompactionIndex.NONE);
    }

    @Override
    public CompletableFuture<Compaction> compactAsync(long upTo) {
        return compact(CompactionIndex.of(upTo));
    }

    private CompletableFuture<Compaction> compact(long upTo) {
        CompletableFuture<Compaction> result = loops.snapshotsGuard.newFuture();
        closer.failOnStop(
                result,
                cause -> Failures.closed("The member is closed, and its log may not have been compacted.", cause));
        node.loop().execute(() -> components.compactions.begin(upTo, result));
        return result;
    }

    /** Returns the status without its metrics and events, which take much longer than the rest. */
    public Status briefStatus() {
        return components.statusPublisher.briefStatus();
    }

    @Override
    public Status status() {
        return components.statusPublisher.status();
    }

    @Override
    public int committedProtocolLevel() {
        return components.level.committed();
    }

    @Override
    public Readiness readiness() {
        return components.statusPublisher.readiness();
    }

    /** Returns whether this member has restarted, and a rollout must wait for a confirmation of its replay. */
    public boolean holdsUpRollout() {
        return components.statusPublisher.holdsUpRollout();
    }

    @Override
    public void awaitReady(Duration timeout) {
        loops.guard.check();
        ReadinessWait.await(this, closer, Timeouts.toNanos(timeout));
    }

    /** Returns how much longer to wait for this member after a timeout, because its state machines' work advances. */
    public long extensionNanos(long timeoutNanos) {
        return components.machines == null ? 0 : components.machines.stuck().extensionNanos(timeoutNanos);
    }

    @Override
    public void setAttribute(String name, String value) {
        components.statusPublisher.setAttribute(name, value);
    }

    @Override
    public Map<String, String> leaderAttributes() {
        loops.guard.check();
        long limitMs = node.config().appendTimeoutMs();
        CompletableFuture<Map<String, String>> read = readLeaderAttributes();
        try {
            return Futures.await(
                    read,
                    limitMs,
                    () -> new NoLeaderException("No leader responded within " + limitMs + " ms. "
                            + briefStatus().obstacle()),
                    e -> new InterruptedOperationException(
                            "The thread was interrupted while waiting for the leader's attributes.", e));
        } finally {
            read.cancel(false);
        }
    }

    /** Like {@link #leaderAttributes}, without waiting and without a timeout. Completes on the node's event loop. */
    public CompletableFuture<Map<String, String>> readLeaderAttributes() {
        CompletableFuture<Map<String, String>> read = new CompletableFuture<>();
        closer.failOnStop(read, cause -> Failures.closed("The member is closed.", cause));
        node.executeUnlessStopped(() -> attributeReads.add(read));
        return read;
    }

    /** Publishes a change of health that arose outside the node, and wakes a quiescent replica to report it. */
    public void refreshHealth() {
        node.executeUnlessStopped(components.statusPublisher::refresh);
    }

    /** Returns whether this is a host's replica that has stopped ticking because its group is idle. */
    public boolean isQuiescent() {
        return components.statusPublisher.isQuiescent();
    }

    @Override
    public CompletableFuture<Status> clusterStatus() {
        CompletableFuture<Status> future = loops.guard.newFuture();
        node.loop().execute(() -> {
            Packet.Status request = new Packet.Status(node.nextRequestId(), false);
            components.requests.handle(request, response -> {
                Status result = response instanceof Packet.StatusReply reply ? StatusPackets.status(reply) : status();
                callbacks.execute(() -> future.complete(result));
            });
        });
        waiters.add(future, () -> future.complete(status()));
        return future;
    }

    @Override
    public CompletableFuture<ClientSession> openClientSession(Duration timeToLive) {
        long ttlMs = Timeouts.toMillis(Objects.requireNonNull(timeToLive, "timeToLive"));
        WitnessCalls.requireFullMember(node, "serve client sessions");
        return sessions.open(this, ttlMs);
    }

    @Override
    public ClientSession clientSession(String id) {
        Objects.requireNonNull(id, "id");
        WitnessCalls.requireFullMember(node, "serve client sessions");
        return LocalClientSession.parse(this, sessions, id);
    }

    @Override
    public Subscription onTerm(Consumer<Term> consumer) {
        Objects.requireNonNull(consumer, "consumer");
        return components.statusPublisher.onTerm(consumer);
    }

    @Override
    public Subscription onLeadership(Consumer<Optional<Leadership>> consumer) {
        Objects.requireNonNull(consumer, "consumer");
        return components.statusPublisher.onLeadership(consumer);
    }

    @Override
    public Subscription whileLeader(String name, LeaderTask task) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(task, "task");
        if (taskThreads == null) {
            throw new UnsupportedOperationException(
                    "whileLeader() needs a thread, and the simulator has none. Use TestCluster, or onLeadership().");
        }
        return tasks.add(name, task, taskThreads);
    }

    @Override
    public Subscription onEvent(Consumer<MemberEvent> consumer) {
        Objects.requireNonNull(consumer, "consumer");
        return components.monitor.events().watch(consumer);
    }

    @Override
    public Subscription onRoster(Consumer<Roster> consumer) {
        Objects.requireNonNull(consumer, "consumer");
        return components.statusPublisher.onRoster(consumer);
    }

    @Override
    public void leave() {
        closer.leave();
    }

    @Override
    public CompletableFuture<Void> leaveAsync() {
        return closer.leaveAsync();
    }

    @Override
    public CompletableFuture<Void> leaveForOperator() {
        return closer.leaveForOperator();
    }

    @Override
    public void remove(MemberId member) {
        loops.guard.check();
        AdminCall.await(removeAsync(member), timeoutMs);
    }

    @Override
    public CompletableFuture<Void> removeAsync(MemberId member) {
        if (Objects.requireNonNull(member, "member").equals(self.id())) {
            return CompletableFuture.failedFuture(new NotDoneException("Member " + self
                    + " can't remove itself with remove(). Call leave() instead, which transfers leadership,"
                    + " finishes the member's appends and closes it."));
        }
        return runAdmin(AdminOperation.removal(member), timeoutMs);
    }

    @Override
    public void reconfigure(Reconfiguration wanted) {
        loops.guard.check();
        AdminCall.await(reconfigureAsync(wanted), timeoutMs);
    }

    @Override
    public CompletableFuture<Void> reconfigureAsync(Reconfiguration wanted) {
        return runAdmin(AdminOperation.reconfiguration(Objects.requireNonNull(wanted, "wanted")), timeoutMs);
    }

    @Override
    public void transferLeadership() {
        loops.guard.check();
        AdminCall.await(transferLeadershipAsync(), transferTimeoutMs());
    }

    @Override
    public void transferLeadership(MemberId target) {
        loops.guard.check();
        AdminCall.await(transferLeadershipAsync(target), transferTimeoutMs());
    }

    @Override
    public CompletableFuture<Void> transferLeadershipAsync() {
        return runAdmin(AdminOperation.transfer(null), transferTimeoutMs());
    }

    @Override
    public CompletableFuture<Void> transferLeadershipAsync(MemberId target) {
        return runAdmin(AdminOperation.transfer(Objects.requireNonNull(target, "target")), transferTimeoutMs());
    }

    private long transferTimeoutMs() {
        return (long) TRANSFER_ELECTION_TIMEOUTS * node.config().electionTimeoutMs();
    }

    private CompletableFuture<Void> runAdmin(AdminOperation operation, long limitMs) {
        AdminCall call = new AdminCall(node, components.requests, callbacks, operation, limitMs, loops.guard);
        CompletableFuture<Void> response = call.begin();
        waiters.add(response, () -> call.memberStopped(closer.stopCause()));
        return response;
    }

    @Override
    public void close() {
        closer.close();
    }

    /** Stops the member without leaving the cluster or transferring leadership. */
    public void closeImmediately() {
        stopAsync(null);
        closer.awaitStop();
    }

    /**
     * Like {@link #closeImmediately}, without waiting.
     *
     * @param cause the failure that {@link #closed} reports; null for none
     */
    public CompletableFuture<Void> stopAsync(@Nullable Throwable cause) {
        node.loop().execute(() -> node.stop(cause));
        return closed;
    }

    /** Completes when the member has stopped for any reason. Fails, naming the call, if application code prevents that. */
    public CompletableFuture<Void> stopped() {
        return closer.stopped();
    }

    /** Names the calls into application code that are running; empty if there are none. */
    public String describeCalls() {
        return loops.describeCalls();
    }

    /** Like {@link #close}, without waiting. */
    public void closeAsync(boolean isEphemeral) {
        closer.closeAsync(isEphemeral);
    }

    /** Stops the member if no other server may belong to its cluster. The future tells whether it did. */
    public CompletableFuture<Boolean> stopIfAlone() {
        CompletableFuture<Boolean> isAlone = new CompletableFuture<>();
        node.loop().execute(() -> {
            boolean stops = !node.isStopped() && node.core().acquaintances().size() == 1;
            isAlone.complete(stops);
            if (stops) {
                node.stop(null);
            }
        });
        waiters.add(isAlone, () -> isAlone.complete(false));
        return isAlone;
    }

    /** Whether the member has left its cluster by itself. */
    public boolean hasLeft() {
        return components.lifecycle.hasLeft();
    }

    /** Whether the member has no entry and no snapshot. Call it only after the member has stopped. */
    public boolean hasEmptyLog() {
        return node.core().lastIndex() == 0;
    }

    /** Returns null unless the member has an archive. */
    public @Nullable ArchiveProgress archive() {
        return components.archive;
    }

    public ClusterId cluster() {
        return node.cluster();
    }

    /**
     * Gives up a join that has failed, before the member is closed.
     *
     * @return completes, when the member can stop without remaining a voter, with whether it had to leave the cluster
     */
    public CompletableFuture<Boolean> abandonJoin() {
        CompletableFuture<Boolean> hasLeft = new CompletableFuture<>();
        Runnable finish = () -> hasLeft.complete(components.lifecycle.hasLeft());
        node.loop().execute(() -> components.lifecycle.abandonJoin().thenRun(finish));
        waiters.add(hasLeft, finish);
        return hasLeft;
    }

    /** Describes the errors from the addresses that this member tried to join through. */
    public String lastJoinErrors() {
        return components.lifecycle.lastJoinErrors();
    }

    @Override
    public CompletableFuture<Void> closed() {
        return closed;
    }

    @Override
    public String toString() {
        Term term = term();
        String role = closed.isDone()
                ? "closed"
                : isLeader()
                        ? "leader"
                        : "leader=" + term.leader().map(Peer::toString).orElse("unknown");
        return "Member[" + self + ", term=" + term.number() + ", " + role + "]";
    }
}
