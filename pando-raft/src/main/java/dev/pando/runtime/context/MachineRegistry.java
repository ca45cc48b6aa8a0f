package dev.pando.runtime.context;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.RegisteredMachine;
import dev.pando.core.membership.CatalogEntry;
import dev.pando.internal.LongMap;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state machines that this member was started with. Immutable, so any thread may use it. */
public final class MachineRegistry {
    /** The built-in state machine: see {@link OperatorEntries}. */
    public static final MachineType<Long, String> SKIP_COMMANDS =
            new MachineType<>("pando/operator", Codec.longs(), Codec.strings());

    /** Empty if the log is raw. */
    private final List<RegisteredMachine<?, ?>> machines;

    private final LongMap<MachineType<?, ?>> byId = new LongMap<>();

    public MachineRegistry(List<RegisteredMachine<?, ?>> machines) {
        this.machines = List.copyOf(machines);
        machines.forEach(spec -> byId.put(spec.type().id(), spec.type()));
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

    /** Returns the id of the state machine with this name. */
    public static int idOf(String name) {
        return new MachineType<>(name, Codec.bytes(), Codec.bytes()).id();
    }

    /**
     * Returns whether two members may register one name with these kinds. An application may start or stop stating the
     * kind of its own state machine, but that state machine is never a recipe.
     */
    public static boolean areCompatible(String kind, String other) {
        return kind.equals(other) || ((kind.isEmpty() || other.isEmpty()) && !(kind + other).startsWith("pando/"));
    }

    /** Returns whether a member that has registered these state machines can run one of the catalog. */
    public static boolean includes(List<Packet.MachineRef> registered, CatalogEntry entry) {
        return registered.stream()
                .anyMatch(own -> own.name().equals(entry.name()) && areCompatible(own.kind(), entry.kind()));
    }

    /** Returns whether no state machine is registered, so that the application uses the log directly. */
    public boolean isRaw() {
        return machines.isEmpty();
    }

    /** Returns the registered type with this id, or null. */
    public @Nullable MachineType<?, ?> type(int id) {
        return byId.get(id);
    }

    /** Returns the names and kinds that this member states to others. */
    public List<Packet.MachineRef> refs() {
        return machines.stream()
                .map(spec ->
                        new Packet.MachineRef(spec.type().name(), spec.type().kind()))
                .toList();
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
