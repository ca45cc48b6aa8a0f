package dev.pando.service.rows;

import dev.pando.core.encoding.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Some neighbouring rows in one array, because objects for each row would take more memory than the data. The array
 * starts with a prefix that all keys share. Each row then has two {@link Varint}s, for the lengths of its key's
 * remainder and of its value, followed by both.
 */
final class Leaf implements Node {
    static final Leaf EMPTY = new Leaf(new byte[0], 0, 0, 0);

    /** Each change copies a leaf, and each search reads through it, so leaves are small. */
    private static final int FULL_BYTES = 1024;

    private static final int FULL_ROWS = 20;

    private final byte[] bytes;
    private final int prefixBytes;
    private final int rowCount;
    private final int dataBytes;

    private Leaf(byte[] bytes, int prefixBytes, int rowCount, int dataBytes) {
        this.bytes = bytes;
        this.prefixBytes = prefixBytes;
        this.rowCount = rowCount;
        this.dataBytes = dataBytes;
    }

    /** @param rows at least one, in ascending order */
    private static Leaf of(List<Row> rows) {
        byte[] first = rows.get(0).key();
        int prefixBytes = sharedBytes(first, rows.get(rows.size() - 1).key());
        int length = prefixBytes;
        int dataBytes = 0;
        for (Row row : rows) {
            length += packedBytes(row, prefixBytes);
            dataBytes += row.bytes();
        }
        ByteBuffer out = ByteBuffer.allocate(length).put(first, 0, prefixBytes);
        rows.forEach(row -> pack(row, prefixBytes, out));
        return new Leaf(out.array(), prefixBytes, rows.size(), dataBytes);
    }

    private static int sharedBytes(byte[] one, byte[] other) {
        int mismatch = Arrays.mismatch(one, other);
        return mismatch < 0 ? one.length : mismatch;
    }

    /** Returns the size of a row without the first bytes of its key. */
    static int packedBytes(Row row, int prefixBytes) {
        int keyBytes = row.key().length - prefixBytes;
        return Varint.bytes(keyBytes) + Varint.bytes(row.value().length) + keyBytes + row.value().length;
    }

    static void pack(Row row, int prefixBytes, ByteBuffer out) {
        int keyBytes = row.key().length - prefixBytes;
        Varint.put(out, keyBytes);
        Varint.put(out, row.value().length);
        out.put(row.key(), prefixBytes, keyBytes).put(row.value());
    }

    /** Unpacks the rows from a position to the end of an array, and starts each key with the array's first bytes. */
    static List<Row> unpack(byte[] bytes, int position, int prefixBytes) {
        return unpack(bytes, position, bytes.length, prefixBytes);
    }

    private static List<Row> unpack(byte[] bytes, int position, int end, int prefixBytes) {
        List<Row> rows = new ArrayList<>();
        for (Cursor row = new Cursor(bytes, position); row.start < end; row.next()) {
            byte[] key = Arrays.copyOf(bytes, prefixBytes + row.valueStart - row.keyStart);
            System.arraycopy(bytes, row.keyStart, key, prefixBytes, row.valueStart - row.keyStart);
            rows.add(new Row(key, row.value()));
        }
        return rows;
    }

    /** The position of one packed row, or the end of the array. */
    private static final class Cursor {
        final byte[] bytes;
        int start;
        int keyStart;
        int valueStart;
        int end;

        /** Whether {@link #seek} has found its key. */
        boolean isMatch;

        Cursor(byte[] bytes, int position) {
            this.bytes = bytes;
            this.end = position;
            next();
        }

        boolean exists() {
            return start < bytes.length;
        }

        void next() {
            start = end;
            if (exists()) {
                int keyBytes = (int) Varint.get(bytes, start);
                int secondLength = start + Varint.bytes(keyBytes);
                int valueBytes = (int) Varint.get(bytes, secondLength);
                keyStart = secondLength + Varint.bytes(valueBytes);
                valueStart = keyStart + keyBytes;
                end = valueStart + valueBytes;
            }
        }

        byte[] value() {
            return Arrays.copyOfRange(bytes, valueStart, end);
        }
    }

    private boolean hasPrefix(byte[] key) {
        return key.length >= prefixBytes && Arrays.equals(bytes, 0, prefixBytes, key, 0, prefixBytes);
    }

    /** Returns the first row that is not below a key, which must have the prefix. */
    private Cursor seek(byte[] key) {
        Cursor row = new Cursor(bytes, prefixBytes);
        for (; row.exists(); row.next()) {
            int order = compare(row, key);
            if (order >= 0) {
                row.isMatch = order == 0;
                break;
            }
        }
        return row;
    }

    /** Most keys differ in their first bytes after the prefix, where this loop is faster than {@link Arrays}. */
    private int compare(Cursor row, byte[] key) {
        int rowBytes = row.valueStart - row.keyStart;
        int keyBytes = key.length - prefixBytes;
        for (int i = 0; i < Math.min(rowBytes, keyBytes); i++) {
            int order = Byte.compareUnsigned(bytes[row.keyStart + i], key[prefixBytes + i]);
            if (order != 0) {
                return order;
            }
        }
        return rowBytes - keyBytes;
    }

    private @Nullable Cursor find(byte[] key) {
        Cursor row = hasPrefix(key) ? seek(key) : null;
        return row != null && row.isMatch ? row : null;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Cursor row = find(key);
        return row == null ? null : row.value();
    }

    @Override
    public Node put(byte[] key, byte[] value) {
        Row added = new Row(key, value);
        if (!hasPrefix(key)) {
            List<Row> rows = rows();
            rows.add(isBelowPrefix(key) ? 0 : rows.size(), added);
            return of(rows);
        }
        Cursor row = seek(key);
        int tailStart = row.isMatch ? row.end : row.start;
        ByteBuffer out = ByteBuffer.allocate(row.start + packedBytes(added, prefixBytes) + bytes.length - tailStart);
        out.put(bytes, 0, row.start);
        pack(added, prefixBytes, out);
        out.put(bytes, tailStart, bytes.length - tailStart);
        if (row.isMatch) {
            return new Leaf(out.array(), prefixBytes, rowCount, dataBytes - dataBytesOf(row) + added.bytes());
        }
        return new Leaf(out.array(), prefixBytes, rowCount + 1, dataBytes + added.bytes());
    }

    private int dataBytesOf(Cursor row) {
        return prefixBytes + row.end - row.keyStart;
    }

    @Override
    public Node remove(byte[] key) {
        Cursor row = find(key);
        if (row == null) {
            return this;
        }
        if (rowCount == 1) {
            return EMPTY;
        }
        byte[] rest = Arrays.copyOf(bytes, bytes.length - (row.end - row.start));
        System.arraycopy(bytes, row.end, rest, row.start, bytes.length - row.end);
        return new Leaf(rest, prefixBytes, rowCount - 1, dataBytes - dataBytesOf(row));
    }

    /** Returns a new list of the rows, in ascending order. */
    List<Row> rows() {
        return unpack(bytes, prefixBytes, prefixBytes);
    }

    /** Like {@link #rows}, from one key, inclusive, up to another, exclusive. */
    List<Row> rowsBetween(byte[] from, byte[] to) {
        return unpack(bytes, positionOf(from), positionOf(to), prefixBytes);
    }

    /** Returns where the first row starts that is not below a key. */
    private int positionOf(byte[] key) {
        if (hasPrefix(key)) {
            return seek(key).start;
        }
        return isBelowPrefix(key) ? prefixBytes : bytes.length;
    }

    private boolean isBelowPrefix(byte[] key) {
        return Arrays.compareUnsigned(key, 0, key.length, bytes, 0, prefixBytes) < 0;
    }

    @Override
    public long dataBytes() {
        return dataBytes;
    }

    @Override
    public boolean isEmpty() {
        return rowCount == 0;
    }

    @Override
    public boolean isOverfull() {
        return rowCount > FULL_ROWS || (rowCount > 1 && bytes.length - prefixBytes > FULL_BYTES);
    }

    @Override
    public Halves split() {
        List<Row> rows = rows();
        int middle = 1;
        int leftBytes = rows.get(0).bytes();
        while (middle < rowCount - 1 && leftBytes + rows.get(middle).bytes() / 2 < dataBytes / 2) {
            leftBytes += rows.get(middle).bytes();
            middle++;
        }
        byte[] firstRight = rows.get(middle).key();
        byte[] separator =
                Arrays.copyOf(firstRight, sharedBytes(rows.get(middle - 1).key(), firstRight) + 1);
        return new Halves(of(rows.subList(0, middle)), separator, of(rows.subList(middle, rowCount)));
    }

    @Override
    public @Nullable Node mergeIfSmall(byte[] separator, Node right) {
        Leaf next = (Leaf) right;
        if (rowCount + next.rowCount > FULL_ROWS * 3 / 4 || bytes.length + next.bytes.length > FULL_BYTES * 3 / 4) {
            return null;
        }
        List<Row> rows = rows();
        rows.addAll(next.rows());
        Leaf merged = of(rows);
        return merged.isOverfull() ? null : merged; // it has a shorter prefix
    }
}
