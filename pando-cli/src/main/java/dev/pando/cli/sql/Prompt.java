package dev.pando.cli.sql;

import dev.pando.cli.sql.Database.Transaction;
import dev.pando.cli.sql.InputSplitter.Input;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/** Reads statements from a terminal, and continues after their errors. One thread uses it, once. */
final class Prompt {
    private final Terminal terminal;
    private final SqlShell shell;
    private final String name;
    private final LineReader reader;

    /** @param history null to save none */
    Prompt(Terminal terminal, SqlShell shell, String name, @Nullable Path history) {
        this.terminal = terminal;
        this.shell = shell;
        this.name = name;
        this.reader = LineReaderBuilder.builder()
                .terminal(terminal)
                .parser(Prompt::parse)
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true) // or ! and \ would change the SQL
                .option(LineReader.Option.INSERT_TAB, true)
                .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P.> ")
                .variable(LineReader.HISTORY_FILE, history)
                .build();
    }

    /** Lets Enter start another line while a statement is incomplete, so that the history has whole statements. */
    private static ParsedLine parse(String entry, int cursor, Parser.ParseContext context) {
        if (context == Parser.ParseContext.ACCEPT_LINE && isIncomplete(entry)) {
            throw new EOFError(-1, cursor, "The statement is incomplete.");
        }
        return new DefaultParser().parse(entry, cursor, Parser.ParseContext.COMPLETE);
    }

    private static boolean isIncomplete(String entry) {
        InputSplitter splitter = new InputSplitter();
        try {
            entry.lines().forEach(splitter::add);
            return splitter.isPending();
        } catch (CommandException e) {
            return false; // running the entry reports the mistake
        }
    }

    void run() {
        terminal.handle(Terminal.Signal.INT, _ -> shell.cancellation.request());
        say("end each statement with a semicolon, or enter .help");
        while (shell.isOpen()) {
            try {
                runEntry(reader.readLine(prompt()));
            } catch (UserInterruptException e) {
                // At the prompt, Ctrl+C discards the entry.
            } catch (EndOfFileException e) {
                break;
            }
        }
        if (shell.transaction() != Transaction.NONE) {
            say("the open transaction was rolled back");
        }
    }

    private String prompt() {
        return switch (shell.transaction()) {
            case NONE -> name + "> ";
            case OPEN -> name + "*> ";
            case FAILED -> name + "!> ";
        };
    }

    /** An error skips the rest of the entry, which may be a pasted script. */
    private void runEntry(String entry) {
        InputSplitter splitter = new InputSplitter();
        List<Input> inputs = new ArrayList<>();
        shell.cancellation.reset();
        Transaction before = shell.transaction();
        try {
            entry.lines().forEach(line -> inputs.addAll(splitter.add(line)));
            for (Input input : inputs) {
                before = shell.transaction();
                if (shell.isOpen()) {
                    shell.run(input);
                }
            }
        } catch (RuntimeException e) {
            report(ErrorReport.of(e), before);
        }
    }

    private void report(ErrorReport error, Transaction before) {
        shell.environment.error(SqlShell.PREFIX + error.message(), null);
        if (error.exitCode() == ExitCode.UNREACHABLE || error.exitCode() == ExitCode.UNKNOWN) {
            say("the next statement reconnects, without this connection's pragmas and temporary tables");
        }
        if (before != Transaction.FAILED && shell.transaction() == Transaction.FAILED) {
            say("the transaction was rolled back; enter ROLLBACK; to continue");
        }
    }

    private void say(String message) {
        shell.environment.err().println(SqlShell.PREFIX + message);
    }
}
