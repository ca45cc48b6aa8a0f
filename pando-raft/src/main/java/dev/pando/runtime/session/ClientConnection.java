package dev.pando.runtime.session;

import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * A client's connection, as the rest of the node sees it. A client knows its session by a number that it has drawn at random, and tells nobody
 * but members. In the log, which others read, the session has a digest of that number for its id: so nobody can append in it who has seen it
 * there, nor in a member's, whose id is no digest of anything.
 *
 * <p>What the client says is translated by {@link #heard}, what it is told by this connection. Owned by the node's loop, but for what has
 * nothing to do with sessions.
 */
public final class ClientConnection implements Connection {
    private final Connection connection;
    private final ObjLongConsumer<Connection> forgotten;
    private final MessageDigest digest = sha256();

    /** The client's numbers, by the ids in the log: of the sessions that were used last. */
    private final Map<Long, Long> numbers = new LinkedHashMap<>(4, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
            boolean isOver = size() > SessionTable.MAX_CLIENT_SESSIONS;
            if (isOver) {
                forgotten.accept(ClientConnection.this, eldest.getKey());
            }
            return isOver;
        }
    };

    /** @param forgotten hears of sessions, by their ids in the log, that the client has not used for so long that it is told nothing more of them */
    public ClientConnection(Connection connection, ObjLongConsumer<Connection> forgotten) {
        this.connection = connection;
        this.forgotten = forgotten;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256.", e);
        }
    }

    /** The id in the log of the session that a client knows by this number. */
    public long idOf(long number) {
        byte[] bytes =
                digest.digest(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
        return ByteBuffer.wrap(bytes).getLong();
    }

    /** What the client has said, with the ids that the log has. */
    public Packet heard(Packet packet) {
        if (packet instanceof Packet.Append append) {
            return new Packet.Append(
                    use(append.session()),
                    append.opened(),
                    append.firstSequence(),
                    append.forwarded(),
                    append.machine(),
                    append.payloads());
        } else if (packet instanceof Packet.OpenSession open) {
            return new Packet.OpenSession(
                    open.requestId(), use(open.session()), open.owner(), open.ttlMs(), open.forwarded());
        }
        return packet;
    }

    private long use(long number) {
        long id = idOf(number);
        numbers.put(id, number);
        return id;
    }

    /** What the client is told, with its own numbers. */
    private Packet told(Packet packet) {
        if (packet instanceof Packet.Appended run) {
            return new Packet.Appended(
                    numberOf(run.session()), run.firstSequence(), run.count(), run.firstIndex(), run.term());
        } else if (packet instanceof Packet.CommandResults results) {
            return new Packet.CommandResults(numberOf(results.session()), results.firstSequence(), results.outcomes());
        } else if (packet instanceof Packet.AppendRefused refused) {
            return new Packet.AppendRefused(
                    numberOf(refused.session()), refused.firstSequence(), refused.refusal(), refused.expected());
        } else if (packet instanceof Packet.SessionOpened opened) {
            return new Packet.SessionOpened(opened.requestId(), numberOf(opened.session()), opened.index());
        }
        return packet;
    }

    /** 0, which is no session, if the client has used so many others since that it can't wait for anything in this one. */
    private long numberOf(long id) {
        return numbers.getOrDefault(id, 0L);
    }

    @Override
    public boolean send(long group, Packet packet) {
        return connection.send(group, told(packet));
    }

    @Override
    public boolean gather(long group, Packet packet) {
        return connection.gather(group, told(packet));
    }

    @Override
    public void flush() {
        connection.flush();
    }

    @Override
    public long queuedBytes() {
        return connection.queuedBytes();
    }

    @Override
    public String remoteAddress() {
        return connection.remoteAddress();
    }

    @Override
    public void close() {
        connection.close();
    }
}
