package dev.pando.runtime.node;

import dev.pando.runtime.context.ForwardingConnection;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.List;

/**
 * A client or member at protocol level 2 or 3 cannot decode the versions of state machines, which level 4 adds to a
 * status response. This class wraps the inbound connection from such a peer, and removes those fields from each status
 * that is sent. Used on the threads that use the wrapped connection.
 */
final class UnversionedConnection extends ForwardingConnection {
    UnversionedConnection(Connection connection) {
        super(connection);
    }

    @Override
    public boolean send(long group, Packet packet) {
        return connection.send(group, rewrite(packet));
    }

    @Override
    public boolean gather(long group, Packet packet) {
        return connection.gather(group, rewrite(packet));
    }

    private static Packet rewrite(Packet packet) {
        if (!(packet instanceof Packet.StatusReply status)) {
            return packet;
        }
        Packet.MachinesStatus machines = status.machines();
        if (machines == null || machines.details().isEmpty()) {
            return packet;
        }
        List<Packet.MachineStatus> details = machines.details().stream()
                .map(UnversionedConnection::withoutVersions)
                .toList();
        return status.withMachines(new Packet.MachinesStatus(
                machines.appliedIndex(), machines.haltedIndex(), machines.trouble(), details));
    }

    private static Packet.MachineStatus withoutVersions(Packet.MachineStatus status) {
        Packet.MachineRef machine =
                new Packet.MachineRef(status.machine().name(), status.machine().kind());
        return new Packet.MachineStatus(machine, status.state(), status.haltedIndex(), status.trouble());
    }
}
