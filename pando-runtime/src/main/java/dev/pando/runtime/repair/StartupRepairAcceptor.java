package dev.pando.runtime.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.peer.LoopHandlers;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.LogRepair;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections at the member's address during {@link StartupRepair}. It admits only members that are repairing
 * their own logs, and serves them stored entries. The handshake runs on a transport thread, and requests run on the
 * repair's event loop.
 */
public final class StartupRepairAcceptor implements Transport.Acceptor {
    private final EventLoop loop;
    private final Identity identity;
    private final long incarnation;
    private final int highestLevel;
    private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;
    private @Nullable LogRepair repair;

    public StartupRepairAcceptor(EventLoop loop, Identity identity, long incarnation, int highestLevel) {
        this.highestLevel = highestLevel;
        this.loop = loop;
        this.identity = identity;
        this.incarnation = incarnation;
    }

    /** Sets the log to serve entries from. Called on the event loop. */
    void attach(LogRepair opened) {
        repair = opened;
    }

    /** Ends the accepted connections and rejects new ones, since the port may stay bound for the member. */
    void close() {
        isClosed = true;
        connections.forEach(Connection::close);
    }

    @Override
    public int highestLevel() {
        return highestLevel;
    }

    @Override
    public Verdict greet(Hello hello) {
        ClusterId cluster = identity.cluster();
        MemberId member = identity.member();
        boolean isRepairing =
                hello.sender() == null && hello.isOfMember() && hello.cluster().equals(cluster);
        if (hello.incarnation() == incarnation) {
            return new Verdict.Refusal(Verdict.Code.ITSELF, "A member cannot connect to itself.");
        }
        if (!isRepairing || isClosed) {
            return new Verdict.Refusal(
                    Verdict.Code.CLOSED,
                    "Member " + member.brief() + " is still starting: its log is being repaired. Retry later.");
        }
        // No member can join through this one, so a check of the policy would be pointless.
        return new Verdict.Welcome(
                highestLevel,
                cluster,
                member,
                0,
                incarnation,
                0,
                0,
                Descent.NONE,
                0,
                /* expectsPolicy= */ Optional.of(false));
    }

    @Override
    public ConnectionHandler accepted(Connection connection, Hello hello) {
        connections.add(connection);
        if (isClosed) {
            connection.close();
        }
        return LoopHandlers.on(loop, new ConnectionHandler() {
            @Override
            public void opened(Connection opened, Verdict.Welcome welcome) {
                // Called only on the side that opened the connection.
            }

            @Override
            public void received(Connection from, long group, Packet packet) {
                if (packet instanceof Packet.ReadStored read) {
                    from.send(group, respond(read, hello.maxLevel()));
                } else {
                    from.close();
                }
            }

            @Override
            public void closed(Connection old, CloseReason reason) {
                connections.remove(connection);
            }
        });
    }

    /** @param level the requester's highest protocol level; entries that it could not read are not served */
    private Packet respond(Packet.ReadStored read, int level) {
        LogRepair stored = repair;
        try {
            List<LogEntry> entries = stored == null || stored.level() > level
                    ? List.of()
                    : stored.read(read.fromIndex(), read.toIndex(), Packet.ReadStored.MAX_BYTES);
            long termBefore = stored == null ? 0 : stored.termAt(read.fromIndex() - 1);
            boolean isKnown = !entries.isEmpty() && (termBefore > 0 || read.fromIndex() == 1);
            return isKnown
                    ? new Packet.Stored(read.requestId(), termBefore, entries, 0, 0)
                    : RepairRequestHandler.notStored(read);
        } catch (IOException e) {
            return RepairRequestHandler.notStored(read);
        }
    }
}
