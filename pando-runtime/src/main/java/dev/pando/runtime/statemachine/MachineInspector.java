package dev.pando.runtime.statemachine;

import dev.pando.RegisteredMachine;
import dev.pando.StateMachine;
import dev.pando.StoreMetrics;
import dev.pando.Usage;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.internal.evolution.MigrationProgress;
import dev.pando.internal.format.MachineKinds;
import dev.pando.internal.service.Evaluator;
import dev.pando.runtime.catalog.MachineProgress;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.result.AppliedIndexWaiters;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reports the progress, halts, deadlines and metrics of a member's state machines. Called by any thread. */
public final class MachineInspector implements MachineProgress {
    private final List<RegisteredMachine<?, ?>> registered;
    private final HostedMachines machines;
    private final HaltController halts;
    private final AppliedIndexWaiters indexWaiters;

    MachineInspector(
            List<RegisteredMachine<?, ?>> registered,
            HostedMachines machines,
            HaltController halts,
            AppliedIndexWaiters indexWaiters) {
        this.registered = registered;
        this.machines = machines;
        this.halts = halts;
        this.indexWaiters = indexWaiters;
    }

    @Override
    public long appliedIndex() {
        return indexWaiters.highestApplied();
    }

    @Override
    public @Nullable MigrationProgress migrationsOf(int machine) {
        for (HostedMachine<?, ?> instance : machines.all()) {
            if (instance.id() == machine && halts.of(machine) == null) {
                return instance.migrationProgress();
            }
        }
        return null;
    }

    @Override
    public boolean isLoadingStore(int machine) {
        if (machines.isLoaded() || halts.of(machine) != null) {
            return false;
        }
        return registered.stream()
                .filter(spec -> spec.type().id() == machine && spec.factory() instanceof DirectoryFactory)
                .anyMatch(spec -> MachineKinds.isService(spec.type().kind()));
    }

    /** Returns the ids of the state machines that have a checksum of their migrations. */
    List<Integer> withMigrations() {
        return machines.all().stream()
                .filter(machine -> machine.migrationProgress() != null)
                .map(HostedMachine::id)
                .toList();
    }

    @Override
    public boolean hasUsed(int machine) {
        return machines.used().contains(machine);
    }

    @Override
    public @Nullable String haltMessage(boolean ignoringRawEntries) {
        for (Halt halt : halts.all()) {
            if (!ignoringRawEntries || halt.reason() != Halt.Reason.RAW_ENTRY) {
                return halt.message();
            }
        }
        return null;
    }

    @Override
    public @Nullable String haltOf(int machine) {
        Halt halt = halts.of(machine);
        return halt == null ? null : halt.message();
    }

    @Override
    public int readyVersionOf(int machine) {
        for (HostedMachine<?, ?> instance : machines.all()) {
            if (instance.id() == machine && instance.machine() instanceof Evaluator<?> running) {
                return running.readyVersion();
            }
        }
        return 0;
    }

    /** Returns the next deadline of each running state machine that has one, by id. */
    Map<Integer, Long> deadlines() {
        Map<Integer, Long> deadlines = new TreeMap<>();
        for (HostedMachine<?, ?> machine : machines.all()) {
            long deadlineMs = machine.dueMs(Long.MAX_VALUE, () -> machines.activeVersionOf(machine.type()));
            if (deadlineMs != StateMachine.NO_DEADLINE && halts.of(machine.id()) == null) {
                deadlines.put(machine.id(), deadlineMs);
            }
        }
        return deadlines;
    }

    public Map<String, StoreMetrics> storeMetrics() {
        return StoreMetricsReader.read(machines.all());
    }

    public Map<String, Usage> usage() {
        Map<String, Usage> byName = new TreeMap<>();
        machines.all()
                .forEach(machine -> machine.usage()
                        .ifPresent(usage -> byName.put(machine.type().name(), usage)));
        return Collections.unmodifiableMap(byName);
    }
}
