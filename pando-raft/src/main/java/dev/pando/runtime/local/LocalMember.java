package dev.pando.runtime.local;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.ClientSession;
import dev.pando.Compaction;
import dev.pando.EntryTooLargeException;
import dev.pando.InterruptedOperationException;
import dev.pando.Log;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.Peer;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.Sync;
import dev.pando.Term;
import dev.pando.Usage;
import dev.pando.admin.AdminOperation;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.internal.BlockingGuard;
import dev.pando.internal.CompactionIndex;
import dev.pando.internal.EventLoop;
import dev.pando.internal.Failures;
import dev.pando.internal.Futures;
import dev.pando.internal.Interrupts;
import dev.pando.internal.PendingCalls;
import dev.pando.internal.Timeouts;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.membership.MembershipLifecycle;
import dev.pando.runtime.node.NodeComponents;
import dev.pando.runtime.node.ProxiedAppend;
import dev.pando.runtime.node.RaftNode;
import dev.pando.runtime.node.SessionProxy;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.status.StatusPackets;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** The {@link Member} in this process: the application's handle for a {@link RaftNode}. Called by any thread. */
public final class LocalMember implements Member {
    /** Long enough for one failed leadership transfer and a second, successful one. */
    private static final int TRANSFER_ELECTION_TIMEOUTS = 6;

    /**
     * Keeps a short join timeout from reporting an ordinary shutdown as a hanging disk. The leadership transfer gets one
     * election timeout in addition.
     */
    private static final long MIN_STOP_TIMEOUT_MS = 10_000;

    private static final long LAST_CHECKPOINT_TIMEOUT_NANOS = 5_000_000_000L;

    private final NodeContext node;
    private final NodeComponents components;
    private final LocalLog log;
    private final LocalSync sync;
    private final Peer self;
    private final @Nullable String group;
    private final long timeoutMs;
    private final CompletableFuture<Void> closed;
    private final MemberLoops loops;
    private final EventLoop callbacks;
    private final SessionProxy proxy;
    private final PendingCalls waiters;

    /** @param closed completes when the member has released its resources */
    public LocalMember(RaftNode node, NodeResources resources, CompletableFuture<Void> closed) {
        this.node = node;
        this.components = node.components();
        this.loops = resources.loops();
        this.callbacks = resources.loops().callbacks;
        this.log = new LocalLog(node, components, resources.store(), loops);
        this.sync = new LocalSync(node, components.requests, callbacks, loops.guard);
        this.proxy = new SessionProxy(
                node, callbacks, resources.environment()::random, node.config().appendTimeoutMs());
        this.self = new Peer(node.self(), node.advertised());
        this.group = resources.environment().groupName();
        this.timeoutMs = node.config().joinTimeoutMs();
        this.closed = ReadOnlyFuture.of(closed, loops.snapshotsGuard);
        this.waiters = PendingCalls.until(this.closed);
        if (components.machines != null) {
            components.machines.reader().submitThrough(this);
        }
    }

    /** Fails pending and future appends and barriers. Called on the node's event loop when the node has stopped. */
    public void nodeStopped(RaftException reason) {
        log.close(reason);
        sync.close(reason);
    }

    @Override
    public Peer self() {
        return self;
    }

    @Override
    public Map<String, Usage> usage() {
        return components.machines == null ? Map.of() : components.machines.usage();
    }

    @Override
    public Optional<String> group() {
        return Optional.ofNullable(group);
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
        return Optional.of(node.config().options());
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
        StateMachineRunner runner = components.machines;
        String problem = components.registry.whyUnusable(type);
        if (runner == null || problem != null) {
            throw new IllegalArgumentException("Member " + self + " " + problem);
        }
        return new LocalMachine<>(type, log, sync, runner, node.config().appendTimeoutMs());
    }

    @Override
    public void skip(long index) {
        loops.guard.check();
        Futures.await(
                skipAsync(index),
                2 * node.config().appendTimeoutMs(),
                () -> new OutcomeUnknownException(
                        "The skip request timed out; the command may still be skipped. Check the status, and"
                                + " retry if the state machines are still halted."),
                e -> new OutcomeUnknownException(
                        "The thread was interrupted while waiting; the command may still be skipped.", e));
    }

    @Override
    public CompletableFuture<Void> skipAsync(long index) {
        String obstacle = components.skips.whyNotSkippable(index);
        if (obstacle != null) {
            throw new IllegalArgumentException("Cannot skip entry " + index + ": " + obstacle);
        }
        CompletableFuture<Void> skipped = loops.guard.newFuture();
        waiters.add(
                skipped,
                () -> skipped.completeExceptionally(new OutcomeUnknownException(Failures.withStopCause(
                        "The member was closed before the skip request completed; the command may still be skipped.",
                        stopCause()))));
        node.loop().execute(() -> components
                .skips
                .skip(index)
                .whenComplete((result, failure) -> callbacks.execute(() -> {
                    if (failure == null) {
                        skipped.complete(null);
                    } else {
                        skipped.completeExceptionally(failure);
                    }
                })));
        return skipped;
    }

    @Override
    public void retire(String machine) {
        loops.guard.check();
        awaitAdmin(retireAsync(machine), timeoutMs);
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
        waiters.add(
                result,
                () -> result.completeExceptionally(Failures.closed(
                        "The member is closed, and its log may not have been compacted.", stopCause())));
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
        long session = proxy.newSessionId();
        CompletableFuture<Long> opened = proxy.open(session, ttlMs);
        waiters.add(
                opened,
                () -> opened.completeExceptionally(
                        Failures.closed("The member is closed. Use another member.", stopCause())));
        return loops.guard.wrap(opened).thenApply(index -> new LocalClientSession(this, session, index));
    }

    @Override
    public ClientSession clientSession(String id) {
        return LocalClientSession.parse(this, Objects.requireNonNull(id, "id"));
    }

    BlockingGuard guard() {
        return loops.guard;
    }

    private void checkMayAwaitStop() {
        if (!closed.isDone()) {
            loops.snapshotsGuard.check();
        }
    }

    /** Returns the error for a payload that is too large, or null if the size is allowed. */
    @Nullable EntryTooLargeException checkSize(int bytes) {
        return bytes <= node.config().maxEntryBytes()
                ? null
                : new EntryTooLargeException("A payload is " + bytes
                        + " bytes, which exceeds the cluster's limit of "
                        + node.config().maxEntryBytes()
                        + " bytes. Nothing was appended.");
    }

    /** Returns why a command is invalid, if the leader could not replace it by a rejection entry; otherwise null. */
    @Nullable NotDoneException checkCommand(MachineType<?, ?> type, byte[] command) {
        String problem = components.level.committed() >= ProtocolLevel.MACHINE_CATALOG
                ? null
                : components.validator.checkPayload(type.id(), command, components.level.committed());
        return problem == null ? null : new NotDoneException(problem);
    }

    CompletableFuture<Boolean> isReused(ReuseCheck.Request request) {
        CompletableFuture<Boolean> result = loops.guard.newFuture();
        waiters.add(
                result,
                () -> result.completeExceptionally(new OutcomeUnknownException(Failures.withStopCause(
                        "The member was closed before it had compared the request with the log. Send the same"
                                + " request to another member.",
                        stopCause()))));
        new ReuseCheck(request, proxy, log, sync, callbacks, result).begin();
        return result;
    }

    /** Submits an append in a client session and returns the outcome of each payload. */
    CompletableFuture<List<Object>> submit(ProxiedAppend append) {
        CompletableFuture<List<Object>> outcomes = append.result();
        EntryTooLargeException tooLarge = checkSize(append.largest());
        if (tooLarge != null) {
            return CompletableFuture.failedFuture(tooLarge);
        }
        if (closed.isDone()) {
            return CompletableFuture.failedFuture(Failures.closed(
                    "The member is closed, and the request was not sent. Use another member.", stopCause()));
        }
        waiters.add(
                outcomes,
                () -> outcomes.completeExceptionally(new OutcomeUnknownException(Failures.withStopCause(
                        "The member was closed before the request completed. It may have taken effect or"
                                + " may still do so, at most once. Send the same request to another member.",
                        stopCause()))));
        proxy.begin(append);
        return loops.guard.wrap(outcomes);
    }

    @Override
    public Subscription onTerm(Consumer<Term> consumer) {
        Objects.requireNonNull(consumer, "consumer");
        return components.statusPublisher.onTerm(consumer);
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
        checkMayAwaitStop();
        await(
                leaveAsync(),
                2 * timeoutMs,
                "Leaving the cluster timed out; the member may or may not still belong to it. Call leave() again.");
        loops.notifier.awaitLastNotifications();
    }

    @Override
    public CompletableFuture<Void> leaveAsync() {
        CompletableFuture<Void> left = loops.snapshotsGuard.newFuture();
        node.loop().execute(() -> {
            components.lifecycle.leave().whenComplete((done, failure) -> {
                if (failure != null) {
                    left.completeExceptionally(failure);
                }
            });
        });
        // Complete the future however the member stops.
        closed.whenComplete((ended, cause) -> {
            MembershipLifecycle lifecycle = components.lifecycle;
            if (lifecycle.hasLeft()) {
                left.complete(null);
            } else if (lifecycle.hasAskedToLeave()) {
                left.completeExceptionally(new OutcomeUnknownException(
                        Failures.withStopCause(
                                "The member was closed while leaving; it may or may not still belong to the cluster.",
                                cause),
                        cause));
            } else {
                left.completeExceptionally(Failures.closed("The member is closed: it did not leave.", cause));
            }
        });
        return left;
    }

    @Override
    public void remove(MemberId member) {
        loops.guard.check();
        awaitAdmin(removeAsync(member), timeoutMs);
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
        awaitAdmin(reconfigureAsync(wanted), timeoutMs);
    }

    @Override
    public CompletableFuture<Void> reconfigureAsync(Reconfiguration wanted) {
        return runAdmin(AdminOperation.reconfiguration(Objects.requireNonNull(wanted, "wanted")), timeoutMs);
    }

    @Override
    public void transferLeadership() {
        loops.guard.check();
        awaitAdmin(transferLeadershipAsync(), transferTimeoutMs());
    }

    @Override
    public void transferLeadership(MemberId target) {
        loops.guard.check();
        awaitAdmin(transferLeadershipAsync(target), transferTimeoutMs());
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
        waiters.add(response, () -> call.memberStopped(stopCause()));
        return response;
    }

    /** Returns the failure that stopped the member; null if it is running or was closed normally. */
    private @Nullable Throwable stopCause() {
        return closed.isDone() ? closed.handle((done, cause) -> cause).join() : null;
    }

    /** Waits for an admin operation. The operation times out by itself unless this member's event loop is stalled. */
    private static void awaitAdmin(CompletableFuture<Void> response, long limitMs) {
        Futures.await(
                response,
                2 * limitMs,
                () -> new OutcomeUnknownException(
                        "This member did not respond in time. The operation may have taken effect or may"
                                + " still do so. Retry it."),
                e -> new OutcomeUnknownException(
                        "The thread was interrupted while waiting for the response. The operation may"
                                + " have taken effect or may still do so.",
                        e));
    }

    @Override
    public void close() {
        checkMayAwaitStop();
        RaftOptions options = node.config().options();
        if ((options.leavesOnClose() || options.isEphemeral()) && !closed.isDone()) {
            tryToLeave(options.leavesOnClose() ? timeoutMs : 2L * node.config().electionTimeoutMs());
        }
        afterWindingDown(components.lifecycle::stopGracefully);
        awaitStop();
        loops.notifier.awaitLastNotifications();
    }

    /** Stops the member without leaving the cluster or transferring leadership. */
    public void closeImmediately() {
        stopAsync(null);
        awaitStop();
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

    /** Like {@link #close}, without waiting. */
    public void closeAsync(boolean isEphemeral) {
        boolean leaves = node.config().options().leavesOnClose();
        if (leaves || isEphemeral) {
            long limitMs = leaves ? timeoutMs : 2L * node.config().electionTimeoutMs();
            node.loop().schedule(TimeUnit.MILLISECONDS.toNanos(limitMs), components.lifecycle::stopGracefully);
            leaveAsync().whenComplete((left, failure) -> node.loop().execute(components.lifecycle::stopGracefully));
        } else {
            afterWindingDown(components.lifecycle::stopGracefully);
        }
    }

    /** Runs a task on the node's loop after the waiting callers' cleanup and a last checkpoint, or their timeouts. */
    private void afterWindingDown(Runnable task) {
        CompletableFuture<?> done = abandonWaits();
        if (!done.isDone()) {
            node.loop().schedule(node.config().electionTimeoutNanos(), () -> done.cancel(false));
        }
        CompletableFuture<?> checkpoint = components.machines == null
                ? completedFuture(true)
                : components.machines.snapshots().takeLastCheckpoint();
        if (!checkpoint.isDone()) {
            node.loop().schedule(LAST_CHECKPOINT_TIMEOUT_NANOS, () -> checkpoint.cancel(false));
        }
        CompletableFuture.allOf(done, checkpoint)
                .whenComplete((result, failure) -> node.loop().execute(task));
    }

    private CompletableFuture<?> abandonWaits() {
        return components.machines == null
                ? completedFuture(true)
                : components.machines.reader().abandonLocalWaits();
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

    public ClusterId cluster() {
        return node.cluster();
    }

    private void awaitStop() {
        Interrupts.runUninterruptibly(() -> await(
                closed.handle((done, cause) -> null),
                Math.max(timeoutMs, MIN_STOP_TIMEOUT_MS + node.config().electionTimeoutMs()),
                "The member did not stop in time; a disk write may be hanging. Shutdown continues in the background."));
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

    private void tryToLeave(long limitMs) {
        try {
            CompletableFuture<Void> left = leaveAsync();
            Interrupts.runUninterruptibly(() -> await(left, limitMs, "Leaving the cluster timed out."));
        } catch (RaftException e) {
            // The cluster is unreachable, or this is its last member and there is nothing to leave.
            boolean isExpected =
                    e instanceof NotDoneException || !node.config().options().leavesOnClose();
            node.log().log(
                    isExpected ? Level.INFO : Level.WARN,
                    null,
                    "This member could not leave its cluster before closing. If other members are running,"
                            + " remove it through one of them. Cause: {}",
                    e.getMessage());
        }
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

    private static void await(CompletableFuture<?> future, long timeoutMs, String onTimeout) {
        Futures.await(
                future,
                timeoutMs,
                () -> new OutcomeUnknownException(onTimeout),
                e -> new InterruptedOperationException(
                        "The thread was interrupted while waiting for the member to stop. Retrying is safe.", e));
    }
}
