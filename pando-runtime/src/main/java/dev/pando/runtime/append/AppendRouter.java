package dev.pando.runtime.append;

import dev.pando.core.Event;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.catalog.CommandValidator;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.context.SeedWriteGate;
import dev.pando.runtime.peer.LoopHandlers;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes appends to the leader's {@link AppendAdmission}. They come from this member's own session, from clients
 * connected to this member and, on the leader, from other members. A caller learns of success when the member that it
 * used applies the entry; only rejections travel back. Runs on the node's loop.
 */
public final class AppendRouter {
    private static final int RECENT_ENTRIES = 64;

    private final NodeContext node;
    private final SessionTable sessions;
    private final MemberSession memberSession;
    private final @Nullable CommandResultSource results;
    private final CommandValidator validator;
    private final PeerConnections peers;
    private final AppendAdmission admission;
    private final @Nullable EvaluationQueue evaluations;
    private final GroupCommit groupCommit;
    private final SessionOpener opener;
    private final ClientAcknowledger clients;
    private final ForwardedAppends inTransit;
    private final HeldRequests held;

    /** On the leader: for each other member that has sent an append, the last index that it may wait for. */
    private final Map<MemberId, Long> awaitedIndexes = new HashMap<>();

    /** @param syncNanos returns how long the disk has delayed the latest commit */
    public AppendRouter(
            NodeContext node,
            SessionTable sessions,
            MemberSession memberSession,
            CommandValidator validator,
            SeedWriteGate seedGate,
            PeerConnections peers,
            @Nullable CommandResultSource results,
            @Nullable EffectSource effects,
            LongSupplier syncNanos) {
        this.node = node;
        this.sessions = sessions;
        this.memberSession = memberSession;
        this.results = results;
        this.admission =
                new AppendAdmission(node, sessions, validator, seedGate, effects, new AttendanceWatch(node, peers));
        this.evaluations = admission.evaluations();
        this.groupCommit = new GroupCommit(node.loop(), syncNanos);
        this.validator = validator;
        this.peers = peers;
        this.held = new HeldRequests(node);
        this.opener = new SessionOpener(node, sessions, memberSession, admission);
        this.clients = new ClientAcknowledger(node, opener, results);
        this.inTransit = new ForwardedAppends(node.config().core().transitTicks());
    }

    /** Handles an append from a client that is connected here. Duplicates of applied entries are acknowledged again. */
    public void fromClient(Connection client, Packet.Append append) {
        clients.attach(append.session(), client);
        if (validator.isOnlyOnOthers(append.machine(), append.target())) {
            String why = "This member was started without the cluster's state machines. Use another member.";
            node.respond(
                    client,
                    AppendAdmission.rejection(append, new Packet.Refusal(Packet.Refusal.Code.HALTED, null, why), 0));
            return;
        }
        if (!clients.accept(client, append)) {
            return;
        }
        boolean hasOutcome = append.machine() != 0 || validator.canReplace(append.machine(), append.target());
        CommandResultSource machines = hasOutcome ? results : null;
        if (machines != null) {
            clients.watch(append.session());
        }
        if (AppendAdmission.isRenewal(append)) {
            routeForClient(append, client);
            return;
        }
        Session session = AppendAdmission.sessionOf(append, sessions);
        long lastApplied = session == null ? 0 : session.lastSequence();
        long last = append.firstSequence() + append.payloads().size() - 1;
        if (session != null && append.firstSequence() <= lastApplied) {
            for (Session.Run run : session.find(append.firstSequence(), Math.min(last, lastApplied))) {
                if (machines == null) {
                    node.respond(client, ClientAcknowledger.acknowledgement(append.session(), run));
                } else {
                    machines.resend(append.session(), run);
                }
            }
        }
        if (last > lastApplied) {
            routeForClient(append, client);
        }
    }

    /** Handles an append from this member's own session. A rejection may reach the session before this returns. */
    public void fromLocal(Packet.Append append) {
        route(append, node.self(), rejection -> memberSession.rejected(rejection.refusal()));
    }

    /** Handles an append that another member sent to this one as leader, for itself or for a client. */
    public void fromMember(Connection connection, MemberId sender, Packet.Append append) {
        Runnable onAppended = () -> markAwaited(sender);
        MemberId owner = append.forwarded() ? null : sender;
        inNextBatch(append, () -> {
            admission.propose(received(append, owner, rejection -> node.respond(connection, rejection), onAppended));
            onAppended.run();
        });
    }

    private void markAwaited(MemberId member) {
        long index = node.core().lastIndex() + RECENT_ENTRIES;
        awaitedIndexes.put(member, index);
        if (peers.supportsOneRoundTrip(member)) {
            node.step(new Event.Awaited(member, index));
        }
    }

    private ReceivedAppend received(
            Packet.Append append,
            @Nullable MemberId sender,
            Consumer<Packet.AppendRefused> reject,
            Runnable onAppended) {
        return new ReceivedAppend(append, node.loop().nanoTime(), sender, reject, onAppended);
    }

    private void inNextBatch(Packet.Append append, Runnable proposal) {
        groupCommit.submit(append.payloads().size(), LoopHandlers.weight(append), proposal);
    }

    /**
     * Returns whether a member has sent this leader appends that may be at or after the index, or shortly before it. The
     * member may then wait for another one's entry, as for the grant of a lock.
     */
    public boolean isAwaitedBy(MemberId member, long index) {
        Long last = awaitedIndexes.get(member);
        return last != null && last >= index;
    }

    private void routeForClient(Packet.Append append, Connection client) {
        if (held.isHolding()) {
            boolean isHeld = held.add(client, LoopHandlers.weight(append), () -> routeForClient(append, client));
            if (!isHeld) {
                node.respond(client, AppendAdmission.rejection(append, AppendAdmission.NOT_READY, 0));
            }
            return;
        }
        route(node.isLeader() ? append : forwarded(append), null, rejection -> node.respond(client, rejection));
    }

    private static Packet.Append forwarded(Packet.Append append) {
        return new Packet.Append(
                append.session(),
                append.opened(),
                append.firstSequence(),
                true,
                append.machine(),
                append.payloads(),
                append.target(),
                append.timeouts());
    }

    private void route(Packet.Append append, @Nullable MemberId sender, Consumer<Packet.AppendRefused> reject) {
        if (node.isLeader()) {
            inNextBatch(append, () -> admission.propose(received(append, sender, reject, () -> {})));
        } else if (isLinkToLeaderBusy() && inTransit.contains(append)) {
            return; // the sender retries again if the first copy has no effect
        } else if (node.sendToLeader(append)) {
            inTransit.add(append);
        } else {
            reject.accept(AppendAdmission.rejection(append, node.rejections().noLeader(), 0));
        }
    }

    private boolean isLinkToLeaderBusy() {
        MemberId leader = node.core().leader();
        return leader != null && peers.isInTransit(leader);
    }

    /** Lets retries through, because the connection to the leader was reopened. */
    public void leaderReconnected() {
        inTransit.clear();
    }

    /** Passes the leader's rejection of a forwarded append on to its sender. */
    public void rejected(Packet.AppendRefused rejection) {
        inTransit.remove(rejection.session());
        if (rejection.session() == memberSession.id()) {
            memberSession.rejected(rejection.refusal());
        } else {
            clients.send(rejection.session(), rejection);
        }
    }

    /** Handles the rejection if it is the response to a forwarded open request, and returns whether it is. */
    public boolean rejected(Packet.Refused rejection) {
        return opener.rejected(rejection);
    }

    /** Sends command results to the session's client. */
    public void toClient(long session, Packet packet) {
        clients.send(session, packet);
    }

    public void openForClient(Connection client, Packet.OpenSession open) {
        if (!held.isHolding()) {
            opener.fromClient(client, open);
            return;
        }
        boolean isHeld = held.add(client, LoopHandlers.weight(open), () -> opener.fromClient(client, open));
        if (!isHeld) {
            node.respond(client, new Packet.Refused(open.requestId(), AppendAdmission.NOT_READY));
        }
    }

    public void openForLocal(long session) {
        opener.route(session, node.self(), 0);
    }

    public void openForMember(Connection connection, MemberId sender, Packet.OpenSession open) {
        opener.fromMember(connection, sender, open);
    }

    /** Handles a client's request to close its session, once a future has completed on the node's loop. */
    public void closeForClient(Connection client, Packet.CloseSession close, CompletableFuture<Void> mayClose) {
        clients.attach(close.session(), client);
        CompletableFuture<?> unused = mayClose.thenRun(() -> close(client, close));
    }

    /** Handles a request to close a client's session that another member has forwarded. */
    public void closeForMember(Connection sender, Packet.CloseSession close) {
        close(sender, close);
    }

    private void close(Connection sender, Packet.CloseSession close) {
        groupCommit.flush(); // the session's last appends come first
        opener.close(sender, close);
    }

    public void applied(List<LogEntry> entries) {
        clients.applied(entries);
        admission.becomeReady();
        if (node.isLeader()) {
            reportCommit(entries);
            advanceEvaluations();
        }
    }

    private void reportCommit(List<LogEntry> entries) {
        int callers = 0;
        long lastIndex = 0;
        for (EntryRun run : Entries.runsOf(entries)) {
            callers += run.first().sequence() == 0 ? 0 : run.size();
            lastIndex = run.first().index() + run.size() - 1;
        }
        groupCommit.committed(callers, node.core().lastIndex() - lastIndex);
    }

    /** Drops the appends that wait for the next batch, because the node has stopped. */
    public void stop() {
        if (evaluations != null) {
            evaluations.clear();
        }
        groupCommit.clear();
    }

    /** Asks clients to retry, because forwarded requests may be lost. */
    public void leaderChanged() {
        groupCommit.clear();
        admission.leaderChanged();
        awaitedIndexes.clear();
        inTransit.clear();
        Packet.Refusal reason = Rejections.busy("The leader has changed; retry all unacknowledged appends.");
        if (!held.isHolding()) { // otherwise nothing was forwarded since the previous change
            clients.rejectAll(reason);
            opener.rejectAll(reason);
        }
        held.leaderChanged();
    }

    public void tick() {
        admission.tick();
        if (evaluations != null) {
            evaluations.tick();
        }
        held.tick();
        inTransit.tick(isLinkToLeaderBusy());
    }

    /** Runs a transfer of the leadership once the services' deliveries have ended, or after a short wait for them. */
    public void afterSideTasks(Runnable transfer) {
        if (evaluations == null) {
            transfer.run();
        } else {
            evaluations.afterSideTasks(transfer);
        }
    }

    /** Like {@link #afterSideTasks}, for a leader that is about to close. No further delivery starts. */
    public void endSideTasks(Runnable then) {
        if (evaluations != null) {
            evaluations.keepSideTasksEnded();
        }
        afterSideTasks(then);
    }

    private void advanceEvaluations() {
        if (evaluations != null) {
            evaluations.advance();
        }
    }

    /** Returns whether no command waits for its evaluation. */
    public boolean isIdle() {
        return evaluations == null || evaluations.isIdle();
    }

    /** See {@link EvaluationQueue#dueMs}. */
    public long evaluationDueMs() {
        return evaluations == null ? Long.MAX_VALUE : evaluations.dueMs();
    }

    /** Stops reporting on one session of a client that uses many: it is idle, or was evicted from the connection. */
    public void detach(long session, Connection client) {
        clients.detach(session, client);
        opener.detach(session, client);
    }

    public void connectionClosed(Connection connection) {
        clients.connectionClosed(connection);
        opener.connectionClosed(connection);
        held.connectionClosed(connection);
    }
}
