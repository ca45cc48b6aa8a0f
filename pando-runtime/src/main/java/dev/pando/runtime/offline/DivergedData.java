package dev.pando.runtime.offline;

import dev.pando.core.StoredLog;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.internal.format.MachineIds;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.LogStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A state machine has <em>diverged</em> if its results differ from those on the other members. Its member then records
 * in its {@link Identity} up to which index its snapshots are wrong. A recovery or an offline backup would pass that
 * wrong state on to a new cluster, so both first check the stopped member's data with this class. Stateless.
 */
final class DivergedData {
    private DivergedData() {}

    /** Returns the names of the state machines that have diverged, and are neither repaired nor retired. */
    static List<String> machines(Identity identity, LogStore store) {
        StoredLog log = store.recoveredLog();
        Map<Integer, CatalogEntry> catalog = new TreeMap<>();
        for (StoredLog.ConfigurationAt stored : log.configurations()) {
            stored.configuration().machines().forEach(entry -> catalog.put(MachineIds.of(entry.name()), entry));
        }
        List<String> names = new ArrayList<>();
        identity.wrongSnapshots().forEach((id, wrongUpToIndex) -> {
            CatalogEntry entry = catalog.get(id);
            boolean isRepaired = log.snapshot().index() > wrongUpToIndex;
            boolean isRetired = entry != null && entry.isRetired();
            if (!isRepaired && !isRetired) {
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
