package dev.pando.storage.snapshot.format;

import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.format.Manifest.Item;
import dev.pando.storage.snapshot.format.Manifest.Kind;
import dev.pando.storage.store.CorruptLogException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Reads one of the files that a snapshot's {@link Manifest} lists, and verifies its checksum before it returns the last
 * bytes. It reports any corruption to {@code onCorrupt}, and then throws it. Not thread-safe.
 *
 * <p>The file may be a hard link that a running state machine shares. Data beyond the listed size is ignored, so the
 * snapshot survives a state machine that wrongly appends to the file.
 */
public final class CheckpointInput extends InputStream {

    public static final int BUFFER_BYTES = 256 << 10;

    private final Path path;
    private final Item item;
    private final Consumer<CorruptLogException> onCorrupt;
    private final Disk.File file;
    private final CRC32C crc = new CRC32C();
    private long position;

    public CheckpointInput(
            Disk disk, Path folder, Item item, boolean bypassCache, Consumer<CorruptLogException> onCorrupt)
            throws IOException {
        this.path = SnapshotNames.checkpointFile(folder, item.id());
        this.item = item;
        this.onCorrupt = onCorrupt;
        try {
            this.file = bypassCache ? disk.openToCheck(path) : disk.open(path);
        } catch (NoSuchFileException e) {
            throw reportCorrupt("is missing");
        }
    }

    /** Fills a buffer from any offset, without verification. */
    public void readAt(ByteBuffer target, long offset) throws CorruptLogException {
        try {
            file.read(target, offset);
        } catch (IOException e) {
            throw reportCorrupt("cannot be read: " + e);
        }
        if (target.hasRemaining()) {
            throw reportCorrupt("is truncated");
        }
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = (int) Math.min(length, item.bytes() - position);
        if (count == 0) {
            return length == 0 ? 0 : -1;
        }
        readAt(ByteBuffer.wrap(target, offset, count), position);
        crc.update(target, offset, count);
        position += count;
        if (position == item.bytes() && (int) crc.getValue() != item.crc()) {
            String causes = item.kind() == Kind.IMMUTABLE
                    ? ": the disk has failed, or the state machine has changed a file that it declared immutable"
                    : "";
            throw reportCorrupt("has a wrong checksum" + causes);
        }
        return count;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        int count = read(one, 0, 1);
        return count < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    /** @param abortCheck runs for every block, and ends the copy by throwing */
    public void copyTo(OutputStream out, Runnable abortCheck) throws IOException {
        byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, item.bytes() + 1)];
        for (int count = read(buffer); count > 0; count = read(buffer)) {
            abortCheck.run();
            out.write(buffer, 0, count);
        }
    }

    private CorruptLogException reportCorrupt(String problem) {
        CorruptLogException corruption =
                new CorruptLogException(path, 0, 0, "the checkpoint file '" + item.path() + "' " + problem + ".");
        onCorrupt.accept(corruption);
        return corruption;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
