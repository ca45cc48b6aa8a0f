package dev.pando.rocksdb;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/**
 * A command that scans or writes much puts its writes into the database before it ends, and may still be rejected. This
 * class undoes those writes. It pins the version from before the command, and records which keys and ranges the command
 * has changed. {@link #undo(WriteSet)} copies them back from the pinned version.
 *
 * <p>The newest records are on the heap, and full chunks of them move to a temporary file. Guarded by the monitor of
 * its {@link CommandScope}.
 */
final class UndoLog {
    private static final int CHUNK_BYTES = 1 << 20;

    // A record is a family number and two byte strings, each after its length: the bounds of a range. For a single key,
    // or a range without an upper bound, one of these markers replaces the second length.
    private static final int SINGLE_KEY = -1;
    private static final int NO_BOUND = -2;

    private final OpenDatabase database;
    private final Version before;
    private final ByteArrayOutputStream tail = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(tail);
    private final List<Chunk> chunksInFile = new ArrayList<>();
    private @Nullable RandomAccessFile file;

    private record Chunk(int length, long checksum) {}

    UndoLog(OpenDatabase database) {
        this.database = database;
        this.before = database.pin();
    }

    void add(WriteSet.Key key) throws IOException {
        beginRecord(key.family, key.bytes);
        out.writeInt(SINGLE_KEY);
    }

    void add(int family, KeyRange range) throws IOException {
        beginRecord(family, range.from);
        if (range.to == null) {
            out.writeInt(NO_BOUND);
        } else {
            out.writeInt(range.to.length);
            out.write(range.to);
        }
    }

    private void beginRecord(int family, byte[] key) throws IOException {
        if (tail.size() >= CHUNK_BYTES) {
            moveTailToFile();
        }
        out.writeInt(family);
        out.writeInt(key.length);
        out.write(key);
    }

    private void moveTailToFile() throws IOException {
        if (file == null) {
            file = new RandomAccessFile(path().toFile(), "rw");
        }
        byte[] chunk = tail.toByteArray();
        file.write(chunk);
        chunksInFile.add(new Chunk(chunk.length, checksum(chunk)));
        tail.reset();
    }

    /**
     * Puts the old values into a write set, which is written to the database whenever it is full. The last values may
     * remain in the set.
     */
    void undo(WriteSet writes) throws RocksDBException, IOException {
        if (file != null) {
            file.seek(0);
            for (Chunk chunk : chunksInFile) {
                byte[] records = new byte[chunk.length];
                file.readFully(records);
                if (checksum(records) != chunk.checksum) {
                    throw new CorruptFileException(path(), "its checksum does not match");
                }
                undo(records, writes);
            }
        }
        undo(tail.toByteArray(), writes);
    }

    private void undo(byte[] records, WriteSet writes) throws RocksDBException, IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(records));
        try (ReadOptions options = new ReadOptions().setSnapshot(before.snapshot())) {
            while (in.available() > 0) {
                int family = in.readInt();
                int keyLength = in.readInt();
                byte[] key = in.readNBytes(keyLength);
                int lengthOrMarker = in.readInt();
                if (lengthOrMarker == SINGLE_KEY) {
                    byte[] old = database.get(database.families.handle(family), options, key);
                    write(writes, family, key, old == null ? WriteSet.DELETED : old);
                } else if (lengthOrMarker == NO_BOUND) {
                    copyBack(writes, family, new KeyRange(key, null));
                } else {
                    byte[] upperBound = in.readNBytes(lengthOrMarker);
                    copyBack(writes, family, new KeyRange(key, upperBound));
                }
            }
        }
    }

    private void copyBack(WriteSet writes, int family, KeyRange range) throws RocksDBException {
        try (Cursor cursor =
                database.cursor(family, database.families.handle(family), before, range, /* isAscending= */ true)) {
            for (Map.Entry<byte[], byte[]> entry = cursor.next(); entry != null; entry = cursor.next()) {
                write(writes, family, entry.getKey(), entry.getValue());
            }
        }
    }

    private void write(WriteSet writes, int family, byte[] key, byte[] value) throws RocksDBException {
        writes.put(new WriteSet.Key(family, key), value);
        if (writes.isFull()) {
            Scope.checkInterrupt();
            database.drain(writes);
        }
    }

    private static long checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }

    private Path path() {
        return database.directory.resolve("PANDO-UNDO");
    }

    void close() throws IOException {
        database.unpin(before);
        if (file != null) {
            file.close();
            Files.deleteIfExists(path());
        }
    }
}
