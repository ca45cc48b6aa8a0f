package dev.pando.storage.custom;

import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.UnknownEntryException;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.internal.Remedies;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Calls the application's store: encodes what goes in, verifies what comes out, and names the store in failures. Not
 * thread-safe.
 */
record CheckedStore(CustomLogStore store, Path folder) implements AutoCloseable {
    /** The size of one read in a pass over many entries. */
    static final int CHUNK_BYTES = 256 << 10;

    static CheckedStore open(CustomLogStore.Factory factory, Disk disk, Path folder) throws IOException {
        disk.createDirectories(folder);
        try {
            return new CheckedStore(Objects.requireNonNull(factory.open(folder), "the factory returned null"), folder);
        } catch (IOException | RuntimeException e) {
            throw failed("opened", folder, e);
        }
    }

    private static StorageException failed(String action, Path folder, Exception cause) {
        return new StorageException(
                "The custom log store of " + folder.getParent() + " could not be " + action + ": " + cause
                        + ". Check the store, then start the member again.",
                cause);
    }

    /** Returns null if the store is empty. */
    @Nullable Metadata metadata() throws StorageException {
        byte[] encoded;
        try {
            encoded = store.metadata();
        } catch (IOException | RuntimeException e) {
            throw failed("read", folder, e);
        }
        return encoded == null ? null : Metadata.decode(encoded, folder);
    }

    /** Changes the store from one state to the next, in which the log ends with the given new entries. */
    void write(Metadata before, Metadata after, List<LogEntry> entries) throws IOException {
        List<byte[]> records = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            byte[] record = new byte[entry.length()];
            entry.writeTo(ByteBuffer.wrap(record));
            records.add(record);
        }
        long firstIndex = after.lastIndex() + 1 - entries.size();
        store.write(new CustomLogStore.Transaction(
                after.baseIndex() > before.baseIndex() ? after.baseIndex() : 0,
                firstIndex <= before.lastIndex() ? firstIndex : Long.MAX_VALUE,
                firstIndex,
                records,
                after.encode()));
    }

    /** Reads a range that must be stored, as far as it fits in {@code maxBytes}. Returns at least one entry. */
    List<LogEntry> read(long group, long from, long to, int maxBytes) throws StorageException {
        List<LogEntry> entries = new ArrayList<>();
        long remaining = Math.max(1, maxBytes);
        long next = from;
        while (next <= to && remaining > 0) {
            List<byte[]> records = records(next, to, (int) remaining);
            if (records.isEmpty()) {
                throw corrupt(next, "the entry is missing.");
            }
            for (byte[] record : records) {
                remaining -= record.length;
                if (next > to || (remaining < 0 && !entries.isEmpty())) {
                    return entries;
                }
                entries.add(decode(group, next++, record));
            }
        }
        return entries;
    }

    /** Returns the size of a range of entries without verifying them, so that corrupt entries can be deleted. */
    long bytesOf(long from, long to) throws StorageException {
        long bytes = 0;
        long next = from;
        while (next <= to) {
            List<byte[]> records = records(next, to, CHUNK_BYTES);
            bytes += records.stream().mapToLong(record -> record.length).sum();
            next += Math.max(1, records.size());
        }
        return bytes;
    }

    private List<byte[]> records(long from, long to, int maxBytes) throws StorageException {
        try {
            return List.copyOf(store.read(from, to, maxBytes));
        } catch (IOException | RuntimeException e) {
            throw failed("read at entry " + from, folder, e);
        }
    }

    private LogEntry decode(long group, long index, byte[] record) throws StorageException {
        LogEntry entry;
        try {
            entry = LogEntry.decode(group, record, 0, record.length);
        } catch (UnknownEntryException e) {
            throw new UnknownFormatException("Entry " + index + " in the custom log store of " + folder.getParent()
                    + " cannot be read. " + Failures.messageOf(e) + " Run that version or a newer one.");
        } catch (InvalidEntryException e) {
            throw corrupt(index, Failures.messageOf(e));
        }
        if (entry.index() != index) {
            throw corrupt(index, "the store returned entry " + entry.index() + " instead.");
        }
        return entry;
    }

    private CorruptLogException corrupt(long index, String what) {
        return new CorruptLogException(folder, 0, index, what, Remedies.CUSTOM_STORE);
    }

    @Override
    public void close() throws StorageException {
        try {
            store.close();
        } catch (IOException | RuntimeException e) {
            throw failed("closed", folder, e);
        }
    }
}
