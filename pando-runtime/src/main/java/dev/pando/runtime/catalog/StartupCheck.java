package dev.pando.runtime.catalog;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a starting member's state machines with its stored data, before the member writes anything. The catalog
 * usually suffices. The log and snapshot are read only if there is no catalog or it differs, since a state machine that
 * was never used may be left out. Runs on the thread that starts the member.
 */
public final class StartupCheck {
    private StartupCheck() {}

    /**
     * What a log and its snapshot hold, apart from skipped entries.
     *
     * @param hasRawEntries whether the log has raw entries
     * @param isSnapshotRaw whether the snapshot holds events from the application
     * @param snapshotMachines the names in the snapshot; null unless there is a snapshot of state machines
     * @param commandIds the ids of the state machines that have entries in the log
     */
    public record Contents(
            boolean hasRawEntries,
            boolean isSnapshotRaw,
            @Nullable Set<String> snapshotMachines,
            Set<Integer> commandIds) {
        boolean isRaw() {
            return hasRawEntries || isSnapshotRaw;
        }

        boolean hasMachines() {
            return snapshotMachines != null || !commandIds.isEmpty();
        }

        boolean uses(String name) {
            return commandIds.contains(MachineIds.of(name))
                    || (snapshotMachines != null && snapshotMachines.contains(name));
        }
    }

    /**
     * Returns why a member with these options must not start, or null if it may.
     *
     * @param latest the latest configuration in the member's log
     * @param contents reads the log and the snapshot
     */
    public static @Nullable String mismatch(NodeOptions options, Configuration latest, Supplier<Contents> contents) {
        if (options.isWitness()) {
            return null;
        }
        List<Packet.MachineRef> registered = new MachineRegistry(options.machines()).refs();
        if (latest.level() < FeatureLevel.MACHINE_CATALOG) {
            return withoutCatalog(registered, contents.get(), options.acceptsMixedLog());
        }
        List<CatalogEntry> catalog = latest.machines();
        if (catalog.isEmpty()) {
            return !registered.isEmpty() && contents.get().isRaw() ? Mismatches.rawLog(registered) : null;
        }
        String outdated = MachineRegistry.outdated(catalog, registered);
        if (outdated != null) {
            return outdated;
        }
        if (Mismatches.lacking(catalog, registered) == null) {
            return null;
        }
        Contents found = contents.get();
        if (registered.isEmpty()) {
            return found.hasMachines() ? Mismatches.lacking(catalog, registered) : null;
        }
        return Mismatches.lacking(
                catalog.stream().filter(entry -> found.uses(entry.name())).toList(), registered);
    }

    private static @Nullable String withoutCatalog(
            List<Packet.MachineRef> registered, Contents found, boolean acceptsMixedLog) {
        if (registered.isEmpty() && found.hasMachines() && !found.isRaw()) {
            return Mismatches.noMachines();
        }
        if (!registered.isEmpty() && (found.isSnapshotRaw() || (found.isRaw() && !found.hasMachines()))) {
            return Mismatches.rawLog(registered);
        }
        if (found.isRaw() && found.hasMachines() && !acceptsMixedLog) {
            return "The log holds both raw entries and state machine commands. Start every member with"
                    + " RaftOptions.acceptMixedLog (in the CLI, --accept-mixed-log): without state machines to keep the"
                    + " raw log, or with them (--map NAME) to keep the state machines and give up the raw entries.";
        }
        return registered.isEmpty() ? null : unregistered(registered, found);
    }

    private static @Nullable String unregistered(List<Packet.MachineRef> registered, Contents found) {
        Map<Integer, String> unregistered = new TreeMap<>();
        found.commandIds().forEach(id -> unregistered.put(id, "the one with id " + id));
        Set<String> snapshotMachines = found.snapshotMachines();
        if (snapshotMachines != null) {
            snapshotMachines.forEach(name -> unregistered.put(MachineIds.of(name), "'" + name + "'"));
        }
        unregistered.remove(OperatorEntries.MACHINE);
        registered.forEach(own -> unregistered.remove(MachineIds.of(own.name())));
        return unregistered.isEmpty()
                ? null
                : "The cluster uses state machines that this member lacks: " + String.join(", ", unregistered.values())
                        + ". It has: "
                        + registered.stream().map(Packet.MachineRef::name).collect(Collectors.joining(", "))
                        + ". Register the same state machines as before, with RaftOptions.machine or a recipe's"
                        + " register() (in the CLI, --map, --locks, --queue or --counter).";
    }
}
