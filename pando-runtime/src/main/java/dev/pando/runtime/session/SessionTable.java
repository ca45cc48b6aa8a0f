package dev.pando.runtime.session;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.LongMap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * All sessions at one position in the log (§6.3). The table depends only on the entries up to that position, so every
 * member has the same one. It holds up to {@link #MAX_CLIENT_SESSIONS} client sessions, and one session per member of
 * the configuration. A client session expires when it has had no entry for its time to live, measured in replicated
 * time: the leader's timestamps in the entries. An entry first renews its own session, and then its timestamp expires
 * the others. Opening a session in a full table evicts the least recently used one; from protocol level 2 on, the
 * leader prevents that by closing one first (see {@link EvictionPolicy}). Not thread-safe.
 *
 * <p>A leader appends a session's entry only if the table at the end of its log says that the entry's sequence number
 * is next. Every log is a prefix that some leader extended by this rule, so sequence numbers are consecutive in every
 * log: each takes effect once, and a duplicate never reaches the log.
 *
 * <p>A leader need not expire sessions with each entry. Calling {@link #expire} at two times equals calling it at the
 * later one, provided that no session is used in between. So the leader only has to expire with the time of its last
 * entry before each use of the table.
 */
public final class SessionTable {
    static final int MAX_CLIENT_SESSIONS = 4096;

    /** The bounds of the time to live that a client may request, in replicated time. */
    static final long MIN_CLIENT_TTL_MS = 1_000;

    static final long MAX_CLIENT_TTL_MS = 24 * 60 * 60 * 1_000;

    /** The payload of an entry that closes a session. */
    private static final byte CLOSE = 1;

    // The iteration order of this map never affects a result.
    private final LongMap<Session> sessions = new LongMap<>();
    private int clientSessions;

    /** A lower bound on the next expiry, in replicated time. Before it, no search is needed. */
    private long earliestExpiryMs = Long.MAX_VALUE;

    /**
     * Builds the entry that opens a session.
     *
     * @param ttlMs the requested time to live; clamped here, before it is logged, so that members agree on it even if
     *     their bounds differ
     */
    public static Proposal opening(long session, @Nullable MemberId owner, long ttlMs) {
        ByteBuffer payload = ByteBuffer.allocate(owner == null ? Long.BYTES : 2 * Long.BYTES);
        if (owner == null) {
            payload.putLong(Math.max(MIN_CLIENT_TTL_MS, Math.min(MAX_CLIENT_TTL_MS, ttlMs)));
        } else {
            payload.putLong(owner.high()).putLong(owner.low());
        }
        return new Proposal(EntryKind.SESSION, session, 0, 0, payload.array());
    }

    /** Builds the entry that keeps an idle client's session alive. */
    public static Proposal renewal(long session) {
        return new Proposal(EntryKind.NOOP, session, 0, 0, new byte[0]);
    }

    /** Builds the entry that ends a client's session. Needs protocol level 2. */
    public static Proposal closing(long session) {
        return new Proposal(EntryKind.NOOP, session, 0, 0, new byte[] {CLOSE});
    }

    /** Returns whether the entry was built by {@link #closing}. */
    public static boolean isClosing(LogEntry entry) {
        return entry.kind() == EntryKind.NOOP
                && entry.session() != 0
                && entry.sequence() == 0
                && entry.payloadLength() == 1
                && entry.payload()[0] == CLOSE;
    }

    public static SessionTable of(List<Session> sessions) {
        SessionTable table = new SessionTable();
        table.replaceAll(sessions);
        return table;
    }

    /** Replaces this table's contents with a copy of the other's. */
    public void replaceWith(SessionTable other) {
        replaceAll(other.copy().sorted());
    }

    private void replaceAll(List<Session> others) {
        sessions.clear();
        clientSessions = 0;
        earliestExpiryMs = Long.MAX_VALUE;
        for (Session session : others) {
            put(session);
        }
    }

    public List<Session> sorted() {
        return sessions.values().stream()
                .sorted(Comparator.comparingLong(Session::id))
                .toList();
    }

    public SessionTable copy() {
        SessionTable copy = new SessionTable();
        for (Session session : sessions.values()) {
            copy.put(session.copy());
        }
        return copy;
    }

    private void put(Session session) {
        sessions.put(session.id(), session);
        clientSessions += session.owner() == null ? 1 : 0;
        earliestExpiryMs = Math.min(earliestExpiryMs, session.expiresMs());
    }

    public @Nullable Session get(long id) {
        return sessions.get(id);
    }

    /** Returns a member's session, or null if it has none. Takes linear time. */
    public @Nullable Session ownedBy(MemberId member) {
        for (Session session : sessions.values()) {
            if (member.equals(session.owner())) {
                return session;
            }
        }
        return null;
    }

    /** Returns whether the limit on client sessions is reached. */
    public boolean isFull() {
        return clientSessions == MAX_CLIENT_SESSIONS;
    }

    /** Returns the client sessions, in no particular order. */
    List<Session> clients() {
        return sessions.values().stream().filter(s -> s.owner() == null).toList();
    }

    int size() {
        return sessions.size();
    }

    /** Applies the next entries of the log. */
    public void apply(EntryRun run) {
        LogEntry entry = run.first();
        long timeMs = entry.timeMs();
        switch (entry.kind()) {
            case NOOP -> {
                if (isClosing(entry)) {
                    close(sessionOf(entry).id());
                } else if (entry.session() != 0) {
                    sessionOf(entry).renew(entry.index(), timeMs);
                }
            }
            case CONFIG -> retainOwners(Configuration.decode(entry.payload()));
            case SESSION -> open(entry.session(), entry.payload(), entry.index(), timeMs);
            case DATA -> {
                if (entry.session() != 0) {
                    sessionOf(entry).append(entry.sequence(), run.size(), entry.index(), entry.term(), timeMs);
                }
            }
        }
        expire(timeMs);
    }

    /** Returns an entry's session, which must exist: the leader checked it against all earlier expiries. */
    private Session sessionOf(LogEntry entry) {
        Session session = sessions.get(entry.session());
        if (session == null) {
            throw new IllegalStateException(String.format(
                    Locale.ROOT,
                    "Index %d belongs to session %x, which is not open: the log violates an invariant.",
                    entry.index(),
                    entry.session()));
        }
        return session;
    }

    /**
     * Opens a session at this index. Expired sessions are removed first, so no live session is evicted needlessly.
     *
     * @param payload the payload built by {@link #opening}
     */
    public void open(long id, byte[] payload, long index, long timeMs) {
        expire(timeMs);
        ByteBuffer in = ByteBuffer.wrap(payload);
        MemberId owner = payload.length == Long.BYTES ? null : new MemberId(in.getLong(), in.getLong());
        if (sessions.get(id) != null) {
            throw new IllegalStateException(String.format(
                    Locale.ROOT,
                    "Session %x is opened again at index %d: the log breaks the rule that it is opened once.",
                    id,
                    index));
        }
        if (owner != null) {
            // A restarted member has forgotten the appends that its earlier session had in flight.
            sessions.removeIf(s -> owner.equals(s.owner()));
        } else if (isFull()) {
            evictOldestClient();
        }
        put(new Session(id, owner, owner == null ? in.getLong() : 0, index, timeMs));
    }

    /** Removes an open session. */
    public void close(long id) {
        Session closed = sessions.remove(id);
        if (closed != null && closed.owner() == null) {
            clientSessions--;
        }
    }

    /** Removes the client sessions that have expired by this replicated time. */
    public void expire(long timeMs) {
        if (timeMs < earliestExpiryMs) {
            return;
        }
        earliestExpiryMs = Long.MAX_VALUE;
        sessions.removeIf(session -> {
            boolean isExpired = session.expiresMs() <= timeMs;
            if (isExpired) {
                clientSessions--;
            } else {
                earliestExpiryMs = Math.min(earliestExpiryMs, session.expiresMs());
            }
            return isExpired;
        });
    }

    /** Removes the sessions of members that are no longer in the configuration. */
    public void retainOwners(Configuration configuration) {
        sessions.removeIf(session -> isEndedBy(configuration, session));
    }

    /** Returns the sessions that {@link #retainOwners} would remove. */
    public List<Session> endedBy(Configuration configuration) {
        List<Session> ended = new ArrayList<>();
        for (Session session : sessions.values()) {
            if (isEndedBy(configuration, session)) {
                ended.add(session);
            }
        }
        return ended;
    }

    private static boolean isEndedBy(Configuration configuration, Session session) {
        MemberId owner = session.owner();
        return owner != null && !configuration.contains(owner);
    }

    private void evictOldestClient() {
        Session oldest = null;
        for (Session session : sessions.values()) {
            if (session.owner() == null && (oldest == null || session.lastIndex() < oldest.lastIndex())) {
                oldest = session;
            }
        }
        if (oldest != null) {
            close(oldest.id());
        }
    }
}
