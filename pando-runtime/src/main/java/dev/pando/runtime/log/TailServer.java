package dev.pando.runtime.log;

import dev.pando.CompactedException;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.channel.ClientShare;
import dev.pando.internal.channel.ClientShare.Resource;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Streams committed entries to clients connected to this member. Each such stream is called a tail. Runs on the node's
 * loop.
 */
public final class TailServer {
    private static final int MAX_PACKET_BYTES = 512 << 10;
    private static final int MAX_PER_CONNECTION = 64;

    /**
     * How many times the read index is requested, spread over two election timeouts. By then the client has moved to a
     * member with a leader, if there is one, instead of taking this member's log for complete.
     */
    private static final int ATTEMPTS = 40;

    private final NodeContext node;
    private final LeaderRequests leaderRequests;
    private final EntryDispatcher dispatcher;

    // Looked up by identity, never iterated.
    private final IdentityHashMap<Connection, Map<Long, Tailing>> tails = new IdentityHashMap<>();

    public TailServer(NodeContext node, LeaderRequests leaderRequests, EntryDispatcher dispatcher) {
        this.node = node;
        this.leaderRequests = leaderRequests;
        this.dispatcher = dispatcher;
    }

    public void begin(Connection connection, ClientShare share, Packet.Tail tail) {
        Map<Long, Tailing> own = tails.computeIfAbsent(connection, c -> new TreeMap<>());
        String problem = own.size() >= MAX_PER_CONNECTION || own.containsKey(tail.requestId())
                ? "A connection may have at most " + MAX_PER_CONNECTION + " tails, each with its own request id."
                : tail.fromIndex() < 1 || tail.creditBytes() < 0
                        ? "The start index must be at least 1, not " + tail.fromIndex() + "."
                        : null;
        if (problem != null) {
            reject(connection, tail, Packet.Refusal.Code.INVALID, problem);
            return;
        }
        if (!share.hasCapacity(Resource.TAILS)) {
            reject(connection, tail, Packet.Refusal.Code.BUSY, "The host serves too many tails; close some, or retry.");
            return;
        }
        share.add(Resource.TAILS, 1);
        Tailing tailing = new Tailing(connection, share, tail);
        own.put(tail.requestId(), tailing);
        if (tail.follow()) {
            tailing.begin(Long.MAX_VALUE);
        } else {
            requestEndIndex(tailing, ATTEMPTS);
        }
    }

    private void reject(Connection connection, Packet.Tail tail, Packet.Refusal.Code code, String detail) {
        connection.send(node.group(), Rejections.response(tail.requestId(), code, detail));
    }

    /**
     * Ends the tail at the read index, so that the client gets everything committed before its request even if this
     * member lags. If no leader responds, the tail ends at this member's applied index.
     */
    private void requestEndIndex(Tailing tailing, int attempts) {
        leaderRequests.handle(new Packet.ReadIndex(node.nextRequestId(), false, false), response -> {
            if (response instanceof Packet.ReadIndexReply reply) {
                tailing.begin(reply.index());
            } else if (attempts == 0 || node.isStopped()) {
                tailing.begin(node.appliedIndex());
            } else {
                node.loop()
                        .schedule(
                                2 * node.config().electionTimeoutNanos() / ATTEMPTS,
                                () -> requestEndIndex(tailing, attempts - 1));
            }
        });
    }

    public void credit(Connection connection, Packet.TailCredit credit) {
        Tailing tailing = tails.getOrDefault(connection, Map.of()).get(credit.requestId());
        if (tailing != null && credit.bytes() > 0) {
            tailing.credit(credit.bytes());
        }
    }

    public void cancel(Connection connection, Packet.TailCancel cancel) {
        Map<Long, Tailing> own = tails.get(connection);
        Tailing tailing = own == null ? null : own.remove(cancel.requestId());
        if (tailing != null) {
            tailing.close();
        }
    }

    public List<Packet.Tail> openTails(Connection connection) {
        return tails.getOrDefault(connection, Map.of()).values().stream()
                .map(tailing -> tailing.tail)
                .toList();
    }

    public void connectionClosed(Connection connection) {
        Map<Long, Tailing> own = tails.remove(connection);
        if (own != null) {
            own.values().forEach(Tailing::close);
        }
    }

    /** One tail of the log. It has no feed until its last index is known. */
    private final class Tailing {
        private final Connection connection;
        private final ClientShare share;
        private final Packet.Tail tail;
        private long credit;
        private boolean closed;
        private EntryDispatcher.@Nullable Feed feed;

        Tailing(Connection connection, ClientShare share, Packet.Tail tail) {
            this.connection = connection;
            this.share = share;
            this.tail = tail;
            this.credit = tail.creditBytes();
        }

        void begin(long lastIndex) {
            if (!closed) {
                ToConnection sink = new ToConnection(connection, tail.requestId());
                feed = dispatcher.feed(tail.fromIndex(), lastIndex, sink);
                feed.credit(credit);
            }
        }

        void credit(long bytes) {
            if (feed == null) {
                credit += bytes;
            } else {
                feed.credit(bytes);
            }
        }

        void close() {
            closed = true;
            share.add(Resource.TAILS, -1);
            if (feed != null) {
                feed.close();
            }
        }
    }

    /** Sends entries to a client. Called on the callback loop. */
    private final class ToConnection implements EntryDispatcher.Sink {
        private final Connection connection;
        private final long requestId;
        private long lastIndex;

        ToConnection(Connection connection, long requestId) {
            this.connection = connection;
            this.requestId = requestId;
        }

        @Override
        public void accept(List<LogEntry> entries) {
            List<LogEntry> packet = new ArrayList<>();
            long bytes = 0;
            for (LogEntry entry : entries) {
                packet.add(entry);
                bytes += entry.length();
                lastIndex = entry.index();
                if (bytes >= MAX_PACKET_BYTES) {
                    send(packet);
                    packet = new ArrayList<>();
                    bytes = 0;
                }
            }
            if (!packet.isEmpty()) {
                send(packet);
            }
        }

        private void send(List<LogEntry> entries) {
            try {
                sendOrClose(new Packet.TailEntries(requestId, List.copyOf(entries)));
            } catch (IllegalArgumentException tooLarge) {
                // An entry was written under a higher limit. The client resumes over a connection that carries it.
                entries.forEach(entry -> node.entryLimit().widenClientConnections(entry.payloadLength()));
                connection.close();
            }
        }

        /** Closing prevents a silent gap or an endless wait: the client resumes over a new connection. */
        private void sendOrClose(Packet packet) {
            if (!connection.send(node.group(), packet)) {
                connection.close();
            }
        }

        @Override
        public void ended(@Nullable Throwable cause) {
            if (cause == null) {
                sendOrClose(new Packet.TailEnd(requestId, lastIndex));
            } else if (cause instanceof CompactedException compacted) {
                String detail = String.valueOf(compacted.getMessage());
                sendOrClose(new Packet.Compacted(requestId, compacted.snapshotIndex(), detail, compacted.firstIndex()));
            } else {
                connection.close();
            }
        }
    }
}
