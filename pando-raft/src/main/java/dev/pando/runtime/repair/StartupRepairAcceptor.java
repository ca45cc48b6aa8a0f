package dev.pando.runtime.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.storage.LogRepair;
import dev.pando.storage.directory.Identity;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What others hear at the member's address meanwhile: only those that mend theirs are welcome. */
public final class StartupRepairAcceptor implements Transport.Acceptor {
    private final EventLoop loop;
    private final Identity identity;
    private final long incarnation;
    private final int highestLevel;
    private @Nullable LogRepair repair;

    public StartupRepairAcceptor(EventLoop loop, Identity identity, long incarnation, int highestLevel) {
        this.highestLevel = highestLevel;
        this.loop = loop;
        this.identity = identity;
        this.incarnation = incarnation;
    }

    /** Called on the loop. */
    void attach(LogRepair opened) {
        repair = opened;
    }

    @Override
    public int highestLevel() {
        return highestLevel;
    }

    @Override
    public Verdict greet(Hello hello) {
        ClusterId cluster = identity.cluster();
        MemberId member = identity.member();
        boolean isMending =
                hello.sender() == null && hello.isOfMember() && hello.cluster().equals(cluster);
        if (hello.incarnation() == incarnation) {
            return new Verdict.Refusal(Verdict.Code.ITSELF, "A member has no need to connect to itself.");
        }
        if (!isMending) {
            return new Verdict.Refusal(
                    Verdict.Code.CLOSED,
                    "Member " + member.brief() + " is only just starting: its log is being repaired; try again.");
        }
        return new Verdict.Welcome(highestLevel, cluster, member, 0, incarnation, 0);
    }

    @Override
    public ConnectionHandler accepted(Connection connection, Hello hello) {
        return PeerConnections.on(loop, new ConnectionHandler() {
            @Override
            public void opened(Connection opened, Verdict.Welcome welcome) {
                // Only for the end that connected.
            }

            @Override
            public void received(Connection from, long group, Packet packet) {
                if (packet instanceof Packet.ReadStored read) {
                    from.send(group, answer(read, hello.maxLevel()));
                } else {
                    from.close();
                }
            }

            @Override
            public void closed(Connection old, CloseReason reason) {
                // Nothing is kept for it.
            }
        });
    }

    /** @param level the highest protocol level that whoever asks knows: what it could not read does it no good */
    private Packet answer(Packet.ReadStored read, int level) {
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
