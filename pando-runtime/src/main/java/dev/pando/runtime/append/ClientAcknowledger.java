package dev.pando.runtime.append;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Acknowledges applied entries to the clients that are connected to this member. Runs on the node's loop. */
final class ClientAcknowledger {
    private static final Packet.Refusal CLOSED = new Packet.Refusal(
            Packet.Refusal.Code.NO_SESSION, null, "The session was closed or evicted (limit: 4,096).");

    private static final Packet.Refusal BACKLOG =
            Rejections.busy("The client has not yet received the results of earlier commands; retry.");

    private final NodeContext node;
    private final ResultOutbox outbox;
    private final SessionOpener opener;
    private final @Nullable CommandResultSource results;

    /** The connection of each client session that is used through this member. */
    private final Map<Long, Connection> attached = new TreeMap<>();

    /** The attached sessions whose results the state machines report. */
    private final Set<Long> watched = new HashSet<>();

    ClientAcknowledger(NodeContext node, SessionOpener opener, @Nullable CommandResultSource results) {
        this.node = node;
        this.outbox = new ResultOutbox(node, HeapLimit.UNSENT_RESULTS.bytes());
        this.opener = opener;
        this.results = results;
    }

    void attach(long session, Connection client) {
        attached.put(session, client);
    }

    /** Asks the state machines for an attached session's results. Only the first call wakes their loop. */
    void watch(long session) {
        if (results != null && watched.add(session)) {
            results.watch(session);
        }
    }

    void detach(long session, Connection client) {
        if (attached.remove(session, client) && watched.remove(session) && results != null) {
            results.unwatch(List.of(session));
        }
    }

    /** Prepares for an append's results. Applies back-pressure: while results wait, rejects it and returns false. */
    boolean accept(Connection client, Packet.Append append) {
        boolean isRejected = outbox.hasBacklog(client) && !AppendAdmission.isRenewal(append);
        if (isRejected) {
            node.respond(client, AppendAdmission.rejection(append, BACKLOG, 0));
        }
        return !isRejected;
    }

    @SuppressWarnings("ReferenceEquality")
    void connectionClosed(Connection client) {
        outbox.connectionClosed(client);
        List<Long> sessions = new ArrayList<>();
        for (Map.Entry<Long, Connection> entry : attached.entrySet()) {
            if (entry.getValue() == client) {
                sessions.add(entry.getKey());
            }
        }
        for (Long session : sessions) {
            attached.remove(session);
            watched.remove(session);
        }
        if (results != null && !sessions.isEmpty()) {
            results.unwatch(sessions);
        }
    }

    void applied(List<LogEntry> entries) {
        Session.@Nullable Run run = null;
        long session = 0;
        for (EntryRun next : Entries.runsOf(entries)) {
            LogEntry entry = next.first();
            if (entry.kind() == EntryKind.SESSION) {
                opener.opened(entry.session(), entry.index());
            }
            if (SessionTable.isClosing(entry)) {
                acknowledge(session, run); // the session's last entries come first
                run = null;
                send(entry.session(), new Packet.AppendRefused(entry.session(), 0, CLOSED, 0));
            } else if (entry.kind() == EntryKind.NOOP) {
                acknowledge(entry.session(), new Session.Run(0, 0, entry.index(), entry.term()));
            }
            if (entry.sequence() == 0 || entry.machine() != 0 || !attached.containsKey(entry.session())) {
                continue; // commands are acknowledged when the state machine applies them
            }
            if (run != null && session == entry.session() && follows(run, entry)) {
                run = new Session.Run(run.firstSequence(), run.count() + next.size(), run.firstIndex(), run.term());
                continue;
            }
            acknowledge(session, run);
            session = entry.session();
            run = new Session.Run(entry.sequence(), next.size(), entry.index(), entry.term());
        }
        acknowledge(session, run);
    }

    private static boolean follows(Session.Run run, LogEntry entry) {
        return entry.sequence() == run.lastSequence() + 1
                && entry.index() == run.firstIndex() + run.count()
                && entry.term() == run.term();
    }

    private void acknowledge(long session, Session.@Nullable Run run) {
        Connection client = attached.get(session);
        if (run != null && client != null) {
            node.respond(client, acknowledgement(session, run));
        }
    }

    static Packet.Appended acknowledgement(long session, Session.Run run) {
        return new Packet.Appended(session, run.firstSequence(), run.count(), run.firstIndex(), run.term());
    }

    /** Sends the packet to the session's client, if that is connected here. */
    void send(long session, Packet packet) {
        Connection client = attached.get(session);
        if (client != null && packet instanceof Packet.CommandResults outcomes) {
            outbox.send(client, outcomes);
        } else if (client != null) {
            node.respond(client, packet);
        }
    }

    void rejectAll(Packet.Refusal reason) {
        attached.forEach((session, client) -> node.respond(client, new Packet.AppendRefused(session, 0, reason, 0)));
    }
}
