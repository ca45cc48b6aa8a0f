package dev.pando.sqlite.internal.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.core.encoding.Varint;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes a handler's writes, in the format of {@code docs/reference/storage-format.md}. Not thread-safe. */
public final class Changes {
    /** The first byte of a sequence of writes. */
    public static final byte STATEMENTS = 1;

    /** The first byte of a migration, which contains such a sequence. */
    public static final byte MIGRATION = 2;

    /** Like {@link #STATEMENTS}, with the leader's {@link SqlCode}, and a checksum for each write. */
    public static final byte CHECKED_STATEMENTS = 3;

    /**
     * Like {@link #CHECKED_STATEMENTS}, from protocol level 7 on. A write may have a date of its own, and every checksum
     * is reliable. The format 4 is {@link DriverChanges}.
     */
    public static final byte DATED_STATEMENTS = 5;

    /** The bits that follow a checked write's settings. */
    static final int HAS_INPUTS = 16;

    static final int IS_SAMPLED = 32;
    static final int LACKS_CHECKSUM = 64;
    static final int HAS_DATE = 128;
    static final int HAS_FAILED = 256;

    static final byte NULL = 0;
    static final byte INTEGER = 1;
    static final byte REAL = 2;
    static final byte TEXT = 3;
    static final byte BLOB = 4;

    /** The offset of the first write with each SQL text. Later writes refer to it. */
    private final Map<String, Integer> offsets = new HashMap<>();

    private ByteBuffer buffer = ByteBuffer.allocate(256);

    private final byte format;
    private final boolean hasForeignKeys;

    private final @Nullable SqlCode code;

    /**
     * @param hasForeignKeys whether the writes run with foreign keys on
     * @param code null if the writes have no checksums
     */
    public Changes(boolean hasForeignKeys, @Nullable SqlCode code) {
        this(code == null ? STATEMENTS : CHECKED_STATEMENTS, hasForeignKeys, code);
    }

    private Changes(byte format, boolean hasForeignKeys, @Nullable SqlCode code) {
        this.format = format;
        this.hasForeignKeys = hasForeignKeys;
        this.code = code;
    }

    /** Returns changes in the format {@link #DATED_STATEMENTS}. */
    public static Changes dated(boolean hasForeignKeys, SqlCode code) {
        return new Changes(DATED_STATEMENTS, hasForeignKeys, code);
    }

    public boolean isDated() {
        return format == DATED_STATEMENTS;
    }

    public void add(Write write) {
        if (size() == 0) {
            putHeader();
        }
        Integer earlier = offsets.putIfAbsent(write.sql(), size());
        putValue(earlier == null ? write.sql() : Long.valueOf(earlier));
        putNumber(write.values().size());
        write.values().forEach(this::putValue);
        if (code == null) {
            putNumber(write.settings());
            putInputs(write);
            putNumber(write.changedRows());
        } else {
            putChecked(write, write.checksum());
        }
    }

    private void putHeader() {
        reserve(1).put(format);
        putNumber(hasForeignKeys ? 1 : 0);
        if (code != null) {
            putValue(code.sqliteVersion());
            putNumber(code.hasExtensions() ? 1 : 0);
        }
    }

    /** Leaves out empty inputs, which nearly pays for the checksum. */
    private void putChecked(Write write, @Nullable RowChecksum checksum) {
        boolean hasInputs = write.lastRowId() != null || !write.inputs().isEmpty();
        int flags = hasInputs ? HAS_INPUTS : 0;
        if (checksum == null) {
            flags |= LACKS_CHECKSUM;
        } else if (checksum.isSampled()) {
            flags |= IS_SAMPLED;
        }
        Long dateMs = write.inputs().dateMs;
        if (dateMs != null) {
            flags |= HAS_DATE;
        }
        if (write.hasFailed()) {
            flags |= HAS_FAILED;
        }
        putNumber(write.settings() | flags);
        if (dateMs != null) {
            putNumber(dateMs);
        }
        if (hasInputs) {
            putInputs(write);
        }
        putNumber(write.changedRows());
        if (checksum != null) {
            reserve(Integer.BYTES).putInt(checksum.value());
        }
    }

    private void putInputs(Write write) {
        putValue(write.lastRowId());
        putValue(write.inputs().seed);
        putNumber(write.inputs().results.size());
        write.inputs().results.forEach((call, result) -> {
            putValue(call);
            putValue(result);
        });
    }

    public int size() {
        return buffer.position();
    }

    /** Removes the writes that were added since {@link #size} returned the given value. */
    public void truncate(int size) {
        buffer.position(size);
        offsets.values().removeIf(offset -> offset >= size);
    }

    /** Makes empty changes start with the encoding of earlier writes, which must have the same header. */
    void continueFrom(byte[] encoded) {
        reserve(encoded.length).put(encoded);
    }

    void writeTo(DataOutput out) throws IOException {
        out.write(buffer.array(), 0, size());
    }

    public byte[] toBytes() {
        return Arrays.copyOf(buffer.array(), size());
    }

    private void putValue(@Nullable Object value) {
        if (value == null) {
            reserve(1).put(NULL);
        } else if (value instanceof Double real) {
            reserve(1 + Double.BYTES).put(REAL).putDouble(real);
        } else if (value instanceof Number integer) {
            reserve(1).put(INTEGER);
            putNumber(integer.longValue());
        } else if (value instanceof String text) {
            putBytes(TEXT, text.getBytes(UTF_8));
        } else {
            putBytes(BLOB, (byte[]) value);
        }
    }

    private void putBytes(byte type, byte[] bytes) {
        reserve(1).put(type);
        putNumber(bytes.length);
        reserve(bytes.length).put(bytes);
    }

    private void putNumber(long number) {
        Varint.put(reserve(Varint.bytes(number)), number);
    }

    private ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            int neededBytes = Math.addExact(size(), bytes);
            int spareBytes = neededBytes / 16; // or the few bytes after a large value would double the buffer
            int capacity = Math.max(2 * buffer.capacity(), Math.addExact(neededBytes, spareBytes));
            buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
        }
        return buffer;
    }
}
