package dev.pando.runtime.append;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes requests to open or close a session to the leader, and responds to a client once this member has applied the
 * entry that opens its session. Runs on the node's loop.
 */
final class SessionOpener {
    private final NodeContext node;
    private final SessionTable sessions;
    private final MemberSession memberSession;
    private final AppendAdmission admission;

    /** The clients that wait for a session to open, by session id. */
    private final Map<Long, Request> pending = new TreeMap<>();

    /** Sessions whose open request was forwarded, by the id of that request. */
    private final Map<Long, Long> forwarded = new HashMap<>();

    private record Request(Connection client, long id) {}

    SessionOpener(NodeContext node, SessionTable sessions, MemberSession memberSession, AppendAdmission admission) {
        this.node = node;
        this.sessions = sessions;
        this.memberSession = memberSession;
        this.admission = admission;
    }

    void fromClient(Connection client, Packet.OpenSession open) {
        Session known = sessions.get(open.session());
        if (known != null) {
            node.respond(client, new Packet.SessionOpened(open.requestId(), open.session(), known.openedIndex()));
            return;
        }
        pending.put(open.session(), new Request(client, open.requestId()));
        route(open.session(), null, open.ttlMs());
    }

    void fromMember(Connection connection, MemberId sender, Packet.OpenSession open) {
        Consumer<Packet.Refusal> reject =
                reason -> node.respond(connection, new Packet.Refused(open.requestId(), reason));
        MemberId owner = open.owner();
        if (owner != null && !owner.equals(sender)) {
            reject.accept(Rejections.invalid("A member may open sessions only for itself and for its clients."));
        } else {
            admission.proposeSession(open.session(), owner, open.ttlMs(), reject);
        }
    }

    void route(long session, @Nullable MemberId owner, long ttlMs) {
        if (node.isLeader()) {
            admission.proposeSession(session, owner, ttlMs, reason -> reject(session, reason));
            return;
        }
        long requestId = node.nextRequestId();
        if (node.sendToLeader(new Packet.OpenSession(requestId, session, owner, ttlMs, true))) {
            forwarded.put(requestId, session);
        } else {
            reject(session, node.rejections().noLeader());
        }
    }

    /** Handles a request to close a session, from a client or from the member that forwards it. */
    void close(Connection sender, Packet.CloseSession close) {
        Packet.Append request = new Packet.Append(close.session(), close.opened(), 0, false, 0, List.of());
        if (node.isLeader() || close.forwarded()) {
            admission.proposeClose(request, rejection -> node.respond(sender, rejection));
        } else if (!node.sendToLeader(new Packet.CloseSession(close.session(), close.opened(), true))) {
            node.respond(
                    sender, AppendAdmission.rejection(request, node.rejections().noLeader(), 0));
        }
    }

    boolean rejected(Packet.Refused rejection) {
        Long session = forwarded.remove(rejection.requestId());
        if (session == null) {
            return false;
        }
        reject(session, rejection.refusal());
        return true;
    }

    private void reject(long session, Packet.Refusal reason) {
        if (session == memberSession.id()) {
            memberSession.rejected(reason);
            return;
        }
        Request request = pending.remove(session);
        if (request != null) {
            node.respond(request.client(), new Packet.Refused(request.id(), reason));
        }
    }

    void opened(long session, long index) {
        forwarded.values().removeIf(id -> id == session);
        Request request = pending.remove(session);
        if (request != null) {
            node.respond(request.client(), new Packet.SessionOpened(request.id(), session, index));
        }
    }

    void rejectAll(Packet.Refusal reason) {
        forwarded.clear();
        pending.values().forEach(request -> node.respond(request.client(), new Packet.Refused(request.id(), reason)));
        pending.clear();
    }

    @SuppressWarnings("ReferenceEquality")
    void detach(long session, Connection client) {
        Request request = pending.get(session);
        if (request != null && request.client() == client) {
            pending.remove(session);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    void connectionClosed(Connection client) {
        pending.values().removeIf(request -> request.client() == client);
    }
}
