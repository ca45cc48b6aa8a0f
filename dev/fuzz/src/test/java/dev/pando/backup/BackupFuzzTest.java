package dev.pando.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.fuzz.Allocation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Fuzzes the backup reader with arbitrary bytes, and the writer with arbitrary entries. */
final class BackupFuzzTest {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Bytes(byte[] bytes) implements BackupReader.Source {
        @Override
        public InputStream open() {
            return new ByteArrayInputStream(bytes);
        }

        @Override
        public String name() {
            return "the backup";
        }
    }

    @FuzzTest
    void checkBackup(byte[] bytes) throws Exception {
        Allocation.bounded(bytes.length, () -> {
            try {
                BackupReader.check(new Bytes(bytes));
            } catch (BackupException expected) {
                // any other exception is a bug
            }
        });
    }

    /** A backup round-trips, and is rejected after a bit flip. */
    @FuzzTest
    void backupRoundTripsAndDetectsABitFlip(byte[] bytes) throws Exception {
        SnapshotPoint point = bytes.length % 2 == 0
                ? SnapshotPoint.NONE
                : new SnapshotPoint(bytes.length, 1, 0, ConfigurationAt.NONE, List.of(new MemberId(1, bytes[0])));
        List<LogEntry> entries = new ArrayList<>();
        for (int at = 0; at < bytes.length && entries.size() < 100; at += 20) {
            byte[] payload = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + 20));
            EntryKind kind = EntryKind.ofCode(1 + Byte.toUnsignedInt(payload[0]) % 4);
            if (kind == EntryKind.CONFIG) { // such an entry always holds a valid configuration
                payload = Configuration.of(new Server(new MemberId(at, payload[0]), "a:1"))
                        .encode();
            }
            entries.add(LogEntry.encode(
                    BackupFormat.GROUP,
                    point.index() + entries.size() + 1,
                    1,
                    at,
                    new Proposal(kind, at, at, 0, payload)));
        }
        byte[] backup = write(point, bytes, entries);
        if (entries.isEmpty() || BackupFormat.isPolicyRecord(entries.getLast())) {
            return; // before the trailer, the policy record is no entry
        }
        try (BackupReader reader = BackupReader.open(new Bytes(backup))) {
            assertThat(reader.snapshot()).isEqualTo(point);
            assertThat(reader.snapshotContent().readAllBytes()).isEqualTo(point.index() == 0 ? new byte[0] : bytes);
            List<LogEntry> read = new ArrayList<>();
            for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
                read.add(entry);
            }
            assertThat(read).isEqualTo(entries);
        }
        int at = Arrays.hashCode(bytes) & Integer.MAX_VALUE;
        backup[at % backup.length] ^= (byte) (1 << (at % 8));
        try {
            BackupReader.check(new Bytes(backup));
        } catch (BackupException expected) {
            return;
        }
        throw new AssertionError("A flipped bit at " + at % backup.length + " was not noticed.");
    }

    private static byte[] write(SnapshotPoint point, byte[] content, List<LogEntry> entries) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, new ClusterId(1, 2), point, new ByteArrayInputStream(content));
        for (LogEntry entry : entries) {
            writer.write(entry);
        }
        writer.finish();
        return out.toByteArray();
    }
}
