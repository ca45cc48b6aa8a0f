package dev.pando.testkit.trace;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;

/**
 * Writes trace events as UTF-8 text, one line per event: the time in milliseconds, the machine and a description. Equal
 * traces produce identical bytes, so {@code diff} shows where two runs diverge. Events can come from a live run or from
 * a {@link Recording}.
 *
 * @apiNote Application API.
 */
public final class TraceText implements Trace {
    private static final int TIME_WIDTH = 13;

    private static final int PLACE_WIDTH = 8;
    private static final String CLUSTER = "cluster";

    private final Appendable out;

    // Used only for lookups, so iteration order does not matter.
    private final Map<Integer, String> names = new HashMap<>();
    private final Map<Long, TraceEvent.Sent> messages = new HashMap<>();
    private final Map<Long, TraceEvent.Begun> spans = new HashMap<>();

    /** Creates a trace that writes to {@code out}. Write errors are thrown as {@link UncheckedIOException}. */
    public TraceText(Appendable out) {
        this.out = out;
    }

    /** Writes a recording, preceded by a note if events were discarded. */
    public static void write(Recording recording, Appendable out) throws IOException {
        if (recording.leftOut() > 0) {
            out.append("# ").append(leftOutNote(recording)).append('\n');
        }
        try {
            recording.replay(new TraceText(out));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Like {@link #write(Recording, Appendable)}, but writes to a file. */
    public static void write(Recording recording, Path file) throws IOException {
        try (Writer out = Files.newBufferedWriter(file)) {
            write(recording, out);
        }
    }

    @Override
    public void machine(long atNanos, int machine, String name) {
        names.put(machine, name);
        line(atNanos, machine, "is added");
    }

    @Override
    public void role(long atNanos, int machine, String role, long term) {
        line(atNanos, machine, "is " + role + ", term " + term);
    }

    @Override
    public void sent(long atNanos, long message, int from, int to, String text) {
        messages.put(message, new TraceEvent.Sent(atNanos, message, from, to, text));
        line(atNanos, from, "sends #" + message + " to " + place(to) + ": " + text);
    }

    @Override
    public void arrived(long atNanos, long message) {
        TraceEvent.Sent sent = messages.get(message);
        if (sent == null) {
            line(atNanos, -1, "#" + message + " arrives (sent before the start of this trace)");
        } else {
            line(atNanos, sent.to(), "receives #" + message + " from " + place(sent.from()) + ": " + sent.text());
        }
    }

    @Override
    public void mark(long atNanos, int machine, Mark mark, String text) {
        line(atNanos, machine, mark.name().toLowerCase(Locale.ROOT) + ": " + text);
    }

    @Override
    public void begin(long atNanos, long span, int machine, String text) {
        spans.put(span, new TraceEvent.Begun(atNanos, span, machine, text));
        line(atNanos, machine, "begins: " + text);
    }

    @Override
    public void end(long atNanos, long span) {
        TraceEvent.Begun begun = spans.remove(span);
        if (begun != null) {
            line(atNanos, begun.machine(), "ends: " + begun.text());
        }
    }

    @Override
    public void violation(long atNanos, int machine, String text) {
        line(atNanos, machine, "VIOLATION: " + text);
    }

    /** Returns the note that describes the discarded events of a recording. */
    static String leftOutNote(Recording recording) {
        return recording.leftOut() + " message events and marks before " + millis(recording.leftOutBeforeNanos())
                + " ms are omitted; roles, partitions and other spans are complete.";
    }

    static String millis(long nanos) {
        String fraction = Long.toString(1_000_000 + nanos % 1_000_000).substring(1);
        return nanos / 1_000_000 + "." + fraction;
    }

    private String place(int machine) {
        return machine < 0 ? CLUSTER : names.getOrDefault(machine, "machine " + machine);
    }

    private void line(long atNanos, int machine, String what) {
        StringBuilder line = new StringBuilder();
        String time = millis(atNanos);
        line.append(" ".repeat(Math.max(0, TIME_WIDTH - time.length()))).append(time);
        String place = place(machine);
        line.append(' ').append(place).append(" ".repeat(Math.max(0, PLACE_WIDTH - place.length())));
        line.append(' ').append(what);
        try {
            out.append(onOneLine(line)).append('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Escapes characters that would break the line, the terminal or the file, since payloads are arbitrary. */
    private static CharSequence onOneLine(CharSequence text) {
        if (text.codePoints().noneMatch(TraceText::isUnprintable)) {
            return text;
        }
        StringBuilder safe = new StringBuilder();
        text.codePoints().forEach(c -> {
            if (isUnprintable(c)) {
                safe.append("\\u").append(HexFormat.of().toHexDigits((char) c));
            } else {
                safe.appendCodePoint(c);
            }
        });
        return safe;
    }

    private static boolean isUnprintable(int c) {
        boolean halfOfPair = c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE;
        return Character.isISOControl(c) || c == '\u2028' || c == '\u2029' || halfOfPair;
    }
}
