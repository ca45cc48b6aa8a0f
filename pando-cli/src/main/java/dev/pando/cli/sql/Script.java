package dev.pando.cli.sql;

import dev.pando.cli.sql.Database.Transaction;
import dev.pando.cli.sql.InputSplitter.Input;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.LineReader;
import dev.pando.core.encoding.Utf8Text;
import java.io.IOException;
import java.util.List;

/** Runs a script while it is read, and stops at its first error. One thread uses it, once. */
final class Script {
    private final LineReader lines;
    private final SqlShell shell;
    private final InputSplitter splitter = new InputSplitter();

    Script(LineReader lines, SqlShell shell) {
        this.lines = lines;
        this.shell = shell;
    }

    /** @throws CommandException if a statement fails, or a transaction remains open; closing the database ends that */
    void run() throws IOException {
        try {
            runLines();
        } catch (RuntimeException e) {
            ErrorReport report = ErrorReport.of(e);
            String consequence = shell.transaction() == Transaction.NONE ? "" : " The transaction was rolled back.";
            throw new CommandException(report.exitCode(), report.message() + consequence, e);
        }
        if (shell.transaction() != Transaction.NONE) {
            throw new CommandException("The SQL has ended without COMMIT, so its open transaction was rolled back.");
        }
    }

    private void runLines() throws IOException {
        while (shell.isOpen()) {
            byte[] line = lines.next();
            if (line == null) {
                runAll(splitter.finish());
                return;
            }
            runAll(splitter.add(Utf8Text.decode(line, "line " + lines.number() + " of the script")));
        }
    }

    private void runAll(List<Input> inputs) {
        for (Input input : inputs) {
            try {
                shell.run(input);
            } catch (RuntimeException e) {
                ErrorReport report = ErrorReport.of(e);
                throw new CommandException(report.exitCode(), "line " + input.line() + ": " + report.message(), e);
            }
        }
    }
}
