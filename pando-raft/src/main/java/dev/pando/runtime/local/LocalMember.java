package dev.pando.runtime.local;

import dev.pando.ClientSession;
import dev.pando.ClosedException;
import dev.pando.EntryTooLargeException;
import dev.pando.InterruptedOperationException;
import dev.pando.Log;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.MachinesStatus;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.Peer;
import dev.pando.RaftException;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.Sync;
import dev.pando.Term;
import dev.pando.admin.AdminOperation;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.internal.EventLoop;
import dev.pando.internal.Futures;
import dev.pando.internal.PendingCalls;
import dev.pando.runtime.append.PendingCommand;
import dev.pando.runtime.membership.MembershipLifecycle;
import dev.pando.runtime.node.ProxiedAppend;
import dev.pando.runtime.node.RaftNode;
import dev.pando.runtime.node.SessionProxy;
import dev.pando.runtime.statemachine.SkipRegistry;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.status.StatusPackets;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A member in this process: what a program holds of a {@link RaftNode}. */
public final class LocalMember implements Member {
    /** For one transfer that fails, and for another that then comes about. */
    private static final int TRANSFER_ELECTION_TIMEOUTS = 6;

    private final RaftNode node;
    private final LocalLog log;
    private final LocalSync sync;
    private final Peer self;
    private final boolean ephemeral;
    private final long patienceMs;
    private final long appendTimeoutMs;
    private final CompletableFuture<Void> closed;
    private final EventLoop callbacks;
    private final SessionProxy relay;
    private final PendingCalls waiters = new PendingCalls();

    public LocalMember(
            RaftNode node,
            EventLoop callbacks,
            SessionProxy relay,
            LocalLog log,
            LocalSync sync,
            boolean ephemeral,
            long patienceMs,
            long appendTimeoutMs,
            CompletableFuture<Void> closed) {
        this.node = node;
        this.log = log;
        this.sync = sync;
        this.self = new Peer(node.self(), node.advertised());
        this.ephemeral = ephemeral;
        this.patienceMs = patienceMs;
        this.appendTimeoutMs = appendTimeoutMs;
        this.closed = closed.copy(); // given out: who completes it harms only itself
        this.callbacks = callbacks;
        this.relay = relay;
        CompletableFuture<?> unused = closed.whenComplete((ended, cause) -> waiters.stopped());
    }

    @Override
    public Peer self() {
        return self;
    }

    @Override
    public Term term() {
        return node.board().term();
    }

    @Override
    public Roster roster() {
        return node.board().roster();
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
        StateMachineRunner host = node.machines();
        if (host == null || !node.registry().isRegistered(type)) {
            throw new IllegalArgumentException("Member " + self + " has no machine '" + type.name()
                    + "': register it with RaftOptions.machine, on all members, before they start.");
        }
        return new LocalMachine<>(type, log, sync, host, appendTimeoutMs);
    }

    @Override
    public void skip(long index) {
        Futures.await(
                skipAsync(index),
                2 * appendTimeoutMs,
                () -> new OutcomeUnknownException("No answer came in time: the command may be skipped yet. Look at the"
                        + " status, and call it again if the machines are still halted."),
                e -> new OutcomeUnknownException(
                        "The thread was interrupted while it waited: the command may be skipped yet.", e));
    }

    @Override
    public CompletableFuture<Void> skipAsync(long index) {
        PendingCommand<String> order = skipping(index);
        return clusterStatus().thenCompose(status -> {
            boolean isLeaders = status.leader().equals(Optional.of(status.self()));
            if (!isLeaders) {
                return CompletableFuture.failedFuture(new NotDoneException(
                        "No leader could be asked; entry " + index + " is not skipped. Try again."));
            }
            long haltedIndex =
                    status.machines().map(MachinesStatus::haltedIndex).orElse(0L);
            if (haltedIndex != index) {
                return CompletableFuture.failedFuture(
                        new NotDoneException("The machines of the leader are not halted at "
                                + index
                                + ": what has halted this member's may be a matter of this member alone, and nothing is"
                                + " skipped. See to the cause and resume the member, or replace it."));
            }
            return log.submitAsync(order).thenApply(said -> null);
        });
    }

    private PendingCommand<String> skipping(long index) {
        StateMachineRunner host = node.machines();
        if (host == null) {
            throw new IllegalArgumentException("Member " + self + " has no machines.");
        }
        host.checkIsHaltedAt(index);
        return log.target(SkipRegistry.TYPE).pending(index);
    }

    @Override
    public Status status() {
        return node.board().status();
    }

    @Override
    public CompletableFuture<Status> clusterStatus() {
        CompletableFuture<Status> future = new CompletableFuture<>();
        node.loop().execute(() -> {
            Packet.Status request = new Packet.Status(node.nextRequestId(), false);
            node.requests().handle(request, answer -> {
                Status said = answer instanceof Packet.StatusReply reply ? StatusPackets.status(reply) : status();
                callbacks.execute(() -> future.complete(said));
            });
        });
        waiters.add(future, () -> future.complete(status()));
        return future;
    }

    @Override
    public CompletableFuture<ClientSession> openClientSession(Duration timeToLive) {
        long session = relay.drawSession();
        CompletableFuture<Long> opened = relay.open(session, timeToLive.toMillis());
        waiters.add(
                opened,
                () -> opened.completeExceptionally(new ClosedException("The member is closed. Ask another one.")));
        return opened.thenApply(index -> new LocalClientSession(this, session, index));
    }

    @Override
    public ClientSession clientSession(String id) {
        return LocalClientSession.parse(this, id);
    }

    /** Null for a payload that is not too large. */
    @Nullable EntryTooLargeException refusalOf(int bytes) {
        return bytes <= node.maxEntryBytes()
                ? null
                : new EntryTooLargeException("A payload has " + bytes + " bytes, and the members agree on "
                        + node.maxEntryBytes() + " at most. Nothing was appended.");
    }

    /** Has something done in somebody's session; gives what came of each payload. */
    CompletableFuture<List<Object>> relay(ProxiedAppend relayed) {
        CompletableFuture<List<Object>> outcomes = relayed.result();
        EntryTooLargeException tooLarge = refusalOf(relayed.largest());
        if (tooLarge != null) {
            return CompletableFuture.failedFuture(tooLarge);
        }
        waiters.add(
                outcomes,
                () -> outcomes.completeExceptionally(new OutcomeUnknownException(
                        "The member was closed before it had an answer: it may have taken effect, once, or may yet."
                                + " Send the same to another one.")));
        relay.begin(relayed);
        return outcomes;
    }

    @Override
    public Subscription onTerm(Consumer<Term> consumer) {
        return node.board().onTerm(consumer);
    }

    @Override
    public Subscription onEvent(Consumer<MemberEvent> consumer) {
        return node.observation().chronicle().watch(consumer);
    }

    @Override
    public Subscription onRoster(Consumer<Roster> consumer) {
        return node.board().onRoster(consumer);
    }

    @Override
    public void leave() {
        await(
                leaveAsync(),
                2 * patienceMs,
                "The member did not leave in time: it may be a member or not. Call it again.");
    }

    @Override
    public CompletableFuture<Void> leaveAsync() {
        CompletableFuture<Void> left = new CompletableFuture<>();
        node.loop().execute(() -> {
            node.tenure().leave().whenComplete((done, failure) -> {
                if (failure != null) {
                    left.completeExceptionally(failure);
                }
            });
        });
        // However the member ends, whoever waits hears of it.
        closed.whenComplete((ended, cause) -> {
            MembershipLifecycle tenure = node.tenure();
            if (tenure.hasLeft()) {
                left.complete(null);
            } else if (tenure.hasAskedToLeave()) {
                left.completeExceptionally(new OutcomeUnknownException(
                        "The member was closed while it left: it may still belong to the cluster, or not.", cause));
            } else {
                left.completeExceptionally(new ClosedException("The member is closed: it did not leave.", cause));
            }
        });
        return left;
    }

    @Override
    public void remove(MemberId member) {
        awaitAnswer(removeAsync(member), patienceMs);
    }

    @Override
    public CompletableFuture<Void> removeAsync(MemberId member) {
        if (Objects.requireNonNull(member).equals(self.id())) {
            return CompletableFuture.failedFuture(new NotDoneException("Member " + self
                    + " is the one that was asked, and can't remove itself by remove: call leave(), which hands"
                    + " leadership over first, finishes its appends, and closes it."));
        }
        return ask(AdminOperation.removal(member), patienceMs);
    }

    @Override
    public void reconfigure(Reconfiguration wanted) {
        awaitAnswer(reconfigureAsync(wanted), patienceMs);
    }

    @Override
    public CompletableFuture<Void> reconfigureAsync(Reconfiguration wanted) {
        return ask(AdminOperation.reconfiguration(Objects.requireNonNull(wanted)), patienceMs);
    }

    @Override
    public void transferLeadership() {
        awaitAnswer(transferLeadershipAsync(), transferPatienceMs());
    }

    @Override
    public void transferLeadership(MemberId target) {
        awaitAnswer(transferLeadershipAsync(target), transferPatienceMs());
    }

    @Override
    public CompletableFuture<Void> transferLeadershipAsync() {
        return ask(AdminOperation.transfer(null), transferPatienceMs());
    }

    @Override
    public CompletableFuture<Void> transferLeadershipAsync(MemberId target) {
        return ask(AdminOperation.transfer(Objects.requireNonNull(target)), transferPatienceMs());
    }

    private long transferPatienceMs() {
        return (long) TRANSFER_ELECTION_TIMEOUTS * node.electionTimeoutMs();
    }

    private CompletableFuture<Void> ask(AdminOperation order, long limitMs) {
        AdminCall asking = new AdminCall(node, callbacks, order, limitMs);
        CompletableFuture<Void> answer = asking.begin();
        waiters.add(answer, () -> asking.memberStopped(causeOfEnd()));
        return answer;
    }

    /** Null if it was closed by its owner, or runs. */
    private @Nullable Throwable causeOfEnd() {
        return closed.isDone() ? closed.handle((done, cause) -> cause).join() : null;
    }

    /** What is asked of the leader ends by itself in time, unless this member's loop stands still. */
    private static void awaitAnswer(CompletableFuture<Void> answer, long limitMs) {
        Futures.await(
                answer,
                2 * limitMs,
                () -> new OutcomeUnknownException(
                        "This member did not answer in time: what was asked may have come about, or may yet. Ask"
                                + " again."),
                e -> new OutcomeUnknownException(
                        "The thread was interrupted while it waited for the answer: what was asked may have come about,"
                                + " or may yet.",
                        e));
    }

    @Override
    public void close() {
        if (ephemeral && !closed.isDone()) {
            leaveAsWellAsItCan();
        }
        node.loop().execute(node.tenure()::retire);
        await(
                closed.handle((done, cause) -> null),
                patienceMs,
                "The member did not stop in time: a write to its disk may hang. It goes on stopping.");
    }

    /** Stops it without leaving, and without handing anything over. */
    public void closeAtOnce() {
        node.loop().execute(() -> node.stop(null));
        await(closed.handle((done, cause) -> null), patienceMs, "The member did not stop in time.");
    }

    /** What the addresses said that it tried to join through. */
    public String joinComplaints() {
        return node.tenure().joinComplaints();
    }

    private void leaveAsWellAsItCan() {
        try {
            await(leaveAsync(), 2L * node.electionTimeoutMs(), "No time to leave.");
        } catch (RaftException e) {
            // It can't be reached, or is the last: then there is nothing to leave.
            node.log().info("The member closes without having left: {}", e.getMessage());
        }
    }

    @Override
    public CompletableFuture<Void> closed() {
        return closed;
    }

    private static void await(CompletableFuture<?> future, long timeoutMs, String onTimeout) {
        Futures.await(
                future,
                timeoutMs,
                () -> new OutcomeUnknownException(onTimeout),
                e -> new InterruptedOperationException(
                        "The thread was interrupted while it waited for the member to stop. Call again.", e));
    }
}
