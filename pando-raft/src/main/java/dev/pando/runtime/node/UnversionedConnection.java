package dev.pando.runtime.node;

import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.Principal;
import java.util.List;
import java.util.Optional;

/**
 * Wraps an inbound connection at protocol level 2 or 3, and leaves out the parts of a state machine's status that need
 * level 4. Used on the threads that use the wrapped connection.
 */
record UnversionedConnection(Connection connection) implements Connection {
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
        Packet.MachinesStatus all = status.machines();
        if (all == null || all.details().isEmpty()) {
            return packet;
        }
        List<Packet.MachineStatus> details = all.details().stream()
                .map(UnversionedConnection::withoutVersions)
                .toList();
        return status.withMachines(
                new Packet.MachinesStatus(all.appliedIndex(), all.haltedIndex(), all.trouble(), details));
    }

    private static Packet.MachineStatus withoutVersions(Packet.MachineStatus status) {
        Packet.MachineRef machine =
                new Packet.MachineRef(status.machine().name(), status.machine().kind());
        return new Packet.MachineStatus(machine, status.state(), status.haltedIndex(), status.trouble());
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
    public long transferProgress() {
        return connection.transferProgress();
    }

    @Override
    public String remoteAddress() {
        return connection.remoteAddress();
    }

    @Override
    public Optional<Principal> principal() {
        return connection.principal();
    }

    @Override
    public void close() {
        connection.close();
    }
}
