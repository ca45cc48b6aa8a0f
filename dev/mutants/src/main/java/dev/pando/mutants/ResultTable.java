package dev.pando.mutants;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats results as a text table with one line per mutant. */
final class ResultTable {
    private static final int MAX_MESSAGE_LENGTH = 90;
    private static final List<String> HEADINGS = List.of("mutant", "rows", "caught by", "after", "seconds", "message");

    private final List<Outcome> outcomes;

    ResultTable(List<Outcome> outcomes) {
        this.outcomes = List.copyOf(outcomes);
    }

    String text() {
        List<List<String>> lines = new ArrayList<>();
        lines.add(HEADINGS);
        outcomes.forEach(outcome -> lines.add(cells(outcome)));
        int[] widths = new int[HEADINGS.size()];
        for (List<String> line : lines) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], line.get(i).length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> line : lines) {
            StringBuilder row = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                row.append(line.get(i))
                        .append(" ".repeat(widths[i] - line.get(i).length() + 2));
            }
            text.append(row.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }

    static String line(Outcome outcome) {
        return String.join("  ", cells(outcome));
    }

    private static List<String> cells(Outcome outcome) {
        Detector detector = outcome.caughtBy();
        Finding finding = detector == null ? null : outcome.findings().get(detector);
        return detector == null || finding == null
                ? cells(outcome, outcome.state().label(), tried(outcome), outcome.trouble())
                : cells(outcome, detector.label(), finding.after(), message(detector, finding));
    }

    private static List<String> cells(Outcome outcome, String caughtBy, String after, String message) {
        Mutant mutant = outcome.mutant();
        String seconds = String.format(Locale.ROOT, "%.1f", outcome.seconds());
        return List.of(mutant.name(), String.join(" ", mutant.rows()), caughtBy, after, seconds, shortened(message));
    }

    private static String tried(Outcome outcome) {
        return outcome.findings().values().stream()
                .filter(finding -> finding.kind() == Finding.Kind.NOTHING)
                .map(Finding::after)
                .collect(Collectors.joining(", "));
    }

    private static String message(Detector detector, Finding finding) {
        return detector.isTests() ? simpleName(finding.where()) : finding.where() + ": " + finding.message();
    }

    /** Class and method, without the package. */
    private static String simpleName(String test) {
        int method = test.lastIndexOf('.');
        return test.substring(test.lastIndexOf('.', method - 1) + 1);
    }

    private static String shortened(String text) {
        return text.length() <= MAX_MESSAGE_LENGTH ? text : text.substring(0, MAX_MESSAGE_LENGTH - 1) + "…";
    }
}
