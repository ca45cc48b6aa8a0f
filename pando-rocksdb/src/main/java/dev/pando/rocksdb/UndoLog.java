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
 * Undoes what a command has written to the database. It pins the version before the command, and lists the keys and
 * ranges to copy back from there. A long list continues in a file. Guarded by the monitor of its {@link Transaction}.
 */
final class UndoLog {
    private static final int CHUNK_BYTES = 1 << 20;

    // A record is a family, a key or lower bound, and an upper bound or one of these in place of its length.
    private static final int SINGLE_KEY = -1;
    private static final int NO_BOUND = -2;

    private final Database database;
    private final Version before;
    private final ByteArrayOutputStream tail = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(tail);
    private final List<Chunk> chunksInFile = new ArrayList<>();
    private @Nullable RandomAccessFile file;

    private record Chunk(int length, long checksum) {}

    UndoLog(Database database) {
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
            if (file == null) {
                file = new RandomAccessFile(path().toFile(), "rw");
            }
            byte[] chunk = tail.toByteArray();
            file.write(chunk);
            chunksInFile.add(new Chunk(chunk.length, checksum(chunk)));
            tail.reset();
        }
        out.writeInt(family);
        out.writeInt(key.length);
        out.write(key);
    }

    /** Writes the old values through a write set, which may keep the last of them. */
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
                byte[] key = in.readNBytes(in.readInt());
                int length = in.readInt();
                if (length == SINGLE_KEY) {
                    byte[] old = database.get(database.families.handle(family), options, key);
                    write(writes, family, key, old == null ? WriteSet.DELETED : old);
                } else if (length == NO_BOUND) {
                    copyBack(writes, family, new KeyRange(key, null));
                } else {
                    copyBack(writes, family, new KeyRange(key, in.readNBytes(length)));
                }
            }
        }
    }

    private void copyBack(WriteSet writes, int family, KeyRange range) throws RocksDBException {
        try (Cursor cursor = database.cursor(family, database.families.handle(family), before, range, true)) {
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
