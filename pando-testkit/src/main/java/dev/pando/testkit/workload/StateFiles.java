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
 * Stores a state in a directory: most of it in immutable chunks, and the rest in a mutable head file. Each batch is
 * appended to the head, so a directory that was not reset to a checkpoint is recognized.
 */
public final class StateFiles {
    private static final String HEAD = "head";
    private static final String CHUNKS = "chunks";

    private final Path directory;
    /** The content of the live chunk files. */
    private final List<byte[]> chunks = new ArrayList<>();
    /** Null until the first batch. */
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

    /** Writes a checkpoint, and returns its immutable files. A chunk that differs is replaced under the same name. */
    public Set<Path> checkpoint(byte[] state, Path target) throws IOException {
        Set<Path> immutable = new TreeSet<>();
        int offset = 0;
        for (int i = 0; offset + chunkBytes(i) <= state.length; offset += chunkBytes(i++)) {
            if (i == 0) {
                Files.createDirectories(directory.resolve(CHUNKS));
                Files.createDirectory(target.resolve(CHUNKS));
            }
            if (i == chunks.size()) {
                chunks.add(new byte[0]);
            }
            byte[] content = Arrays.copyOfRange(state, offset, offset + chunkBytes(i));
            if (!Arrays.equals(chunks.set(i, content), content)) {
                Files.deleteIfExists(chunk(directory, i));
                Files.write(chunk(directory, i), content);
            }
            immutable.add(Files.createLink(chunk(target, i), chunk(directory, i)));
        }
        ByteBuffer head =
                ByteBuffer.allocate(Integer.BYTES + state.length - offset).putInt(Arrays.hashCode(state));
        Files.write(
                target.resolve(HEAD), head.put(state, offset, head.remaining()).array());
        return immutable;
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
        return 512 * (number + 1) * (number + 1);
    }

    private static Path chunk(Path parent, int number) {
        return parent.resolve(CHUNKS).resolve(Integer.toString(number));
    }
}
