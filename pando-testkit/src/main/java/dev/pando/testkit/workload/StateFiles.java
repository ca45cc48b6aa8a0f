package dev.pando.testkit.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Imitates the files of an embedded store such as RocksDB, for the simulation's state machines. A checkpoint splits the
 * state into immutable chunk files, which it shares with the live directory through hard links. A mutable head file
 * holds a hash of the whole state, followed by the bytes that do not fill a chunk.
 *
 * <p>Pando must reset the live directory to a checkpoint before it opens a state machine. To check that,
 * {@link #append} spoils the live head file, so that {@link #read} fails on a directory that was not reset. Not
 * thread-safe.
 */
public final class StateFiles {
    private static final String HEAD = "head";
    private static final String CHUNKS = "chunks";
    private static final int FIRST_CHUNK_BYTES = 512;

    private final Path directory;
    /** The content of the live chunk files. */
    private final List<byte[]> chunks = new ArrayList<>();

    /** Appends to the live head file; null until the first batch. */
    private @Nullable OutputStream batches;

    public StateFiles(Path directory) {
        this.directory = directory;
    }

    /** Returns the state in the directory, or null if there is none. */
    public byte @Nullable [] read() throws IOException {
        if (Files.notExists(directory.resolve(HEAD))) {
            return null;
        }
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        for (int i = 0; Files.exists(chunk(directory, i)); i++) {
            chunks.add(Files.readAllBytes(chunk(directory, i)));
            state.write(chunks.get(i));
        }
        ByteBuffer head = ByteBuffer.wrap(Files.readAllBytes(directory.resolve(HEAD)));
        int hash = head.getInt();
        state.write(head.array(), head.position(), head.remaining());
        byte[] bytes = state.toByteArray();
        if (Arrays.hashCode(bytes) != hash) {
            throw new IOException("the files are not those of a checkpoint");
        }
        return bytes;
    }

    void append(String batch) throws IOException {
        if (batches == null) {
            batches = Files.newOutputStream(
                    directory.resolve(HEAD), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        batches.write(batch.getBytes(UTF_8));
    }

    /** Writes a checkpoint of a state into an empty directory, and returns the checkpoint's immutable files. */
    public Set<Path> checkpoint(byte[] state, Path target) throws IOException {
        Set<Path> immutable = new TreeSet<>();
        int offset = 0;
        for (int number = 0; offset + chunkBytes(number) <= state.length; number++) {
            if (number == 0) {
                Files.createDirectories(directory.resolve(CHUNKS));
                Files.createDirectory(target.resolve(CHUNKS));
            }
            byte[] content = Arrays.copyOfRange(state, offset, offset + chunkBytes(number));
            updateLiveChunk(number, content);
            Path link = Files.createLink(chunk(target, number), chunk(directory, number));
            immutable.add(link);
            offset += content.length;
        }
        writeHead(target, state, offset);
        return immutable;
    }

    /** A changed chunk becomes a new file of the same name, because earlier checkpoints link to the old file. */
    private void updateLiveChunk(int number, byte[] content) throws IOException {
        if (number == chunks.size()) {
            chunks.add(new byte[0]);
        }
        byte[] previous = chunks.set(number, content);
        if (!Arrays.equals(previous, content)) {
            Files.deleteIfExists(chunk(directory, number));
            Files.write(chunk(directory, number), content);
        }
    }

    private static void writeHead(Path target, byte[] state, int bytesInChunks) throws IOException {
        int remainingBytes = state.length - bytesInChunks;
        ByteBuffer head = ByteBuffer.allocate(Integer.BYTES + remainingBytes);
        head.putInt(Arrays.hashCode(state));
        head.put(state, bytesInChunks, remainingBytes);
        Files.write(target.resolve(HEAD), head.array());
    }

    void close() throws IOException {
        if (batches != null) {
            batches.close();
        }
        if (Files.notExists(directory)) {
            throw new IOException("its directory was deleted while it was open");
        }
    }

    /** Chunks grow, so that a large state has few. */
    private static int chunkBytes(int number) {
        return FIRST_CHUNK_BYTES * (number + 1) * (number + 1);
    }

    private static Path chunk(Path parent, int number) {
        return parent.resolve(CHUNKS).resolve(Integer.toString(number));
    }
}
