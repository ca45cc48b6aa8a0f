package dev.pando.runtime.bootstrap;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.catalog.StartupCheck;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.runtime.statemachine.instance.CheckpointHeader;
import dev.pando.storage.snapshot.FileSnapshotReader;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads a starting member's snapshot and log to find out what they are used for. It ends at data that it cannot read,
 * which the running member reports and repairs. Runs on the thread that starts the member.
 */
final class ContentSurvey {
    private static final int READ_BYTES = 1 << 20;

    /**
     * How much of a log is read if it holds only raw entries so far. Such a log may be far larger than one that state
     * machines compact. The running member reports any command after that.
     */
    private static final long MAX_RAW_BYTES = 256 << 20;

    private final LogStore store;
    private final Set<Long> skipped = new HashSet<>();
    private final Set<Integer> commandIds = new TreeSet<>();
    private @Nullable Set<String> snapshotMachines;
    private boolean isSnapshotRaw;
    private boolean hasRawEntries;

    private ContentSurvey(LogStore store) {
        this.store = store;
    }

    static StartupCheck.Contents of(LogStore store) {
        ContentSurvey survey = new ContentSurvey(store);
        survey.readSnapshot();
        survey.readLog();
        if (!survey.skipped.isEmpty()) {
            survey.readLog(); // a skip request follows its entry, so the first pass has counted that entry
        }
        return new StartupCheck.Contents(
                survey.hasRawEntries, survey.isSnapshotRaw, survey.snapshotMachines, survey.commandIds);
    }

    private void readSnapshot() {
        try (FileSnapshotReader reader = FileSnapshotStore.of(store).open()) {
            if (reader == null) {
                return;
            }
            SnapshotCodec.Input in = new SnapshotCodec.Input(reader);
            in.sessions();
            isSnapshotRaw = !in.hasStateMachines();
            if (!isSnapshotRaw) {
                Set<String> names = new TreeSet<>();
                snapshotMachines = names;
                in.results();
                for (String name = in.machine(); name != null; name = in.machine()) {
                    InputStream content = in.content();
                    boolean isCheckpoint = reader.checkpoints().hasCheckpointOf(MachineIds.of(name));
                    CheckpointHeader checkpoint = isCheckpoint ? CheckpointHeader.readFrom(content) : null;
                    if (checkpoint == null || !checkpoint.isUnused()) {
                        names.add(name);
                    }
                    content.transferTo(OutputStream.nullOutputStream());
                }
            }
        } catch (IOException e) {
            // What was read so far is valid.
        }
    }

    private void readLog() {
        hasRawEntries = false;
        commandIds.clear();
        long next = store.recoveredLog().snapshot().index() + 1;
        long bytes = 0;
        try {
            while (next <= store.lastIndex() && (bytes < MAX_RAW_BYTES || !hasRawEntries || !commandIds.isEmpty())) {
                List<LogEntry> entries = store.readOnce(next, Long.MAX_VALUE, READ_BYTES);
                if (entries.isEmpty()) {
                    return;
                }
                entries.forEach(this::record);
                next += entries.size();
                bytes += Entries.bytesOf(entries);
            }
        } catch (IOException e) {
            // What was read so far is valid.
        }
    }

    private void record(LogEntry entry) {
        if (entry.machine() == OperatorEntries.MACHINE) {
            long target = OperatorEntries.skippedIndex(ByteBuffer.wrap(entry.payload()));
            if (target != 0) {
                skipped.add(target);
            }
        }
        if (!skipped.isEmpty() && skipped.contains(entry.index())) {
            return;
        }
        if (entry.machine() != 0) {
            commandIds.add(entry.machine());
        } else if (entry.kind() == EntryKind.DATA) {
            hasRawEntries = true;
        }
    }
}
