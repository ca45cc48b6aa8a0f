package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.Raft;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.Failures;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.storage.LogStore;
import dev.pando.storage.directory.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps a member from starting with entries that it could not send, because its maximum entry size also limits its
 * frames. Runs on the thread that starts the member.
 */
final class EntryLimitCheck {
    /** By how much a stored entry may exceed a lowered limit: half of what a frame allows for a batch. */
    private static final int TOLERATED_BYTES = 4 << 20;

    private static final int READ_BYTES = 1 << 20;

    private int largestBytes;
    private long largestIndex;

    void record(LogEntry entry) {
        boolean isLimited = entry.kind() == EntryKind.DATA && entry.machine() != OperatorEntries.MACHINE;
        if (isLimited && entry.payloadLength() >= largestBytes) {
            largestBytes = entry.payloadLength();
            largestIndex = entry.index();
        }
    }

    /** @throws InvalidDataException if a recorded entry exceeds the limit */
    void checkBackup(String name, int maxEntryBytes) {
        if (largestBytes > maxEntryBytes) {
            throw new InvalidDataException(describe(name, maxEntryBytes) + ". Nothing was restored.");
        }
    }

    /** Records the limit for the next start's {@link #checkLog}. Entries within the default are always tolerated. */
    static Identity withLimit(Identity identity, int maxEntryBytes) {
        return identity.withRaisedEntryLimit(maxEntryBytes > Raft.options().maxEntryBytes() ? maxEntryBytes : 0);
    }

    /**
     * Reads the log if the limit has been lowered since the last start.
     *
     * @throws InvalidDataException if an entry can no longer be sent, or the log cannot be read
     */
    static void checkLog(LogStore store, Identity stored, int maxEntryBytes, Path path) {
        if (maxEntryBytes >= stored.raisedEntryLimit()) {
            return;
        }
        EntryLimitCheck sizes = new EntryLimitCheck();
        try {
            List<LogEntry> entries = store.readOnce(store.baseIndex() + 1, Long.MAX_VALUE, READ_BYTES);
            while (!entries.isEmpty()) {
                entries.forEach(sizes::record);
                entries = store.readOnce(entries.get(entries.size() - 1).index() + 1, Long.MAX_VALUE, READ_BYTES);
            }
        } catch (IOException e) {
            throw new InvalidDataException(Failures.messageOf(e), e);
        }
        if (sizes.largestBytes > maxEntryBytes + TOLERATED_BYTES) {
            throw new InvalidDataException(sizes.describe("the log in " + path, maxEntryBytes)
                    + " until that entry is compacted. The data is unchanged.");
        }
    }

    private String describe(String where, int maxEntryBytes) {
        return "Entry " + largestIndex + " of " + where + " has " + largestBytes + " bytes, but this member's limit is "
                + maxEntryBytes + " bytes. Set maxEntryBytes (--max-entry) to at least " + largestBytes
                + " on all members";
    }
}
