package dev.pando.runtime.statemachine;

import dev.pando.MachinesStatus;
import dev.pando.RegisteredMachine;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.format.MachineState;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.remedy.SkipTargets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the status of a member's state machines. */
final class MachineStatuses {
    private MachineStatuses() {}

    /**
     * Combines what the member has registered, what the catalog lists and what is postponed or halted.
     *
     * @param halts sorted by index
     */
    static MachinesStatus of(
            long appliedIndex,
            List<Halt> halts,
            SkipTargets targets,
            List<RegisteredMachine<?, ?>> registered,
            HostedMachines machines) {
        Configuration configuration = machines.configuration();
        Map<String, MachinesStatus.MachineStatus> byName = new TreeMap<>();
        String unlisted = configuration.level() < FeatureLevel.MACHINE_CATALOG
                ? MachineState.RUNNING.label()
                : MachineState.PENDING.label();
        for (RegisteredMachine<?, ?> machine : registered) {
            put(byName, machine.type().name(), machine.type().kind(), unlisted);
        }
        for (CatalogEntry entry : configuration.machines()) {
            boolean isRegistered = byName.containsKey(entry.name());
            put(
                    byName,
                    entry.name(),
                    entry.kind(),
                    entry.isRetired()
                            ? MachineState.RETIRED.label()
                            : isRegistered ? MachineState.RUNNING.label() : MachineState.PENDING.label());
        }
        for (HostedMachine<?, ?> machine : machines.all()) {
            String postponement = machines.skips().postponed().describe(machine.id(), machine.deadlineMs());
            if (!postponement.isEmpty()) {
                byName.computeIfPresent(
                        machine.type().name(),
                        (name, known) ->
                                new MachinesStatus.MachineStatus(name, known.kind(), known.state(), 0, postponement));
            }
        }
        for (Halt halt : halts) {
            String name = halt.name().isEmpty() ? "#" + halt.machine() : halt.name();
            MachinesStatus.MachineStatus known = byName.get(name);
            String kind = known == null ? "" : known.kind();
            byName.put(
                    name,
                    new MachinesStatus.MachineStatus(
                            name,
                            kind,
                            MachineState.HALTED.label(),
                            halt.index(),
                            halt.message(),
                            MachinesStatus.Versions.NONE,
                            targets.remedyFor(halt).text()));
        }
        List<MachinesStatus.MachineStatus> details = List.copyOf(byName.values());
        if (halts.isEmpty()) {
            return new MachinesStatus(appliedIndex, 0, "", details);
        }
        Halt first = halts.get(0);
        return new MachinesStatus(Math.min(appliedIndex, first.index() - 1), first.index(), first.message(), details);
    }

    private static void put(Map<String, MachinesStatus.MachineStatus> byName, String name, String kind, String state) {
        byName.put(name, new MachinesStatus.MachineStatus(name, kind, state, 0, ""));
    }
}
