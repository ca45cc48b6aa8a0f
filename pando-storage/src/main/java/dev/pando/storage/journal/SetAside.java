package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps what the journal knows about replicas that cannot start, so that its files can be recycled for the others.
 * {@code NUMBER.records} holds the writes that the replica's files did not accept, and the empty {@code NUMBER.lost}
 * says that some of its records were corrupt. One thread at a time may work on a replica.
 */
record SetAside(Disk disk, Path directory) {
    private static final String RECORDS = ".records";
    private static final String LOST = ".lost";
    private static final Pattern NAME = Pattern.compile("([0-9]{1,18})\\.(?:records|lost)");
    private static final long MAGIC = 0x50414e444f524543L; // "PANDOREC"

    /** Returns the replicas that have either file. */
    Set<Long> replicas() throws IOException {
        Set<Long> replicas = new TreeSet<>();
        for (String name : disk.list(directory)) {
            Matcher parts = NAME.matcher(name);
            if (parts.matches()) {
                replicas.add(Long.parseLong(parts.group(1)));
            }
        }
        return replicas;
    }

    /** Returns what is kept for a replica, which may be nothing. */
    ReplicaChanges read(long replica) throws IOException {
        ReplicaChanges changes = new ReplicaChanges();
        if (disk.exists(directory.resolve(replica + LOST))) {
            changes.markLost();
        } else if (disk.exists(directory.resolve(replica + RECORDS))) {
            try (Disk.File file = disk.open(directory.resolve(replica + RECORDS))) {
                boolean isRead = tryRead(file, replica, changes);
                if (!isRead && !tryRead(file, replica, changes)) { // a bit may flip during a read
                    changes.markLost();
                }
            }
        }
        return changes;
    }

    private static boolean tryRead(Disk.File file, long replica, ReplicaChanges changes) {
        try {
            BatchFormat.Found batch = BatchFormat.read(file, MAGIC, 0, file.size());
            if (batch == null || batch.sequence() != replica) {
                return false;
            }
            batch.records().forEach(changes::add);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Replaces what is kept for a replica. The changes must include what {@link #read} returned. */
    void write(long replica, ReplicaChanges changes) throws IOException {
        if (changes.isLost()) {
            Path marker = directory.resolve(replica + LOST);
            if (!disk.exists(marker)) {
                disk.create(marker).close();
            }
            return;
        }
        List<JournalRecord> records = changes.records();
        int bytes = BatchFormat.emptyBytes(0)
                + records.stream().mapToInt(BatchFormat::bytesOf).sum();
        ByteBuffer batch = ByteBuffer.allocate(bytes);
        BatchFormat.encode(batch, MAGIC, 0, replica, List.of(), records);
        DurableFiles.replace(disk, directory, replica + RECORDS, batch.array());
    }

    boolean has(long replica) throws IOException {
        return disk.exists(directory.resolve(replica + RECORDS)) || disk.exists(directory.resolve(replica + LOST));
    }

    void delete(long replica) throws IOException {
        disk.delete(directory.resolve(replica + RECORDS));
        disk.delete(directory.resolve(replica + LOST));
    }

    /** Makes the earlier calls of {@link #write} and {@link #delete} durable. */
    void sync() throws IOException {
        SharedFile.uninterruptibly(() -> disk.syncDirectory(directory), () -> {});
    }

    /** Returns why a replica whose records were lost must not start. */
    StorageException lost(Path replica) {
        return new StorageException("The replica in " + replica + " must be replaced: its host's journal in "
                + directory + " was corrupt, so it may lack a vote or entries that it had acknowledged. Check the"
                + " disk, then replace the replica from the group's other hosts. If this is the only copy, salvage the"
                + " readable entries with `pando dump`.");
    }

    /** Returns why a replica whose files did not accept its records must not start. */
    StorageException unapplied(Path replica, IOException cause) {
        return new StorageException(
                "The writes that the journal holds for " + replica + " could not be applied: " + cause
                        + ". They are kept in " + directory + ". Fix the disk or put the files back, then resume the"
                        + " replica; otherwise replace it.",
                cause);
    }
}
