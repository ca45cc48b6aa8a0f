package dev.pando.recipes;

import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A change of one key of a map, as a {@link ChangeLog} keeps it for watches and listings.
 *
 * @param version the log index of the command or expiry that made the change
 * @param ordinal how many changes of any key precede this one in its version
 * @param before the old value; null if the key was absent, or after {@link #withoutOldValue}
 * @param after the new value; null if the key was removed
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

    /** Returns the change as a watch needs it, which saves the memory of the old value. */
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

    /**
     * Reads one change of a sequence. The ordinal is not stored, but follows from the previous change, if there is one.
     */
    static MapChange read(DataInput in, @Nullable MapChange previous) throws IOException {
        long version = Wire.readNumber(in);
        int ordinal = previous != null && previous.version == version ? previous.ordinal + 1 : 0;
        String key = Wire.readText(in);
        MapValue before = MapValue.readNullable(in);
        MapValue after = MapValue.readNullable(in);
        boolean isExpiry = in.readBoolean();
        return new MapChange(version, ordinal, key, before, after, isExpiry);
    }
}
