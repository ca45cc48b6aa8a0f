package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.checksum.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Encodes and reads one copy of a slot of the {@link SlotFiles}. Stateless. */
final class SlotFormat {
    static final int BYTES = 2 * Disk.BLOCK_BYTES;

    private static final int LENGTH_AT = 4;
    private static final int VERSION_AT = 8;
    private static final int CONTENT_AT = 16;

    static final int MAX_CONTENT_BYTES = BYTES - CONTENT_AT;

    /** @param version of two intact copies, the one with the higher version is valid */
    record Copy(long version, ByteBuffer content) {}

    private SlotFormat() {}

    static long offsetOf(int slot) {
        return (long) slot * BYTES;
    }

    /** Returns the blocks that the content needs, or all of the slot's. */
    static ByteBuffer encode(int slot, Copy copy, boolean isWholeSlot) {
        int length = copy.content().remaining();
        boolean isOneBlock = !isWholeSlot && CONTENT_AT + length <= Disk.BLOCK_BYTES;
        ByteBuffer out = ByteBuffer.allocate(isOneBlock ? Disk.BLOCK_BYTES : BYTES);
        out.putInt(0).putInt(length).putLong(copy.version()).put(copy.content().duplicate());
        out.clear();
        return out.putInt(0, crcOf(slot, out, length));
    }

    /** Returns null if the copy is missing, unreadable or corrupt. */
    static @Nullable Copy read(Disk.File file, int slot) {
        Copy copy = readOnce(file, slot);
        return copy != null ? copy : readOnce(file, slot); // a bit may flip during a read
    }

    private static @Nullable Copy readOnce(Disk.File file, int slot) {
        ByteBuffer in = ByteBuffer.allocate(BYTES);
        try {
            file.read(in, offsetOf(slot));
        } catch (IOException e) {
            return null;
        }
        int length = in.getInt(LENGTH_AT);
        if (length < 0 || length > in.position() - CONTENT_AT || in.getInt(0) != crcOf(slot, in, length)) {
            return null;
        }
        byte[] content = Arrays.copyOfRange(in.array(), CONTENT_AT, CONTENT_AT + length);
        return new Copy(in.getLong(VERSION_AT), ByteBuffer.wrap(content));
    }

    private static int crcOf(int slot, ByteBuffer bytes, int length) {
        return new Checksum().add(slot).add(bytes, LENGTH_AT, CONTENT_AT - LENGTH_AT + length).value();
    }
}
