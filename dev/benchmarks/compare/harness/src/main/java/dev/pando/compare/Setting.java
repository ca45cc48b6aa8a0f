package dev.pando.compare;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A closed-loop workload: the number of appends in flight, the payload size in bytes, and the group size. */
record Setting(int inFlight, int payload, int members) {
    static final int PAYLOAD = 256;
    static final int MEMBERS = 3;

    /** The default payload size at each concurrency. */
    static final List<Setting> RATES = List.of(of(1), of(16), of(256), of(4096));

    /** Other payload sizes. */
    static final List<Setting> PAYLOADS =
            List.of(of(256, 64), of(4, 1000), of(64, 1000), of(1000, 1000), of(256, 4096));

    /** Larger groups. */
    static final List<Setting> SIZES = List.of(new Setting(256, PAYLOAD, 5), new Setting(256, PAYLOAD, 7));

    private static final Pattern SYNTAX = Pattern.compile("([1-9]\\d{0,6})(?:[xX]([1-9]\\d{0,7}))?(?:@([1-9]\\d?))?");

    static Setting of(int inFlight) {
        return of(inFlight, PAYLOAD);
    }

    static Setting of(int inFlight, int payload) {
        return new Setting(inFlight, payload, MEMBERS);
    }

    /** Parses {@code IN_FLIGHT[xBYTES][@MEMBERS]}, using the given values for the parts that are omitted. */
    static Setting parse(String text, int payload, int members) {
        Matcher matcher = SYNTAX.matcher(text.strip());
        if (!matcher.matches()) {
            throw new IllegalArgumentException("Invalid --in-flight value '" + text
                    + "'. Use IN_FLIGHT[xBYTES][@MEMBERS], such as 256, 4x1000 or 256@5.");
        }
        return new Setting(
                Integer.parseInt(matcher.group(1)),
                matcher.group(2) == null ? payload : Integer.parseInt(matcher.group(2)),
                matcher.group(3) == null ? members : Integer.parseInt(matcher.group(3)));
    }

    /** Returns the form that {@link #parse} accepts. */
    String argument() {
        return inFlight + (payload == PAYLOAD ? "" : "x" + payload) + (members == MEMBERS ? "" : "@" + members);
    }
}
