package dev.pando.recipes;

import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A condition of a {@link MapTransaction} on one key.
 *
 * @param bytes the bytes that the key's value must have, or null to check only the version
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeyCondition(String key, VersionCondition versions, byte @Nullable [] bytes) {

    boolean holdsFor(@Nullable MapValue value) {
        return versions.holdsFor(MapValue.versionOf(value))
                && (bytes == null || (value != null && value.hasBytes(bytes)));
    }

    void write(DataOutput out) throws IOException {
        Wire.writeText(out, key);
        versions.write(out);
        out.writeBoolean(bytes != null);
        if (bytes != null) {
            Wire.writeBytes(out, bytes);
        }
    }

    static KeyCondition read(DataInput in) throws IOException {
        return new KeyCondition(
                Wire.readText(in), VersionCondition.read(in), in.readBoolean() ? Wire.readBytes(in) : null);
    }
}
