package dev.pando.runtime.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.ManualLoop;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.LogRepair;
import dev.pando.transport.Connection;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members that are repairing their logs serve their intact entries to each other. */
final class StartupRepairAcceptorTest {
    private static final ClusterId CLUSTER = new ClusterId(1, 2);
    private static final LogEntry ENTRY = LogEntry.encode(7, 1, 1, 10, Proposal.data(new byte[3]));

    private final ManualLoop loop = new ManualLoop();

    /** A log with one entry, at a protocol level. */
    private static LogRepair log(int level) {
        return (LogRepair) Proxy.newProxyInstance(
                LogRepair.class.getClassLoader(),
                new Class<?>[] {LogRepair.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "level" -> level;
                    case "read" -> List.of(ENTRY);
                    case "termAt" -> 0L;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** Returns the response to a request for the first entry, from a peer that supports levels up to {@code level}. */
    private Packet response(int logLevel, int level) {
        Identity identity =
                new Identity(new MemberId(1, 1), CLUSTER, Identity.State.ESTABLISHED, "a:1", Admission.NONE);
        StartupRepairAcceptor acceptor = new StartupRepairAcceptor(loop, identity, 1, 2);
        acceptor.attach(log(logLevel));
        List<Packet> sent = new ArrayList<>();
        Connection connection = new Connection() {
            @Override
            public boolean send(long group, Packet packet) {
                return sent.add(packet);
            }

            @Override
            public long queuedBytes() {
                return 0;
            }

            @Override
            public String remoteAddress() {
                return "b:1";
            }

            @Override
            public void close() {
                throw new AssertionError("The connection must stay open.");
            }
        };
        acceptor.accepted(connection, new Hello(1, level, CLUSTER, null, null, 1 << 20, 1_000, 2, "", Descent.NONE))
                .received(connection, 7, new Packet.ReadStored(5, 1, 1));
        loop.runUntil(0);
        assertThat(sent).hasSize(1);
        return sent.get(0);
    }

    @Test
    void entriesAreServedOnlyToPeersThatSupportTheLogsLevel() {
        assertThat(response(1, 1)).isEqualTo(new Packet.Stored(5, 0, List.of(ENTRY), 0, 0));
        assertThat(response(2, 2)).isEqualTo(new Packet.Stored(5, 0, List.of(ENTRY), 0, 0));
        assertThat(response(2, 1)).isEqualTo(RepairRequestHandler.notStored(new Packet.ReadStored(5, 1, 1)));
    }
}
