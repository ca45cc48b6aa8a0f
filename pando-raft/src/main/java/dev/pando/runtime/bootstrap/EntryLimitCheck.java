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
 * A member's {@code maxEntryBytes} also limits the size of its network frames. If an operator lowers that limit, or
 * restores a backup under a lower one, the log may hold an entry that the member cannot replicate. This class finds the
 * largest entry, and fails the start in that case. Runs on the thread that starts the member.
 */
final class EntryLimitCheck {
    /**
     * By how much a stored entry may exceed a lowered limit. A frame holds 8 MiB more than the limit, so such an entry
     * can still be sent.
     */
    private static final int TOLERATED_BYTES = 4 << 20;

    private static final int READ_BYTES = 1 << 20;

    private int largestBytes;
    private long largestIndex;

    /** Notes the size of an entry. The limit applies only to the application's entries. */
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

    /**
     * Returns the identity with the limit that the next start's {@link #checkLog} compares with. A limit up to the
     * default is stored as 0, because entries of that size are always tolerated.
     */
    static Identity withLimit(Identity identity, int maxEntryBytes) {
        boolean isAboveDefault = maxEntryBytes > Raft.options().maxEntryBytes();
        return identity.withRaisedEntryLimit(isAboveDefault ? maxEntryBytes : 0);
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
                long nextIndex = entries.get(entries.size() - 1).index() + 1;
                entries = store.readOnce(nextIndex, Long.MAX_VALUE, READ_BYTES);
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
