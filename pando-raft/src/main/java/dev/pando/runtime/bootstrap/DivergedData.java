package dev.pando.runtime.bootstrap;

import dev.pando.core.StoredLog;
import dev.pando.core.membership.CatalogEntry;
import dev.pando.internal.format.MachineIds;
import dev.pando.storage.LogStore;
import dev.pando.storage.directory.Identity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the diverged state in a stopped member's data, which must not become the origin of a cluster unnoticed. */
final class DivergedData {
    private DivergedData() {}

    /** Returns the names of the state machines that have diverged, and are neither repaired nor retired. */
    static List<String> machines(Identity identity, LogStore store) {
        StoredLog log = store.recoveredLog();
        Map<Integer, CatalogEntry> catalog = new TreeMap<>();
        for (StoredLog.ConfigurationAt each : log.configurations()) {
            each.configuration().machines().forEach(entry -> catalog.put(MachineIds.of(entry.name()), entry));
        }
        List<String> names = new ArrayList<>();
        identity.wrongSnapshots().forEach((id, index) -> {
            CatalogEntry entry = catalog.get(id);
            if (log.snapshot().index() <= index && (entry == null || !entry.isRetired())) {
                names.add(entry == null ? "#" + id : entry.name());
            }
        });
        return List.copyOf(names);
    }

    static String describe(List<String> machines, Path directory) {
        return "The state of " + String.join(", ", machines) + " in " + directory
                + " has diverged from that of the other members. Use another member's data. If none is left, recover"
                + " this member with Recovery.acceptDivergedState() (pando recover --accept-diverged; on a host, with"
                + " --group).";
    }
}
