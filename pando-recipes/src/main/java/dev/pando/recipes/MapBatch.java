package dev.pando.recipes;

import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bounded response to a query for a page or for changes.
 *
 * @param version the version that a page shows, or the version up to which changes are now complete
 * @param more for a page, 1 if more keys follow. For changes, how many of the next version's changes are covered too
 * @param isPersistent whether the map's snapshots include its history
 */
record MapBatch(long version, long more, boolean isPersistent, List<Item> items) {

    /**
     * A key of a page, or a change.
     *
     * @param value null if the key was removed or has expired
     */
    record Item(long version, String key, @Nullable MapValue value, boolean isExpiry) {
        private void write(DataOutput out) throws IOException {
            Wire.writeNumber(out, version);
            Wire.writeText(out, key);
            MapValue.writeNullable(value, out);
            out.writeBoolean(isExpiry);
        }

        private static Item read(DataInput in) throws IOException {
            return new Item(Wire.readNumber(in), Wire.readText(in), MapValue.readNullable(in), in.readBoolean());
        }

        /** Returns an upper bound of the encoded size. */
        long maxBytes() {
            return 48 + 3L * key.length() + (value == null ? 0 : value.length());
        }
    }

    void write(DataOutput out) throws IOException {
        Wire.writeNumber(out, version);
        Wire.writeNumber(out, more);
        out.writeBoolean(isPersistent);
        Wire.writeList(out, items, Item::write);
    }

    static MapBatch read(DataInput in) throws IOException {
        return new MapBatch(Wire.readNumber(in), Wire.readNumber(in), in.readBoolean(), Wire.readList(in, Item::read));
    }
}
