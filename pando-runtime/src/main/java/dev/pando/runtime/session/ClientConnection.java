package dev.pando.runtime.session;

import dev.pando.runtime.context.ForwardingConnection;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Wraps a client's connection and translates between the client's session numbers and the session ids in the log. A
 * client identifies its session by a secret random number, which it sends only to members. The log, which other clients
 * can read, holds a digest of that number. So reading the log does not let a client append in another client's session,
 * nor in a member's session, whose id is not a digest.
 *
 * <p>{@link #fromClient} translates incoming packets; sending translates outgoing ones. Runs on the node's loop, except
 * for packets that have no session.
 *
 * <p>Sessions are not bound to certificates, which are renewed, shared or absent. Without TLS, the number is visible on
 * the network.
 */
public final class ClientConnection extends ForwardingConnection {
    private final ObjLongConsumer<Connection> onEvicted;
    private final MessageDigest digest = sha256();

    /** Maps log ids to the client's numbers, for the most recently used sessions. */
    private final Map<Long, Long> numbers = new LinkedHashMap<>(4, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
            boolean isOverLimit = size() > SessionTable.MAX_CLIENT_SESSIONS;
            if (isOverLimit) {
                onEvicted.accept(ClientConnection.this, eldest.getKey());
            }
            return isOverLimit;
        }
    };

    /** @param onEvicted receives the log id of each session that is evicted from this connection's map */
    public ClientConnection(Connection connection, ObjLongConsumer<Connection> onEvicted) {
        super(connection);
        this.onEvicted = onEvicted;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256.", e);
        }
    }

    /** Returns the log id of the session that the client knows by this number. */
    public long idOf(long number) {
        byte[] bytes =
                digest.digest(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
        return ByteBuffer.wrap(bytes).getLong();
    }

    /** Translates a packet from the client to log ids. */
    public Packet fromClient(Packet packet) {
        if (packet instanceof Packet.Append append) {
            return new Packet.Append(
                    use(append.session()),
                    append.opened(),
                    append.firstSequence(),
                    append.forwarded(),
                    append.machine(),
                    append.payloads(),
                    append.target(),
                    append.timeouts());
        } else if (packet instanceof Packet.OpenSession open) {
            return new Packet.OpenSession(
                    open.requestId(), use(open.session()), open.owner(), open.ttlMs(), open.forwarded());
        } else if (packet instanceof Packet.CloseSession close) {
            return new Packet.CloseSession(use(close.session()), close.opened(), close.forwarded());
        }
        return packet;
    }

    private long use(long number) {
        long id = idOf(number);
        numbers.put(id, number);
        return id;
    }

    /** Translates a packet for the client to the client's numbers. */
    private Packet toClient(Packet packet) {
        if (packet instanceof Packet.Appended run) {
            return new Packet.Appended(
                    numberOf(run.session()), run.firstSequence(), run.count(), run.firstIndex(), run.term());
        } else if (packet instanceof Packet.CommandResults results) {
            return new Packet.CommandResults(numberOf(results.session()), results.firstSequence(), results.outcomes());
        } else if (packet instanceof Packet.ResultChunk chunk) {
            return new Packet.ResultChunk(
                    numberOf(chunk.session()), chunk.sequence(), chunk.totalBytes(), chunk.offset(), chunk.bytes());
        } else if (packet instanceof Packet.AppendRefused refused) {
            return new Packet.AppendRefused(
                    numberOf(refused.session()), refused.firstSequence(), refused.refusal(), refused.expected());
        } else if (packet instanceof Packet.SessionOpened opened) {
            return new Packet.SessionOpened(opened.requestId(), numberOf(opened.session()), opened.index());
        }
        return packet;
    }

    /** Returns 0 (no session) for an evicted id: the client has used too many others to be waiting on this one. */
    private long numberOf(long id) {
        return numbers.getOrDefault(id, 0L);
    }

    @Override
    public boolean send(long group, Packet packet) {
        return connection.send(group, toClient(packet));
    }

    @Override
    public boolean gather(long group, Packet packet) {
        return connection.gather(group, toClient(packet));
    }
}
