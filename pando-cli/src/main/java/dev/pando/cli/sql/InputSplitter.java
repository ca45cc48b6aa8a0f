package dev.pando.cli.sql;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Collects lines, and returns their statements and shell commands as soon as those are complete. Not thread-safe. */
final class InputSplitter {
    /** Bounds the memory that a missing quotation mark takes in a large script. */
    private static final int MAX_PENDING_CHARS = 16 << 20;

    /** The end of a line that may complete a statement or a comment. Other lines need no scan of all pending text. */
    private static final Pattern POSSIBLE_END = Pattern.compile("(;|\\*/)\\s*+(--|$)");

    private static final Pattern COMMAND = Pattern.compile("\\.(tables|schema|mode|help|quit|exit)(\\s.*|;)?");

    /** How other SQL shells are ended. */
    private static final Pattern EXIT = Pattern.compile("(?i)(exit|quit|\\\\q);?");

    private final StringBuilder pending = new StringBuilder();

    /** The number of the latest line, from 1. */
    private long line;

    /** The number of the first line in {@link #pending}. */
    private long firstLine;

    /** One statement, or one command such as {@code .tables}, and the line on which it starts. */
    record Input(long line, String text) {
        boolean isCommand() {
            return text.startsWith(".");
        }
    }

    /** @param text one line without its newline */
    List<Input> add(String text) {
        line++;
        boolean isFirst = pending.isEmpty();
        if (isFirst && text.stripLeading().startsWith(".")) {
            return List.of(new Input(line, text.strip()));
        }
        if (isFirst && EXIT.matcher(text.strip()).matches()) {
            return List.of(new Input(line, ".quit"));
        }
        if (isFirst) {
            firstLine = line;
        } else if (COMMAND.matcher(text.strip()).matches() && SqlText.isComplete(pending + ";")) {
            throw new CommandException(
                    ExitCode.USAGE, "line " + firstLine + ": The statement has no semicolon, so it was not run.");
        }
        pending.append(text).append('\n');
        if (pending.length() > MAX_PENDING_CHARS) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "line " + firstLine + ": The statement is too long. Check its quotation marks and its semicolon.");
        }
        boolean mayEnd = isFirst || POSSIBLE_END.matcher(text).find();
        return mayEnd && SqlText.isComplete(pending.toString()) ? finish() : List.of();
    }

    /** Returns whether the lines so far end inside a statement or a comment. */
    boolean isPending() {
        return !pending.isEmpty();
    }

    /** Returns the pending statements. The last one needs no semicolon. */
    List<Input> finish() {
        String sql = pending.toString();
        pending.setLength(0);
        List<Input> statements = new ArrayList<>();
        long partLine = firstLine;
        int end = 0;
        for (SqlText.Part part : SqlText.parts(sql)) {
            int start = sql.indexOf(part.text(), end);
            partLine += newlinesIn(sql.substring(end, start));
            statements.add(new Input(partLine, part.text().stripTrailing()));
            partLine += newlinesIn(part.text());
            end = start + part.text().length();
        }
        return statements;
    }

    private static long newlinesIn(String text) {
        return text.chars().filter(c -> c == '\n').count();
    }
}
