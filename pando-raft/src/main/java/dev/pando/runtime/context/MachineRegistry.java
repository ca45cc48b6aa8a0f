package dev.pando.runtime.context;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.RegisteredMachine;
import dev.pando.core.membership.CatalogEntry;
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

    public MachineRegistry(List<RegisteredMachine<?, ?>> machines) {
        this.machines = List.copyOf(machines);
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
