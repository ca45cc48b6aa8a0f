package dev.pando.campaigns.disaster;

import dev.pando.backup.BackupWriter;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.store.LogStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Keeps the simulated operator's latest backup of each group in memory, so that the operator can restore it later. */
final class Backups {
    private static final int READ_BYTES = 1 << 20;

    private final Map<String, byte[]> latest = new HashMap<>();

    /**
     * Backs up the group's committed entries. Does nothing unless the host leads the group and has never compacted its
     * log.
     */
    void take(OperatedHost host, String group) {
        LocalMember member =
                host.member(group).filter(OperatedHost::leadsQuorum).orElse(null);
        if (member == null || host.log(group).baseIndex() > 0) {
            return;
        }
        LogStore log = host.log(group);
        long lastIndex = Math.min(log.lastIndex(), member.briefStatus().commitIndex());
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try {
            BackupWriter writer = new BackupWriter(backup, member.cluster());
            while (writer.lastIndex() < lastIndex) {
                long nextIndex = writer.lastIndex() + 1;
                var records = log.read(nextIndex, Long.MAX_VALUE, READ_BYTES);
                writer.write(records.get(0));
            }
            writer.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        latest.put(group, backup.toByteArray());
    }

    Optional<byte[]> of(String group) {
        return Optional.ofNullable(latest.get(group));
    }
}
