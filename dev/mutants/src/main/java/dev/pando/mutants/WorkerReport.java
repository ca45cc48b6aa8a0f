package dev.pando.mutants;

import java.io.PrintStream;
import java.util.regex.Pattern;

/** Reports a worker's progress and result to its parent process, as lines of tab-separated fields. */
final class WorkerReport {
    static final String AT = "at";
    static final String CAUGHT = "caught";
    static final String NOTHING = "nothing";
    static final String UNAVAILABLE = "unavailable";

    private static final int MAX_FIELD_LENGTH = 500;
    private static final Pattern BREAKS = Pattern.compile("[\\t\\r\\n]+");

    private final PrintStream out;

    WorkerReport(PrintStream out) {
        this.out = out;
    }

    /**
     * Reports progress.
     *
     * @param where the current bound, seed or test
     * @param after the work done so far
     */
    void at(String where, String after) {
        print(AT, where, after, "");
    }

    /** Reports a failed check. */
    void caught(String where, String after, String message) {
        print(CAUGHT, where, after, message);
    }

    /** Reports an unexpected exception, which counts as a catch. */
    void threw(String where, String after, Throwable failure) {
        caught(where, after, "threw " + failure);
    }

    /** Reports that no check failed within the budget. */
    void nothing(String after) {
        print(NOTHING, "", after, "");
    }

    /** Reports that the detector is not available. */
    void unavailable(String why) {
        print(UNAVAILABLE, "", "", why);
    }

    private synchronized void print(String kind, String where, String after, String message) {
        out.println(String.join("\t", kind, inOneLine(where), inOneLine(after), inOneLine(message)));
    }

    private static String inOneLine(String text) {
        String line = BREAKS.matcher(text.strip()).replaceAll(" ");
        return line.length() <= MAX_FIELD_LENGTH ? line : line.substring(0, MAX_FIELD_LENGTH);
    }
}
