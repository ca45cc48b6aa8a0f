package dev.pando.cli.sql;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.sqlite.internal.query.SchemaQueries;
import java.util.stream.Stream;

/** Runs statements and the shell's own commands, for a {@link Prompt} or a {@link Script}. Not thread-safe. */
final class SqlShell {
    /** Starts each message on standard error. */
    static final String PREFIX = "pando sql: ";

    private static final String HELP = """
            End each statement with a semicolon. Ctrl+C cancels a statement, and Ctrl+D exits.
            .tables                 List the tables and views
            .schema [NAME]          Print all definitions, or those of one table, view, index or trigger
            .mode [table|csv|json]  Show or choose the format of results
            .help                   Print this text
            .quit                   Exit, and roll back any open transaction""";

    final CliContext environment;
    final Cancellation cancellation;

    private final Database database;
    private final long maxRows;
    private Format format;
    private boolean isOpen = true;

    SqlShell(CliContext environment, Database database, Cancellation cancellation, Format format, long maxRows) {
        this.environment = environment;
        this.database = database;
        this.cancellation = cancellation;
        this.format = format;
        this.maxRows = maxRows;
    }

    /** Returns true until the user runs {@code .quit}. */
    boolean isOpen() {
        return isOpen;
    }

    Database.Transaction transaction() {
        return database.transaction();
    }

    /** @throws RuntimeException with a message for the user, if the statement or command fails */
    void run(InputSplitter.Input input) {
        cancellation.check();
        if (input.isCommand()) {
            runCommand(input.text());
        } else {
            print(input.text(), maxRows, format.printerOn(environment.out()));
        }
    }

    private void print(String statement, long rows, ResultPrinter printer) {
        try (WatchedPrinter watched = new WatchedPrinter(printer, environment, cancellation)) {
            database.run(statement, rows, watched);
        }
    }

    private void runCommand(String line) {
        String[] words = line.replaceFirst("\\s*;$", "").split("\\s+", 2);
        String argument = words.length > 1 ? words[1] : "";
        switch (words[0]) {
            case ".schema" -> printSchema(argument);
            case ".mode" -> chooseFormat(argument);
            case ".tables" -> withoutArgument(words, this::listTables);
            case ".help" -> withoutArgument(words, () -> HELP.lines().forEach(environment::println));
            case ".quit", ".exit" -> withoutArgument(words, () -> isOpen = false);
            default -> throw usageError("There is no command " + words[0] + ". Enter .help for a list.");
        }
    }

    private static void withoutArgument(String[] words, Runnable command) {
        if (words.length > 1) {
            throw usageError(words[0] + " takes no argument.");
        }
        command.run();
    }

    private void listTables() {
        print(SchemaQueries.TABLES, database.maxRows(), format.printerOn(environment.out()));
    }

    private void printSchema(String name) {
        String condition = name.isEmpty()
                ? SchemaQueries.IS_OF_APPLICATION
                : literalOf(name) + " COLLATE NOCASE IN (name, tbl_name)";
        String query = "SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL AND " + condition + " ORDER BY rowid";
        ResultPrinter printer =
                format == Format.TABLE ? new SchemaPrinter(environment.out()) : format.printerOn(environment.out());
        print(query, database.maxRows(), printer);
    }

    /** @param name may be in quotes */
    private static String literalOf(String name) {
        boolean isQuoted = name.matches("\".*\"|'.*'");
        String plain = isQuoted ? name.substring(1, name.length() - 1) : name;
        return "'" + plain.replace("'", "''") + "'";
    }

    private void chooseFormat(String name) {
        if (name.isEmpty()) {
            environment.println(format.label());
            return;
        }
        format = Stream.of(Format.values())
                .filter(candidate -> candidate.label().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> usageError("The mode must be table, csv or json, not '" + name + "'."));
    }

    private static CommandException usageError(String message) {
        return new CommandException(ExitCode.USAGE, message);
    }
}
