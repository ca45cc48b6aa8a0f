package dev.pando.transport.codec;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sink for the encoded fields of a frame. {@link CountingOutput} only counts, so that a frame's length is known
 * before its first byte is written, and {@link BufferedOutput} writes. The same encoder drives both, so they cannot
 * disagree.
 */
public interface Output {
    /** The maximum size of a {@link #text}, whose length field has 16 bits. */
    int MAX_TEXT_BYTES = 0xffff;

    /**
     * The size to which a human-readable message is truncated. A frame with no other variable-length field stays far
     * below 4 KiB.
     */
    int MAX_MESSAGE_BYTES = 1_000;

    void u8(int value) throws IOException;

    void u16(int value) throws IOException;

    void u32(int value) throws IOException;

    void u64(long value) throws IOException;

    /** Writes raw bytes, without a length. */
    void bytes(byte[] value, int offset, int length) throws IOException;

    /** Writes the records unchanged; each begins with its own length. */
    void run(EntryRun run) throws IOException;

    default void flag(boolean value) throws IOException {
        u8(value ? 1 : 0);
    }

    default void cluster(ClusterId id) throws IOException {
        u64(id.high());
        u64(id.low());
    }

    default void member(MemberId id) throws IOException {
        u64(id.high());
        u64(id.low());
    }

    default void optionalMember(@Nullable MemberId id) throws IOException {
        flag(id != null);
        if (id != null) {
            member(id);
        }
    }

    default void server(Server server) throws IOException {
        member(server.id());
        text(server.address());
    }

    /** @throws IllegalArgumentException if it has more than {@value #MAX_TEXT_BYTES} bytes in UTF-8 */
    default void text(String value) throws IOException {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        if (utf8.length > MAX_TEXT_BYTES) {
            throw new IllegalArgumentException(
                    "An address, name or message in a packet has " + utf8.length + " bytes; the limit is 65,535.");
        }
        u16(utf8.length);
        bytes(utf8, 0, utf8.length);
    }

    default void optionalText(@Nullable String value) throws IOException {
        flag(value != null);
        if (value != null) {
            text(value);
        }
    }

    /**
     * Writes a human-readable message, truncated to {@value #MAX_MESSAGE_BYTES} bytes so that a long one cannot break
     * the connection.
     */
    default void message(String value) throws IOException {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        int end = Math.min(utf8.length, MAX_MESSAGE_BYTES);
        while (end < utf8.length && (utf8[end] & 0xc0) == 0x80) { // not in the middle of a character
            end--;
        }
        u16(end);
        bytes(utf8, 0, end);
    }

    /** Writes length-prefixed bytes. */
    default void blob(byte[] value) throws IOException {
        u32(value.length);
        bytes(value, 0, value.length);
    }

    /** Writes a buffer's remaining bytes with a length prefix, without changing the buffer. */
    default void blob(ByteBuffer value) throws IOException {
        byte[] bytes = value.hasArray() ? value.array() : new byte[value.remaining()];
        int offset = value.hasArray() ? value.arrayOffset() + value.position() : 0;
        if (!value.hasArray()) {
            value.duplicate().get(bytes);
        }
        u32(value.remaining());
        bytes(bytes, offset, value.remaining());
    }

    default void blobs(List<byte[]> values) throws IOException {
        u32(values.size());
        for (byte[] value : values) {
            blob(value);
        }
    }

    default void records(List<LogEntry> entries) throws IOException {
        u32(entries.size());
        for (EntryRun run : Entries.runsOf(entries)) {
            run(run);
        }
    }
}
