package dev.pando.runtime.append;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.LoopHandlers;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes appends into the leader's log. They come from this member's own session, from clients connected here and, on
 * the leader, from other members. A sender learns of success when its own member applies the entry; only rejections
 * travel back. Runs on the node's loop.
 *
 * <p>Session ids are visible to every reader of the log, and a member treats all entries of its session as its own. So
 * the leader accepts entries for a member's session only from that member, never from clients or on their behalf.
 * Clients use secret numbers instead: see {@code ClientConnection}.
 *
 * <p>A leader accepts appends only after it has applied an entry of its own term. From then on, {@link #admission} is
 * the exact session table at the end of its log (see {@link SessionTable}). Appends that arrive earlier, or during a
 * leadership transfer (§3.10), wait here. They are proposed if this member stays leader; otherwise their senders retry
 * with the next leader.
 *
 * <p>Before each lookup, the table is expired with the time of the leader's last entry, which is equivalent to expiring
 * it with every entry. That also covers entries that the Raft core appends by itself, including those not yet applied
 * when the table was copied.
 */
public final class AppendRouter {
    private static final long MAX_WAITING_BYTES = 16 << 20;

    private final NodeContext node;
    private final SessionTable sessions;
    private final MemberSession ownSession;
    private final MachineRegistry registry;
    private final @Nullable CommandResultSource results;

    /** The sessions at the end of this leader's log; null unless this member is a leader that is ready. */
    private @Nullable SessionTable admission;

    /** The index of the configuration that {@link #admission} reflects. */
    private long admittedConfigurationIndex;

    /** Requests that arrived while this leader could not accept them. */
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

    private long waitingBytes;

    /** The connection of each client session that is used through this member. */
    private final Map<Long, Connection> attached = new TreeMap<>();

    /** The clients that wait for a session to open, by session id. */
    private final Map<Long, Opening> opening = new TreeMap<>();

    /** Sessions whose open request was forwarded, by the id of that request. */
    private final Map<Long, Long> forwardedOpenings = new HashMap<>();

    private record Opening(Connection connection, long requestId) {}

    public AppendRouter(
            NodeContext node,
            SessionTable sessions,
            MemberSession ownSession,
            MachineRegistry registry,
            @Nullable CommandResultSource results) {
        this.sessions = sessions;
        this.ownSession = ownSession;
        this.registry = registry;
        this.results = results;
        this.node = node;
    }

    /** Handles an append from a client that is connected to this member. */
    public void fromClient(Connection connection, Packet.Append append) {
        Session known = sessions.get(append.session());
        attached.put(append.session(), connection);
        CommandResultSource machines = append.machine() == 0 ? null : results;
        if (machines != null) {
            machines.watch(append.session());
        }
        if (isRenewal(append)) {
            routeForClient(append, connection);
            return;
        }
        Session session = sessionOf(append, known);
        long appliedTo = session == null ? 0 : session.lastSequence();
        long last = append.firstSequence() + append.payloads().size() - 1;
        if (session != null && append.firstSequence() <= appliedTo) {
            for (Session.Run run : session.find(append.firstSequence(), Math.min(last, appliedTo))) {
                if (machines == null) {
                    node.answer(connection, appended(append.session(), run));
                } else {
                    machines.again(append.session(), run);
                }
            }
        }
        if (last > appliedTo && (machines == null || machines.status().haltedIndex() == 0)) {
            routeForClient(append, connection);
        }
    }

    /** Handles an append from this member's own session. */
    public void fromHere(Packet.Append append) {
        route(append, node.self(), refused -> ownSession.refused(refused.refusal()));
    }

    /** Handles an append that another member sent to this one as leader, for itself or for a client. */
    public void fromMember(Connection connection, MemberId sender, Packet.Append append) {
        propose(append, append.forwarded() ? null : sender, refused -> node.answer(connection, refused));
    }

    /** Passes the leader's rejection of a forwarded append on to its sender. */
    public void refused(Packet.AppendRefused refused) {
        if (refused.session() == ownSession.id()) {
            ownSession.refused(refused.refusal());
            return;
        }
        Connection client = attached.get(refused.session());
        if (client != null) {
            node.answer(client, refused);
        }
    }

    /** Sends command results to the session's client. */
    public void toClient(long session, Packet packet) {
        Connection client = attached.get(session);
        if (client != null) {
            node.answer(client, packet);
        }
    }

    public void openForClient(Connection connection, Packet.OpenSession open) {
        Session known = sessions.get(open.session());
        if (known != null) {
            node.answer(connection, new Packet.SessionOpened(open.requestId(), open.session(), known.openedIndex()));
            return;
        }
        opening.put(open.session(), new Opening(connection, open.requestId()));
        routeOpening(open.session(), null, open.ttlMs());
    }

    public void openOwn(long session) {
        routeOpening(session, node.self(), 0);
    }

    public void openForMember(Connection connection, MemberId sender, Packet.OpenSession open) {
        Consumer<Packet.Refusal> back =
                refusal -> node.answer(connection, new Packet.Refused(open.requestId(), refusal));
        MemberId owner = open.owner();
        if (owner != null && !owner.equals(sender)) {
            back.accept(new Packet.Refusal(
                    Packet.Refusal.Code.INVALID,
                    null,
                    "A member may open sessions only for itself and for its clients."));
            return;
        }
        proposeSession(open.session(), owner, open.ttlMs(), back);
    }

    /** Handles the rejection if it answers a forwarded open request, and returns whether it did. */
    public boolean refused(Packet.Refused refused) {
        Long session = forwardedOpenings.remove(refused.requestId());
        if (session == null) {
            return false;
        }
        openingRefused(session, refused.refusal());
        return true;
    }

    /** Acknowledges applied entries to the clients that are connected to this member. */
    public void applied(List<LogEntry> entries) {
        Session.@Nullable Run run = null;
        long session = 0;
        for (EntryRun alike : Entries.runsOf(entries)) {
            LogEntry entry = alike.first();
            if (entry.kind() == EntryKind.SESSION) {
                opened(entry.session(), entry.index());
            }
            if (entry.kind() == EntryKind.NOOP) {
                report(entry.session(), new Session.Run(0, 0, entry.index(), entry.term()));
            }
            if (entry.sequence() == 0 || entry.machine() != 0 || !attached.containsKey(entry.session())) {
                continue; // commands are answered when the state machine applies them
            }
            if (run != null && session == entry.session() && follows(run, entry)) {
                run = new Session.Run(run.firstSequence(), run.count() + alike.size(), run.firstIndex(), run.term());
                continue;
            }
            report(session, run);
            session = entry.session();
            run = new Session.Run(entry.sequence(), alike.size(), entry.index(), entry.term());
        }
        report(session, run);
        becomeReady();
    }

    /** Asks clients to retry, because the leader changed and forwarded requests may be lost. */
    public void leaderChanged() {
        admission = null;
        waiting.clear();
        waitingBytes = 0;
        forwardedOpenings.clear();
        Packet.Refusal again = new Packet.Refusal(
                Packet.Refusal.Code.BUSY, null, "The leader has changed; retry all unacknowledged appends.");
        attached.forEach(
                (session, connection) -> node.answer(connection, new Packet.AppendRefused(session, 0, again, 0)));
        opening.forEach((session, who) -> node.answer(who.connection(), new Packet.Refused(who.requestId(), again)));
        opening.clear();
        becomeReady();
    }

    /** Stops reporting on one session of a client that uses many: it is idle, or was evicted from the connection. */
    public void detach(long session, Connection connection) {
        CommandResultSource machines = results;
        if (attached.remove(session, connection) && machines != null) {
            machines.unwatch(List.of(session));
        }
        Opening who = opening.get(session);
        if (who != null && who.connection() == connection) {
            opening.remove(session);
        }
    }

    public void connectionClosed(Connection connection) {
        List<Long> gone = new ArrayList<>();
        attached.forEach((session, c) -> {
            if (c == connection) {
                gone.add(session);
            }
        });
        gone.forEach(attached::remove);
        CommandResultSource machines = results;
        if (machines != null && !gone.isEmpty()) {
            machines.unwatch(gone);
        }
        opening.values().removeIf(o -> o.connection() == connection);
    }

    private void opened(long session, long index) {
        forwardedOpenings.values().removeIf(forwarded -> forwarded == session);
        Opening who = opening.remove(session);
        if (who != null) {
            node.answer(who.connection(), new Packet.SessionOpened(who.requestId(), session, index));
        }
    }

    private static boolean follows(Session.Run run, LogEntry entry) {
        return entry.sequence() == run.lastSequence() + 1
                && entry.index() == run.firstIndex() + run.count()
                && entry.term() == run.term();
    }

    private void report(long session, Session.@Nullable Run run) {
        Connection client = attached.get(session);
        if (run != null && client != null) {
            node.answer(client, appended(session, run));
        }
    }

    private static Packet.Appended appended(long session, Session.Run run) {
        return new Packet.Appended(session, run.firstSequence(), run.count(), run.firstIndex(), run.term());
    }

    private void routeForClient(Packet.Append append, Connection client) {
        route(node.leads() ? append : forwarded(append), null, refused -> node.answer(client, refused));
    }

    private static Packet.Append forwarded(Packet.Append append) {
        return new Packet.Append(
                append.session(), append.opened(), append.firstSequence(), true, append.machine(), append.payloads());
    }

    /** @param sender the member whose own session this is; null for a client */
    private void route(Packet.Append append, @Nullable MemberId sender, Consumer<Packet.AppendRefused> back) {
        if (node.leads()) {
            propose(append, sender, back);
        } else if (!node.sendToLeader(append)) {
            back.accept(refusal(append, node.refusals().noLeader(), 0));
        }
    }

    private void propose(Packet.Append append, @Nullable MemberId sender, Consumer<Packet.AppendRefused> back) {
        if (!node.leads()) {
            back.accept(refusal(append, node.refusals().notLeader(), 0));
            return;
        }
        SessionTable table = admission;
        if (table == null || isTransferring()) {
            long bytes = LoopHandlers.weight(append);
            if (!waitUntilReady(bytes, () -> propose(append, sender, back))) {
                back.accept(refusal(append, busy("The leader is changing or has just changed; retry."), 0));
            }
            return;
        }
        Session session = sessionOf(append, current(table).get(append.session()));
        if (session == null) {
            refuseUnknownSession(append, back);
        } else if (!Objects.equals(session.owner(), sender)) {
            back.accept(refusal(
                    append,
                    new Packet.Refusal(
                            Packet.Refusal.Code.INVALID, null, "The session belongs to another member or client."),
                    0));
        } else if (isRenewal(append)) {
            renew(append, session, back);
        } else {
            admit(append, session, back);
        }
    }

    /**
     * Returns the append's session, or null if it is gone. A delayed open request, from a member that was paused, may
     * have reopened the id. That is a different session, which does not know the earlier appends, so a delayed append
     * would take effect twice in it.
     */
    private static @Nullable Session sessionOf(Packet.Append append, @Nullable Session known) {
        return known != null && known.openedIndex() == append.opened() ? known : null;
    }

    private static boolean isRenewal(Packet.Append append) {
        return append.payloads().isEmpty();
    }

    /** Renews a client's session. Members' sessions do not expire. */
    private void renew(Packet.Append append, Session session, Consumer<Packet.AppendRefused> back) {
        if (session.owner() != null) {
            return;
        }
        long index = node.propose(SessionTable.renewal(session.id()));
        if (index == 0) {
            back.accept(refusal(append, busy("The leader has too many entries in flight; retry."), 0));
        } else {
            session.renew(index, node.core().lastTimeMs());
        }
    }

    /**
     * Confirms leadership with a quorum before it reports a session as unknown. A deposed leader may be missing a
     * session that its successor opened.
     */
    private void refuseUnknownSession(Packet.Append append, Consumer<Packet.AppendRefused> back) {
        node.ask(id -> new Event.Read(id), outcome -> {
            if (outcome instanceof Outcome.ReadIndex) {
                String detail = "The session is not open: it expired or was evicted (limit: 4,096 client sessions).";
                back.accept(refusal(append, new Packet.Refusal(Packet.Refusal.Code.NO_SESSION, null, detail), 0));
            } else {
                back.accept(refusal(append, busy("This member could not confirm that it is the leader; retry."), 0));
            }
        });
    }

    private void admit(Packet.Append append, Session session, Consumer<Packet.AppendRefused> back) {
        long next = session.lastSequence() + 1;
        if (append.firstSequence() > next) {
            back.accept(refusal(
                    append,
                    new Packet.Refusal(
                            Packet.Refusal.Code.OUT_OF_SEQUENCE,
                            null,
                            "The session expects sequence number %d; retry from there.".formatted(next)),
                    next));
            return;
        }
        // Skip duplicates: their sender gets its acknowledgement when the original entries are applied.
        int duplicates =
                (int) Math.min(next - append.firstSequence(), append.payloads().size());
        List<byte[]> fresh = duplicates == 0
                ? append.payloads()
                : append.payloads().subList(duplicates, append.payloads().size());
        if (fresh.isEmpty()) {
            return;
        }
        boolean isSkip = append.machine() == MachineRegistry.SKIP_COMMANDS.id();
        String misdirected = isSkip && session.owner() == null
                ? "Only a member can skip a command; clients cannot."
                : registry.misdirected(append.machine());
        if (misdirected != null) {
            back.accept(refusal(append, new Packet.Refusal(Packet.Refusal.Code.INVALID, null, misdirected), next));
            return;
        }
        for (byte[] payload : fresh) {
            if (payload.length > node.config().maxEntryBytes()) {
                back.accept(refusal(
                        append,
                        new Packet.Refusal(
                                Packet.Refusal.Code.INVALID,
                                null,
                                "A payload has " + payload.length + " bytes; this cluster's limit is "
                                        + node.config().maxEntryBytes() + "."),
                        next));
                return;
            }
        }
        long first = node.propose(new Proposal(EntryKind.DATA, append.session(), next, append.machine(), fresh));
        if (first == 0) {
            back.accept(refusal(append, busy("The leader has too many entries in flight; retry."), next));
        } else {
            session.append(
                    new Session.Run(next, fresh.size(), first, node.term()),
                    node.core().lastTimeMs());
        }
    }

    private void routeOpening(long session, @Nullable MemberId owner, long ttlMs) {
        if (node.leads()) {
            proposeSession(session, owner, ttlMs, refusal -> openingRefused(session, refusal));
            return;
        }
        long requestId = node.nextRequestId();
        if (node.sendToLeader(new Packet.OpenSession(requestId, session, owner, ttlMs, true))) {
            forwardedOpenings.put(requestId, session);
        } else {
            openingRefused(session, node.refusals().noLeader());
        }
    }

    private void openingRefused(long session, Packet.Refusal refusal) {
        if (session == ownSession.id()) {
            ownSession.refused(refusal);
            return;
        }
        Opening who = opening.remove(session);
        if (who != null) {
            node.answer(who.connection(), new Packet.Refused(who.requestId(), refusal));
        }
    }

    private void proposeSession(long session, @Nullable MemberId owner, long ttlMs, Consumer<Packet.Refusal> back) {
        if (!node.leads()) {
            back.accept(node.refusals().notLeader());
            return;
        }
        SessionTable table = admission;
        if (table == null || isTransferring()) {
            if (!waitUntilReady(64, () -> proposeSession(session, owner, ttlMs, back))) {
                back.accept(busy("The leader is changing or has just changed; retry."));
            }
            return;
        }
        if (current(table).get(session) != null) {
            return;
        }
        if (owner != null && !node.configuration().contains(owner)) {
            back.accept(new Packet.Refusal(
                    Packet.Refusal.Code.INVALID, null, "Member " + owner.brief() + " does not belong to the cluster."));
            return;
        }
        Proposal proposal = SessionTable.opening(session, owner, ttlMs);
        long index = node.propose(proposal);
        if (index == 0) {
            back.accept(busy("The leader has too many entries in flight; retry."));
        } else {
            table.open(session, proposal.payloads().get(0), index, node.core().lastTimeMs());
        }
    }

    /** Updates the table for the latest configuration and the time of this leader's last entry, and returns it. */
    private SessionTable current(SessionTable table) {
        if (node.core().configuration().index() != admittedConfigurationIndex) {
            admittedConfigurationIndex = node.core().configuration().index();
            table.retainOwners(node.configuration());
        }
        table.expire(node.core().lastTimeMs());
        return table;
    }

    private boolean waitUntilReady(long bytes, Runnable then) {
        if (waitingBytes + bytes > MAX_WAITING_BYTES) {
            return false;
        }
        waitingBytes += bytes;
        waiting.add(then);
        return true;
    }

    private boolean isTransferring() {
        return node.core().transferTarget() != null;
    }

    /** Resumes waiting requests after a failed transfer, or after a snapshot brought this leader into its own term. */
    public void tick() {
        becomeReady();
        takeWhatWaits();
    }

    /**
     * Starts accepting appends once an entry of this leader's term is applied. All entries of earlier leaders are then
     * applied, and only configurations can have been appended since.
     */
    private void becomeReady() {
        if (admission != null || !node.leads() || !node.hasAppliedOwnTerm()) {
            return;
        }
        SessionTable table = sessions.copy();
        admittedConfigurationIndex = 0;
        admission = current(table);
        takeWhatWaits();
    }

    private void takeWhatWaits() {
        if (admission == null || isTransferring()) {
            return;
        }
        waitingBytes = 0;
        for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
            next.run();
        }
    }

    private static Packet.Refusal busy(String detail) {
        return new Packet.Refusal(Packet.Refusal.Code.BUSY, null, detail);
    }

    private static Packet.AppendRefused refusal(Packet.Append append, Packet.Refusal refusal, long expected) {
        return new Packet.AppendRefused(append.session(), append.firstSequence(), refusal, expected);
    }
}
