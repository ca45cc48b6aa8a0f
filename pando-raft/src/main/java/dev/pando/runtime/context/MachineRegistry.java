package dev.pando.runtime.context;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.RegisteredMachine;
import dev.pando.core.membership.CatalogEntry;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state machines that this member was started with. Immutable, so any thread may use it. */
public final class MachineRegistry {
    /** The built-in state machine that records which commands an operator has skipped. */
    public static final MachineType<Long, String> SKIP_COMMANDS =
            new MachineType<>("pando/operator", Codec.longs(), Codec.strings());

    /** Empty if the log is raw. */
    private final List<RegisteredMachine<?, ?>> machines;

    /** The id of each of {@link #machines}, which is otherwise computed from the name on each use. */
    private final int[] ids;

    public MachineRegistry(List<RegisteredMachine<?, ?>> machines) {
        this.machines = List.copyOf(machines);
        this.ids = machines.stream().mapToInt(spec -> spec.type().id()).toArray();
    }

    /** Returns why an entry for this state machine (0 for a raw append) cannot be accepted, or null if it can. */
    public @Nullable String misdirected(int machine) {
        if (machine == 0) {
            return machines.isEmpty()
                    ? null
                    : "This cluster's log belongs to its state machines. Submit a command instead of appending.";
        }
        boolean isKnown = machines.stream().anyMatch(spec -> spec.type().id() == machine)
                || (!machines.isEmpty() && machine == SKIP_COMMANDS.id());
        return isKnown
                ? null
                : "The leader has no state machine with id " + machine + "; it has: " + machineNames()
                        + ". Register the same state machines on every member.";
    }

    /**
     * Returns why a client's call does not fit this member's state machines, or null if it does. Clients cannot call
     * the built-in state machine.
     *
     * @param machine the id that the call carries
     * @param target the state machine that the client means, or null if it has not stated one
     */
    public @Nullable String mismatch(int machine, Packet.@Nullable MachineRef target) {
        for (int i = 0; i < machines.size(); i++) {
            if (ids[i] == machine) {
                return target == null ? null : mismatch(machines.get(i).type(), target);
            }
        }
        String wanted = target == null ? "with id " + machine : describe(target.name(), target.kind());
        return withRegistered("This member has no state machine " + wanted
                + ". Correct the name, or register the state machine on every member.");
    }

    private @Nullable String mismatch(MachineType<?, ?> registered, Packet.MachineRef target) {
        if (!registered.name().equals(target.name())) {
            return withRegistered("This member has no state machine " + describe(target.name(), target.kind())
                    + "; its id belongs to " + describe(registered.name(), registered.kind())
                    + ". Correct the name.");
        }
        if (!target.kind().isEmpty() && !target.kind().equals(registered.kind())) {
            return withRegistered("The call is for state machine " + describe(target.name(), target.kind())
                    + ", but this member has " + describe(registered.name(), registered.kind())
                    + ". Use the type that the members registered, or another name.");
        }
        return null;
    }

    private static String describe(String name, String kind) {
        return "'" + name + "' " + (kind.isEmpty() ? "without a kind" : "of kind '" + kind + "'");
    }

    private String withRegistered(String problem) {
        String registered = machines.stream()
                .map(RegisteredMachine::type)
                .map(type -> type.kind().isEmpty() ? type.name() : type.name() + " (" + type.kind() + ")")
                .collect(Collectors.joining(", "));
        return problem + " Registered state machines: " + (registered.isEmpty() ? "none" : registered) + ".";
    }

    /** Returns the catalog of a cluster whose members all have these state machines. */
    public List<CatalogEntry> asCatalog() {
        return machines.stream()
                .map(spec -> new CatalogEntry(spec.type().name(), spec.type().kind(), false))
                .toList();
    }

    public String machineNames() {
        return names(machines.stream().map(RegisteredMachine::type));
    }

    public boolean isRegistered(MachineType<?, ?> type) {
        return machines.stream().anyMatch(spec -> spec.type().equals(type));
    }

    public static String names(Stream<? extends MachineType<?, ?>> types) {
        String names = types.map(MachineType::name).collect(Collectors.joining(", "));
        return names.isEmpty() ? "none" : names;
    }
}
