package dev.pando.jdbc.internal.server;

import dev.pando.Member;
import dev.pando.access.AccessControl;
import dev.pando.access.AccessControlled;
import dev.pando.access.Caller;
import dev.pando.internal.service.SqlPort;
import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.jdbc.internal.wire.Ending;
import dev.pando.jdbc.internal.wire.SessionChannel;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits the sessions of a member's clients, and passes each frame to its session. Every session has a thread, because
 * SQLite blocks its caller. Thread-safe.
 */
public final class ClientSessions implements SqlPort.Server, AccessControl.OpenRequests {
    private static final Logger log = LoggerFactory.getLogger(ClientSessions.class);

    private static final long HEAP_BYTES_PER_SESSION = 2 << 20;
    private static final int MAX_SESSIONS = 1_000;

    /** Longer than a commit that was sent waits for its outcome after an abort. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(6);

    private final MemberDatabase database;
    private final AccessControl access;
    private final int maxSessions;
    private final SessionMemory.Budgets budgets;

    /** Guarded by this. */
    private final Set<ServedSession> open = new LinkedHashSet<>();

    /** Guarded by this. */
    private boolean isStopped;

    private ClientSessions(MemberDatabase database, AccessControl access, long heapBytes) {
        this.database = database;
        this.access = access;
        this.maxSessions = Math.clamp(heapBytes / HEAP_BYTES_PER_SESSION, 1, MAX_SESSIONS);
        this.budgets = new SessionMemory.Budgets(heapBytes);
    }

    /** Starts serving on the member's port. The size of the heap bounds the sessions and their memory. */
    public static ClientSessions serve(Member member, MemberDatabase database, long heapBytes) {
        AccessControl access = ((AccessControlled) member).accessControl();
        ClientSessions sessions = new ClientSessions(database, access, heapBytes);
        access.register(sessions);
        ((SqlPort) member).serveSql(sessions);
        return sessions;
    }

    @Override
    public SqlPort.Client accept(Connection connection, Caller caller) {
        return new Client(connection, caller);
    }

    /** The sessions on one connection, which come from one process. */
    private final class Client implements SqlPort.Client {
        private final Connection connection;
        private final Caller caller;
        private final Map<Long, ServedSession> sessions = new ConcurrentHashMap<>();

        Client(Connection connection, Caller caller) {
            this.connection = connection;
            this.caller = caller;
        }

        @Override
        public void received(Packet.Sql frame) {
            ServedSession session = sessions.get(frame.session());
            if (session != null) {
                session.received(frame);
            } else if (frame.kind() == Packet.Sql.Kind.OPEN) {
                try {
                    begin(frame.session());
                } catch (Ending rejection) {
                    SessionChannel.senderOn(connection).accept(rejection.toFrame(frame.session()));
                }
            }
        }

        private void begin(long id) throws Ending {
            SessionAccess rights = SessionAccess.admit(access, caller);
            if (!database.isValid()) {
                throw new Ending(Ending.Cause.UNAVAILABLE, "The member is not ready. " + database.describeReadiness());
            }
            SessionMemory memory = new SessionMemory(budgets, rights.mayWrite());
            ServedSession session = new ServedSession(id, connection, database, rights, memory);
            add(session);
            sessions.put(id, session);
            Runnable forget = () -> {
                sessions.remove(id);
                remove(session);
            };
            try {
                database.environment.start("pando-sql " + caller.address(), () -> session.run(forget));
            } catch (OutOfMemoryError e) {
                forget.run();
                throw new Ending(Ending.Cause.FULL, "The member cannot start a further thread.");
            }
        }

        @Override
        public void closed() {
            sessions.values().forEach(session -> session.stop(new Ending(Ending.Cause.LOST, "The client has gone.")));
        }
    }

    private synchronized void add(ServedSession session) throws Ending {
        if (isStopped) {
            throw stopping();
        }
        if (open.size() == maxSessions) {
            throw new Ending(
                    Ending.Cause.FULL,
                    "The member already serves " + maxSessions + " connections of clients, which is its limit. Use"
                            + " smaller pools, or give it 2 MiB of heap for each, up to " + MAX_SESSIONS + ".");
        }
        open.add(session);
    }

    private synchronized void remove(ServedSession session) {
        open.remove(session);
        notifyAll();
    }

    private synchronized List<ServedSession> all() {
        return List.copyOf(open);
    }

    private static Ending stopping() {
        return new Ending(Ending.Cause.UNAVAILABLE, "The member is stopping.");
    }

    @Override
    public void recheck() {
        all().forEach(ServedSession::stopIfDenied);
    }

    /** Ends all sessions before the member stops, so that each client learns the outcome of its running call. */
    public synchronized void stop() {
        isStopped = true;
        open.forEach(session -> session.stop(stopping()));
        long endNanos = database.environment.nowNanos() + STOP_TIMEOUT.toNanos();
        try {
            while (!open.isEmpty() && endNanos > database.environment.nowNanos()) {
                TimeUnit.NANOSECONDS.timedWait(this, endNanos - database.environment.nowNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!open.isEmpty()) {
            log.warn("The member stops while {} sessions of clients are still running a call.", open.size());
        }
    }
}
