package dev.pando.cli.offline;

import dev.pando.core.StoredLog;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.offline.OfflineDirectory;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Reads which state machines a stopped member has, without changing its data. */
final class StoredCatalog {
    private StoredCatalog() {}

    /** Returns each state machine's kind by its name; none if the member could not start from this data. */
    static Map<String, String> kindsIn(OfflineDirectory directory) {
        Map<String, String> kinds = new HashMap<>();
        try (DataDirectory overlay = directory.openOverlay()) {
            StoredLog log = overlay.openGroup(NodeConfig.GROUP).recoveredLog();
            for (StoredLog.ConfigurationAt each : log.configurations()) {
                each.configuration().machines().forEach(machine -> kinds.put(machine.name(), machine.kind()));
            }
            return kinds;
        } catch (IOException e) {
            return Map.of(); // the dump itself reports the corruption
        }
    }
}
