package dev.pando.mutants;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The last line of a worker's report.
 *
 * @param kind a constant of {@link WorkerReport}; empty if the worker reported nothing
 * @param where the bound, seed or test
 * @param after the work done
 * @param message the failure message
 */
record WorkerOutput(String kind, String where, String after, String message) {
    private static final int FIELDS = 4;
    private static final int MAX_ERROR_CHARACTERS = 400;

    static WorkerOutput read(Path output) throws IOException {
        WorkerOutput last = new WorkerOutput("", "", "", "");
        for (String line : Files.readAllLines(output, StandardCharsets.UTF_8)) {
            String[] fields = line.split("\t", -1);
            if (fields.length == FIELDS) {
                last = new WorkerOutput(fields[0], fields[1], fields[2], fields[3]);
            }
        }
        return last;
    }

    /** Returns the end of a worker's standard error as one line. */
    static String end(Path errors) throws IOException {
        List<String> lines = new String(Files.readAllBytes(errors), StandardCharsets.UTF_8)
                .lines()
                .toList();
        String text = String.join(" ", lines.subList(Math.max(0, lines.size() - 5), lines.size()));
        return text.substring(Math.max(0, text.length() - MAX_ERROR_CHARACTERS));
    }

    /**
     * Converts this line to a finding. A hang or crash during a check counts as a catch.
     *
     * @param isStuck whether the worker was killed because it hung
     */
    Finding finding(boolean isStuck, int exitCode, String errors, double seconds) {
        return switch (kind) {
            case WorkerReport.CAUGHT -> new Finding(Finding.Kind.CAUGHT, where, after, message, seconds);
            case WorkerReport.NOTHING -> new Finding(Finding.Kind.NOTHING, where, after, message, seconds);
            case WorkerReport.UNAVAILABLE -> new Finding(Finding.Kind.UNAVAILABLE, where, after, message, seconds);
            case WorkerReport.AT ->
                new Finding(
                        Finding.Kind.CAUGHT,
                        where,
                        after,
                        isStuck ? "hangs" : "the process ended with " + exitCode + ": " + errors,
                        seconds);
            default ->
                new Finding(Finding.Kind.FAILED, where, after, "The worker reported nothing: " + errors, seconds);
        };
    }
}
