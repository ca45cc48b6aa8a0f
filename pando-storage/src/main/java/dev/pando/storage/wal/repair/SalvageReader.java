package dev.pando.storage.wal.repair;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.wal.format.LogEnd;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads what is intact in a log under offline repair, to serve entries to other members and to find their addresses.
 * {@link LogRepair} documents the methods. Runs on the caller's thread.
 */
record SalvageReader(CorruptionMap log) {
    List<LogEntry> read(long from, long to, int maxBytes) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        while (from + entries.size() <= to) {
            List<LogEntry> some = log.readSome(from + entries.size(), to);
            if (some.isEmpty()) {
                break;
            }
            for (LogEntry entry : some) {
                bytes += entry.length();
                if (bytes > maxBytes && !entries.isEmpty()) {
                    return entries;
                }
                entries.add(entry);
            }
        }
        return entries;
    }

    long termAt(long index) throws IOException {
        LogEnd base = log.segment(0).header().before();
        if (index == base.index()) {
            return base.term();
        }
        LogEntry entry = log.readOne(index);
        return entry == null ? log.termAt(index) : entry.term();
    }

    List<ConfigurationAt> configurations() throws IOException {
        ConfigurationAt covered = log.snapshot().configuration();
        List<ConfigurationAt> found = new ArrayList<>();
        for (LogEntry entry : log.configurations()) {
            if (entry.index() <= covered.index()) {
                break;
            }
            found.add(new ConfigurationAt(entry.index(), Configuration.decode(entry.payload())));
            if (entry.index() <= log.commitIndex()) {
                return found;
            }
        }
        found.add(covered);
        return found;
    }

    List<Server> knownServers() throws IOException {
        Map<MemberId, Server> known = new LinkedHashMap<>();
        for (Configuration configuration : allConfigurations()) {
            configuration.servers().forEach(server -> known.putIfAbsent(server.id(), server));
        }
        return new ArrayList<>(known.values());
    }

    int level() throws IOException {
        return allConfigurations().stream().mapToInt(Configuration::level).max().orElseThrow();
    }

    /** Returns the log's readable configurations, latest first, and then the snapshot's. */
    private List<Configuration> allConfigurations() throws IOException {
        List<Configuration> all = new ArrayList<>();
        for (LogEntry entry : log.configurations()) {
            all.add(Configuration.decode(entry.payload()));
        }
        all.add(log.snapshot().configuration().configuration());
        return all;
    }
}
