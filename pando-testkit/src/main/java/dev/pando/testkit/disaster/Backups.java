package dev.pando.testkit.disaster;

import dev.pando.backup.BackupWriter;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.LogStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The operator's latest backup of each group. */
final class Backups {
    private static final int READ_BYTES = 1 << 20;

    private final Map<String, byte[]> latest = new HashMap<>();

    /** Backs up the group if the host leads it and has its whole log. */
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
                writer.write(log.read(writer.lastIndex() + 1, Long.MAX_VALUE, READ_BYTES)
                        .get(0));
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
