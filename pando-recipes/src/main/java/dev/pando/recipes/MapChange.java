package dev.pando.recipes;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A change of a key. A null value means that the key is absent.
 *
 * @param ordinal how many changes of any key precede it in its version
 */
record MapChange(
        long version,
        int ordinal,
        String key,
        @Nullable MapValue before,
        @Nullable MapValue after,
        boolean isExpiry) {
    /** The memory charged for a change, apart from its key and values. */
    private static final int OVERHEAD_BYTES = 128;

    long bytes() {
        return (long) OVERHEAD_BYTES
                + key.length()
                + (before == null ? 0 : before.length())
                + (after == null ? 0 : after.length());
    }

    MapChange withoutOldValue() {
        return before == null ? this : new MapChange(version, ordinal, key, null, after, isExpiry);
    }

    void write(DataOutput out) throws IOException {
        Wire.writeNumber(out, version);
        Wire.writeText(out, key);
        MapValue.writeNullable(before, out);
        MapValue.writeNullable(after, out);
        out.writeBoolean(isExpiry);
    }

    static MapChange read(DataInput in, @Nullable MapChange previous) throws IOException {
        long version = Wire.readNumber(in);
        int ordinal = previous != null && previous.version == version ? previous.ordinal + 1 : 0;
        return new MapChange(
                version,
                ordinal,
                Wire.readText(in),
                MapValue.readNullable(in),
                MapValue.readNullable(in),
                in.readBoolean());
    }
}
