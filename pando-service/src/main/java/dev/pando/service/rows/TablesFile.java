package dev.pando.service.rows;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The checkpoint of tables on the heap. RocksDB can load it too, so that a service can move there. The snapshot that
 * holds the file has its checksums. {@code docs/reference/storage-format.md} has the encoding.
 */
public final class TablesFile {
    private static final String NAME = "tables";

    private static final int FORMAT = 1;
    private static final int BUFFER_BYTES = 1 << 16;

    /** One fsync of the whole file would delay those of the Raft log. */
    private static final int BYTES_PER_SYNC = 4 << 20;

    /** Bounds what RocksDB buffers on the heap while it loads the file. */
    private static final int BATCH_BYTES = 1 << 20;

    private TablesFile() {}

    public static boolean isIn(Path directory) {
        return namesIn(directory).contains(NAME);
    }

    public static List<String> namesIn(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes the file into a directory, and returns its path. */
    static Path write(Path directory, Tree rows, Tree records) throws IOException {
        Path file = directory.resolve(NAME);
        try (FileOutputStream target = new FileOutputStream(file.toFile());
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES))) {
            out.writeByte(FORMAT);
            writeSection(rows, out, target.getFD());
            writeSection(records, out, target.getFD());
        }
        return file;
    }

    private static void writeSection(Tree tree, DataOutputStream out, FileDescriptor file) throws IOException {
        long unsyncedBytes = 0;
        for (Row row : tree.rows()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("The checkpoint was interrupted.");
            }
            out.writeInt(row.key().length);
            out.write(row.key());
            out.writeInt(row.value().length);
            out.write(row.value());
            unsyncedBytes += row.bytes();
            if (unsyncedBytes >= BYTES_PER_SYNC) {
                file.sync();
                unsyncedBytes = 0;
            }
        }
        out.writeInt(0);
    }

    /**
     * Adds the content of a directory's file to an empty store.
     *
     * @param directory a state machine's own directory, from which this method deletes the file
     */
    public static void load(Path directory, RowStore store) {
        Path file = directory.resolve(NAME);
        try {
            read(file, store);
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the tables in " + file + ": " + e, e);
        }
    }

    private static void read(Path file, RowStore store) throws IOException {
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES))) {
            int format = in.readByte();
            if (format != FORMAT) {
                throw new IOException("It has format " + format + ". Run the release that wrote it.");
            }
            readSection(in, store, row -> store.write(List.of(row)));
            readSection(
                    in,
                    store,
                    row -> store.records().write(Map.of(new String(row.key(), US_ASCII), row.value()), List.of()));
        }
    }

    private static void readSection(DataInputStream in, RowStore store, Consumer<Row> add) throws IOException {
        long bufferedBytes = 0;
        for (int keyBytes = in.readInt(); keyBytes > 0; keyBytes = in.readInt()) {
            byte[] key = read(in, keyBytes);
            Row row = new Row(key, read(in, in.readInt()));
            add.accept(row);
            bufferedBytes += row.bytes();
            if (bufferedBytes >= BATCH_BYTES) {
                store.endBatch();
                bufferedBytes = 0;
            }
        }
        store.endBatch();
    }

    private static byte[] read(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }
}
