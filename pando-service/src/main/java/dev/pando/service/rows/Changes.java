package dev.pando.service.rows;

import java.nio.ByteBuffer;
import java.util.List;

/** The changes in the effect of a service with tables. {@code docs/reference/storage-format.md} has the encoding. */
public final class Changes {
    /** Follows the formats of SQLite's changes, so that neither store accepts those of the other. */
    private static final byte FORMAT = 16;

    private Changes() {}

    /** Returns an empty array if there are no changes. */
    public static byte[] encode(List<Row> changes) {
        if (changes.isEmpty()) {
            return new byte[0];
        }
        int length = 1;
        for (Row change : changes) {
            length += Leaf.packedBytes(change, 0);
        }
        ByteBuffer out = ByteBuffer.allocate(length).put(FORMAT);
        changes.forEach(change -> Leaf.pack(change, 0, out));
        return out.array();
    }

    /** @param encoded changes of any store that are not empty */
    public static boolean areOfTables(byte[] encoded) {
        return encoded[0] == FORMAT;
    }

    public static List<Row> decode(byte[] encoded) {
        if (!areOfTables(encoded)) {
            throw new IllegalStateException(
                    "The changes have format " + encoded[0] + ", but those of tables have format " + FORMAT
                            + ". Run the service with the kind of store that it was created with.");
        }
        return Leaf.unpack(encoded, 1, 0);
    }
}
