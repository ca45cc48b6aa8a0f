package dev.pando.storage.testing;

import dev.pando.storage.CustomLogStore;
import dev.pando.storage.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A {@link CustomLogStore} in memory that can be reopened, copied, filled and broken. Thread-safe. */
public final class MemoryLogStore implements CustomLogStore, CustomLogStore.Factory {
    private final NavigableMap<Long, byte[]> entries = new TreeMap<>();
    private byte @Nullable [] metadata;
    private boolean isOpen;
    private boolean isFull;
    private @Nullable IOException failure;

    @Override
    public synchronized CustomLogStore open(Path folder) throws IOException {
        if (isOpen) {
            throw new IOException("The store is already open.");
        }
        isOpen = true;
        return this;
    }

    public synchronized boolean isOpen() {
        return isOpen;
    }

    /** Returns a closed store with the same content. */
    public synchronized MemoryLogStore copy() {
        MemoryLogStore copy = new MemoryLogStore();
        copy.entries.putAll(entries);
        copy.metadata = metadata;
        return copy;
    }

    /** Returns the indexes of the stored entries. */
    public synchronized List<Long> indexes() {
        return List.copyOf(entries.keySet());
    }

    /** Sets whether transactions with entries are rejected for lack of space. */
    public synchronized void setFull(boolean full) {
        isFull = full;
    }

    /** Makes every write throw, or none if null. */
    public synchronized void failWrites(@Nullable IOException cause) {
        failure = cause;
    }

    /** Flips a bit in an entry. */
    public synchronized void corrupt(long index) {
        entries.computeIfPresent(index, (key, entry) -> {
            byte[] flipped = entry.clone();
            flipped[flipped.length - 1] ^= 1;
            return flipped;
        });
    }

    @Override
    public synchronized byte @Nullable [] metadata() {
        return metadata;
    }

    @Override
    public synchronized void write(Transaction transaction) throws IOException {
        List<byte[]> added = List.copyOf(transaction.entries());
        if (failure != null) {
            throw failure;
        }
        if (isFull && !added.isEmpty()) {
            throw new DiskFullException("The store is full.");
        }
        entries.headMap(transaction.compactUpTo(), true).clear();
        entries.tailMap(transaction.truncateFrom(), true).clear();
        long index = transaction.firstIndex();
        for (byte[] entry : added) {
            entries.putIfAbsent(index++, entry); // like a primary key, so that a missing truncation shows
        }
        metadata = transaction.metadata();
    }

    @Override
    public synchronized List<byte[]> read(long from, long to, int maxBytes) {
        List<byte[]> found = new ArrayList<>();
        long bytes = 0;
        for (byte[] entry : entries.subMap(from, true, to, true).values()) {
            found.add(entry);
            bytes += entry.length;
            if (bytes >= maxBytes) {
                break;
            }
        }
        return found;
    }

    @Override
    public synchronized void close() {
        isOpen = false;
    }
}
