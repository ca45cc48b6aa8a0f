package dev.pando.sqlite.internal.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.core.encoding.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decodes {@link Changes}, one write at a time. Not thread-safe. */
public final class ChangesReader {
    private final ByteBuffer buffer;
    private final Map<Long, String> sqlByOffset = new HashMap<>();
    private final boolean isDated;
    private final boolean hasForeignKeys;
    private final @Nullable SqlCode code;

    public ChangesReader(byte[] changes) {
        buffer = ByteBuffer.wrap(changes);
        if (changes.length == 0) {
            isDated = false;
            hasForeignKeys = false;
            code = null;
            return;
        }
        byte format = buffer.get();
        isDated = format == Changes.DATED_STATEMENTS;
        if (format != Changes.STATEMENTS && format != Changes.CHECKED_STATEMENTS && !isDated) {
            throw new IllegalArgumentException(
                    "The SQLite changes have the unknown format " + format + ". Upgrade Pando on this member.");
        }
        hasForeignKeys = Varint.get(buffer) != 0;
        code = format == Changes.STATEMENTS ? null : readCode();
    }

    private SqlCode readCode() {
        String sqliteVersion = (String) Objects.requireNonNull(readValue());
        return new SqlCode(sqliteVersion, Varint.get(buffer) != 0);
    }

    /** Returns whether the changes have the format {@link Changes#DATED_STATEMENTS}. */
    public boolean isDated() {
        return isDated;
    }

    public boolean hasForeignKeys() {
        return hasForeignKeys;
    }

    /** Returns the leader's code, or null if the writes have no checksums. */
    public @Nullable SqlCode code() {
        return code;
    }

    public int offset() {
        return buffer.position();
    }

    public Write next() {
        String sql = readSql();
        List<@Nullable Object> values = new ArrayList<>();
        for (long left = Varint.get(buffer); left > 0; left--) {
            values.add(readValue());
        }
        int flags = (int) Varint.get(buffer);
        Long lastRowId = null;
        Inputs inputs = Inputs.forReplay();
        if (isDated && (flags & Changes.HAS_DATE) != 0) {
            inputs.recordDate(Varint.get(buffer));
        }
        if (code == null || (flags & Changes.HAS_INPUTS) != 0) {
            lastRowId = (Long) readValue();
            readInto(inputs);
        }
        long changedRows = Varint.get(buffer);
        boolean isSampled = (flags & Changes.IS_SAMPLED) != 0;
        boolean hasChecksum = code != null && (flags & Changes.LACKS_CHECKSUM) == 0;
        RowChecksum checksum = hasChecksum ? new RowChecksum(buffer.getInt(), isSampled) : null;
        int settings = flags & (Changes.HAS_INPUTS - 1); // the bits below the first flag
        boolean hasFailed = (flags & Changes.HAS_FAILED) != 0;
        return new Write(sql, values, settings, lastRowId, inputs, changedRows, checksum, hasFailed);
    }

    /** Passes over the writes before an offset. */
    public void skipTo(int offset) {
        while (offset() < offset) {
            next();
        }
    }

    private void readInto(Inputs inputs) {
        inputs.seed = (byte[]) readValue();
        for (long left = Varint.get(buffer); left > 0; left--) {
            String call = (String) Objects.requireNonNull(readValue());
            inputs.results.put(call, readValue());
        }
    }

    private String readSql() {
        long offset = offset();
        Object textOrOffset = readValue();
        if (textOrOffset instanceof String sql) {
            sqlByOffset.put(offset, sql);
            return sql;
        }
        return Objects.requireNonNull(sqlByOffset.get(textOrOffset), "the SQL of an earlier write");
    }

    private @Nullable Object readValue() {
        byte type = buffer.get();
        return switch (type) {
            case Changes.NULL -> null;
            case Changes.INTEGER -> Long.valueOf(Varint.get(buffer));
            case Changes.REAL -> Double.valueOf(buffer.getDouble());
            case Changes.TEXT -> new String(readBytes(), UTF_8);
            case Changes.BLOB -> readBytes();
            default ->
                throw new IllegalArgumentException("The SQLite changes have a value of the unknown type " + type + ".");
        };
    }

    private byte[] readBytes() {
        long length = Objects.checkIndex(Varint.get(buffer), buffer.remaining() + 1L);
        byte[] bytes = new byte[(int) length];
        buffer.get(bytes);
        return bytes;
    }
}
