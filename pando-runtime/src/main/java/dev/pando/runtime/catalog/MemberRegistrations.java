package dev.pando.runtime.catalog;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.format.MachineIds;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machines that each member has registered, as it last stated them. Searches among the members leave out
 * witnesses. Runs on the node's event loop.
 */
public final class MemberRegistrations {
    private final NodeContext node;
    private final Map<MemberId, List<Packet.MachineRef>> stated = new HashMap<>();

    public MemberRegistrations(NodeContext node, MachineRegistry own) {
        this.node = node;
        stated.put(node.self(), own.refs());
    }

    public void update(MemberId member, List<Packet.MachineRef> machines) {
        stated.keySet()
                .removeIf(other -> !other.equals(node.self()) && node.core().wasRemoved(other));
        stated.put(member, machines);
    }

    /** Returns whether a member is known not to have a state machine. */
    boolean lacks(MemberId member, CatalogEntry entry) {
        List<Packet.MachineRef> machines = stated.get(member);
        return machines != null && !MachineRegistry.includes(machines, entry);
    }

    /** Returns the version of a state machine that a member supports; 0 if it has stated none. */
    int versionOf(MemberId member, String name) {
        return MachineRegistry.versionIn(stated.getOrDefault(member, List.of()), name);
    }

    /** Returns each versioned state machine as the member with its highest version has stated it. */
    Collection<Packet.MachineRef> newest() {
        Map<String, Packet.MachineRef> byName = new HashMap<>();
        for (Server server : node.configuration().servers()) { // runs on each tick, so it builds no filtered list
            for (Packet.MachineRef machine : of(server)) {
                if (machine.version() > 0 && !server.isWitness()) {
                    byName.merge(
                            machine.name(), machine, (one, other) -> one.version() > other.version() ? one : other);
                }
            }
        }
        return byName.values();
    }

    /** Returns the state machine with this id that a member has registered, or null. */
    Packet.@Nullable MachineRef find(MemberId member, int id) {
        return stated.getOrDefault(member, List.of()).stream()
                .filter(machine -> MachineIds.of(machine.name()) == id)
                .findAny()
                .orElse(null);
    }

    /** Returns a member that is known not to have a state machine. */
    Optional<Server> anyLacking(CatalogEntry entry) {
        return servers().filter(server -> lacks(server.id(), entry)).findFirst();
    }

    /** Returns a member that is known to have another kind of state machine under the entry's name. */
    Optional<Server> anyWithOtherKind(CatalogEntry entry) {
        return servers()
                .filter(server -> lacks(server.id(), entry))
                .filter(server -> of(server).stream().anyMatch(own -> own.name().equals(entry.name())))
                .findFirst();
    }

    /** Returns a member that is known to have state machines if {@code isRaw} is true, or none if it is false. */
    Optional<Server> anyDisagreeing(boolean isRaw) {
        return servers()
                .filter(server -> stated.containsKey(server.id()) && of(server).isEmpty() != isRaw)
                .findFirst();
    }

    /** Returns the members that have not stated their state machines. */
    List<Server> unknown() {
        return servers().filter(server -> !stated.containsKey(server.id())).toList();
    }

    boolean doAllHave(CatalogEntry entry) {
        return unknown().isEmpty() && anyLacking(entry).isEmpty();
    }

    private List<Packet.MachineRef> of(Server server) {
        return stated.getOrDefault(server.id(), List.of());
    }

    private Stream<Server> servers() {
        return node.configuration().fullMembers().stream();
    }
}
