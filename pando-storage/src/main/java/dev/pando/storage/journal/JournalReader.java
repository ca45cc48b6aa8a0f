package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import dev.pando.storage.journal.JournalRecord.Action;
import dev.pando.storage.store.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the records of successive generations by replica, and tells a torn write from corruption. A batch is
 * written only after the previous one was synced, so invalid data is corruption if any later batch exists. Changes
 * nothing on disk. Not thread-safe.
 */
final class JournalReader {
    private final LongPredicate isWanted;
    private final Map<Long, List<JournalRecord>> records = new TreeMap<>();
    private final Set<Long> lost = new TreeSet<>();
    private final List<Finding> findings = new ArrayList<>();
    private boolean isAllLost;
    private boolean isTorn;
    private long nextSequence;

    /** The newest batch so far, which may be torn. */
    private @Nullable Place newest;

    /** The first place after the newest batch where the next one would be, but which the file no longer has. */
    private @Nullable Finding truncation;

    /** Likewise, for a place that cannot be read. */
    private @Nullable IOException readFailure;

    private record Place(Path path, long offset, BatchFormat.Found batch) {}

    /** @param isWanted selects the replicas whose records are kept */
    JournalReader(long firstSequence, LongPredicate isWanted) {
        this.nextSequence = firstSequence;
        this.isWanted = isWanted;
    }

    /** Searches every block of a generation for batches. */
    void scan(Disk.File file, Path path, Generation generation) throws IOException {
        long size = Math.min(file.size(), generation.bytes());
        long expected = 0;
        for (long offset = 0; offset < size; ) {
            BatchFormat.Found batch = read(file, generation, offset, offset == expected);
            if (batch == null || batch.sequence() < nextSequence) {
                offset += Disk.BLOCK_BYTES;
            } else {
                accept(new Place(path, offset, batch));
                offset += BatchFormat.wholeBlocks(batch.bytes());
                expected = offset;
            }
        }
        if (size < generation.bytes() && size < expected + Disk.BLOCK_BYTES) {
            truncation = Finding.damage(path, size, 0, "the file was truncated, so records may be missing.");
        }
    }

    private BatchFormat.@Nullable Found read(Disk.File file, Generation generation, long offset, boolean isExpected) {
        IOException failure = null;
        for (int attempts = isExpected ? 2 : 1; attempts > 0; attempts--) { // a bit may flip during a read
            try {
                BatchFormat.Found batch = BatchFormat.read(file, generation.salt(), offset, generation.bytes());
                if (batch != null) {
                    return batch;
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        if (isExpected && failure != null) {
            readFailure = failure;
        }
        return null;
    }

    private void accept(Place place) {
        collectNewest(true);
        long missing = place.batch().sequence() - nextSequence;
        if (missing > 0) {
            lost.addAll(place.batch().previous());
            isAllLost |= missing > 1;
            String what = missing == 1 ? "the batch before this one is" : missing + " batches before this one are";
            findings.add(Finding.damage(place.path(), place.offset(), 0, what + " corrupt."));
        }
        newest = place;
        nextSequence = place.batch().sequence() + 1;
        truncation = null;
        readFailure = null;
    }

    /** @param isDurable whether the batch is known to have been synced; otherwise invalid data is a torn write */
    private void collectNewest(boolean isDurable) {
        Place place = newest;
        newest = null;
        if (place == null) {
            return;
        }
        for (JournalRecord record : place.batch().records()) {
            if (record.action() == Action.INVALID && !isDurable) {
                isTorn = true;
                continue;
            }
            if (!isWanted.test(record.replica())) {
                continue;
            }
            if (record.action() == Action.INVALID || record.action() == Action.UNREADABLE) {
                String what = "a write to " + record.file() + " of replica " + record.replica() + " is corrupt.";
                findings.add(Finding.damage(place.path(), place.offset(), 0, what));
            }
            records.computeIfAbsent(record.replica(), replica -> new ArrayList<>())
                    .add(record);
        }
    }

    /**
     * Ends the reading after a crash.
     *
     * @throws IOException if a read error hides where the journal ends
     */
    void finishAfterCrash() throws IOException {
        if (readFailure != null) {
            throw readFailure;
        }
        collectNewest(false);
        if (truncation != null) {
            isAllLost = true;
            findings.add(truncation);
        }
    }

    /** Ends the reading of batches that are known to be durable below a sequence number. */
    void finishAt(long sequence) {
        collectNewest(true);
        isAllLost |= nextSequence < sequence;
    }

    /** Returns whether a replica has records, or may have lost some. */
    boolean affects(long replica) {
        return records.containsKey(replica) || isLost(replica);
    }

    private boolean isLost(long replica) {
        return isWanted.test(replica) && (isAllLost || lost.contains(replica));
    }

    /** Adds a replica's records to its changes. */
    void addTo(ReplicaChanges changes, long replica) {
        records.getOrDefault(replica, List.of()).forEach(changes::add);
        if (isLost(replica)) {
            changes.markLost();
        }
    }

    /** Returns the sequence number after that of the last batch. */
    long nextSequence() {
        return nextSequence;
    }

    /** Returns whether the last batch has an intact header and invalid data. */
    boolean isTorn() {
        return isTorn;
    }

    /** Returns the corruption that was found. */
    List<Finding> findings() {
        return findings;
    }
}
