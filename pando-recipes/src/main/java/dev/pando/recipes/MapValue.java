package dev.pando.recipes;

import dev.pando.recipes.table.ExpiringTable;
import dev.pando.recipes.time.Deadlines;
import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * An immutable value of a {@link ReplicatedMap}, with its version and expiry.
 *
 * @apiNote Application API.
 */
public final class MapValue {
    static final ExpiringTable.ValueFormat<MapValue> FORMAT = new ExpiringTable.ValueFormat<>() {
        @Override
        public long expiresAtMs(MapValue value) {
            return value.expiresAtMs;
        }

        @Override
        public void write(MapValue value, DataOutput out) throws IOException {
            Wire.writeBytes(out, value.bytes);
            Wire.writeNumber(out, value.version);
            Wire.writeNumber(out, value.isPermanent() ? 0 : value.expiresAtMs + 1);
        }

        @Override
        public MapValue read(DataInput in) throws IOException {
            byte[] bytes = Wire.readBytes(in);
            long version = Wire.readNumber(in);
            long expiry = Wire.readNumber(in);
            return new MapValue(bytes, version, expiry == 0 ? Deadlines.NEVER : expiry - 1);
        }

        @Override
        public long skipPermanent(int nameLength, ByteBuffer in) {
            int length = Wire.skipBytes(in);
            long version = Wire.tryReadNumber(in);
            long expiry = Wire.tryReadNumber(in);
            return length < 0 || version < 0 || expiry != 0 ? -1 : MapMachine.sizeOf(nameLength, length);
        }
    };

    private final byte[] bytes;
    private final long version;
    private final long expiresAtMs;

    /** @param bytes not copied; must not be modified afterwards */
    MapValue(byte[] bytes, long version, long expiresAtMs) {
        this.bytes = bytes;
        this.version = version;
        this.expiresAtMs = expiresAtMs;
    }

    static void writeNullable(@Nullable MapValue value, DataOutput out) throws IOException {
        out.writeBoolean(value != null);
        if (value != null) {
            FORMAT.write(value, out);
        }
    }

    static @Nullable MapValue readNullable(DataInput in) throws IOException {
        return in.readBoolean() ? FORMAT.read(in) : null;
    }

    /** Returns a value's version, or {@link MapCommand#ABSENT} if there is no value. */
    static long versionOf(@Nullable MapValue value) {
        return value == null ? MapCommand.ABSENT : value.version;
    }

    boolean hasBytes(byte[] other) {
        return Arrays.equals(bytes, other);
    }

    /** Returns a copy of the value's bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    public int length() {
        return bytes.length;
    }

    /** Returns the log index at which the value was set, at least 1. A later value of a key has a higher version. */
    public long version() {
        return version;
    }

    /** Returns when the value expires, in replicated time, or empty if it never does. */
    public OptionalLong expiryMs() {
        return isPermanent() ? OptionalLong.empty() : OptionalLong.of(expiresAtMs);
    }

    private boolean isPermanent() {
        return expiresAtMs == Deadlines.NEVER;
    }

    /** Like {@link #expiryMs}, but returns {@link Long#MAX_VALUE} if the value never expires. */
    public long expiresAtMs() {
        return expiresAtMs;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MapValue value
                && version == value.version
                && expiresAtMs == value.expiresAtMs
                && Arrays.equals(bytes, value.bytes);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(version);
    }

    @Override
    public String toString() {
        return bytes.length + " bytes, version " + version + (isPermanent() ? "" : ", until " + expiresAtMs + " ms");
    }
}
