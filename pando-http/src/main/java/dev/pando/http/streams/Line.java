package dev.pando.http.streams;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.http.request.Format;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A log entry or event as a JSON object with its index or id, encoded once and shared by all streaming responses. It is
 * stored as a Server-Sent Event, and its newline-delimited form is a slice of the same bytes.
 *
 * @param event the encoded event; must not be modified
 * @param json the offset of the JSON object in {@code event}
 * @param jsonLength the length of the JSON object
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Line(byte[] event, int json, int jsonLength) {

    /** @param trailer follows the event in a stream of Server-Sent Events */
    static Line of(long number, byte[] json, byte[] trailer) {
        byte[] head = ("id: " + number + "\ndata: ").getBytes(US_ASCII);
        ByteBuffer event = ByteBuffer.allocate(head.length + json.length + 2 + trailer.length);
        event.put(head).put(json).put((byte) '\n').put((byte) '\n').put(trailer);
        return new Line(event.array(), head.length, json.length);
    }

    ByteBuffer in(Format format) {
        return format == Format.EVENTS
                ? ByteBuffer.wrap(event)
                : ByteBuffer.wrap(event, json, jsonLength + 1).slice();
    }

    int length() {
        return event.length;
    }

    /** Concatenates lines. A single line is returned without copying. */
    public static ByteBuffer joined(List<Line> lines, Format format) {
        if (lines.size() == 1) {
            return lines.get(0).in(format);
        }
        ByteBuffer all =
                ByteBuffer.allocate(lines.stream().mapToInt(Line::length).sum());
        lines.forEach(line -> all.put(line.in(format)));
        return all.flip();
    }
}
