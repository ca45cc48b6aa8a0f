package dev.pando.client.append;

import dev.pando.internal.command.Commands;
import dev.pando.transport.Packet;
import java.util.Map;
import java.util.TreeMap;

/**
 * The highest state machine versions that a client has seen committed.
 *
 * <p>During a rolling upgrade, a client may have commands that the cluster cannot apply yet. A leader with older code
 * cannot tell that a command is new, so the client checks it here before sending it. Runs on the client's event loop.
 */
final class KnownVersions {
    /** The active version of each state machine, by name. */
    private final Map<String, Integer> versions = new TreeMap<>();

    void update(Packet.StatusReply status) {
        Packet.MachinesStatus machines = status.machines();
        if (machines != null) {
            for (var detail : machines.details()) {
                versions.merge(detail.machine().name(), detail.activeVersion(), Math::max);
            }
        }
    }

    boolean allows(ClientCommand<?> command) {
        return command.requiredVersion() <= versionFor(command);
    }

    /** Describes a command that is not {@linkplain #allows allowed}. */
    String whyNot(ClientCommand<?> command) {
        String machine = command.target().name();
        return Commands.versionTooLow(machine, command.requiredVersion(), versionFor(command));
    }

    private int versionFor(ClientCommand<?> command) {
        return versions.getOrDefault(command.target().name(), 0);
    }
}
