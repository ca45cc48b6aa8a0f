package dev.pando.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Status;
import dev.pando.cli.service.ServiceCommand;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.HistoryFile;
import dev.pando.cli.support.LineReader;
import dev.pando.jdbc.internal.member.RemoteDatabase;
import dev.pando.service.tools.RemoteService;
import dev.pando.transport.Address;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.sql.DriverManager;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Chooses the {@link Database} and the source of the statements for a {@link SqlShell}. */
@Command(
        name = "sql",
        description = {
            "Runs SQL on the JDBC driver's database. Without SQL, opens a shell, in which .help lists the commands,"
                    + " or runs the script on standard input. A script stops at its first error. A transaction that"
                    + " is open at the end is rolled back.",
            "Reading needs the role read on the service jdbc. Writing needs --write and the role write, and the"
                    + " member audits each write with your certificate and user name.",
            "Another SQLite service, or a member of release 0.7, can only be read. That needs the role admin on the"
                    + " service, and each query may take 5 s and return 1000 rows.",
            "With --json: for each query, one object with columns, rows (each an array), more (whether further rows"
                    + " exist) and next (null). For each INSERT, UPDATE or DELETE, one object with changed."
        })
public final class SqlCommand extends ServiceCommand {
    private static final String DRIVER_SERVICE = "jdbc";
    private static final String STANDARD_INPUT = "-";

    /** Tells a service's name from SQL, if only one of them is given. */
    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]*");

    @Parameters(index = "0", arity = "0..1", paramLabel = "SERVICE", description = "The service's name. Default: jdbc.")
    private String serviceName = DRIVER_SERVICE;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "SQL",
            description = "The statements, in quotes, or - for standard input.")
    private @Nullable String sql;

    @Option(names = "--write", description = "Allow statements that change the database.")
    private boolean write;

    @Option(
            names = "--csv",
            description = "Print CSV. NULL is an empty field, and text that a spreadsheet would take for a formula"
                    + " gets a leading apostrophe.")
    private boolean csv;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "The most rows to print for a query. Default: all, or 100 where a query may return 1000.")
    private @Nullable Long limit;

    public SqlCommand(CliContext environment) {
        super(environment);
    }

    @Override
    protected boolean isWrite() {
        return write;
    }

    @Override
    protected void run() throws IOException {
        requireAtLeast(1, "--limit", limit);
        Format format = format();
        if (sql == null && !NAME.matcher(serviceName).matches()) {
            sql = serviceName;
            serviceName = DRIVER_SERVICE;
        }
        Cancellation cancellation = new Cancellation();
        try (Database database = connect(cancellation)) {
            long maxRows = limit == null ? database.defaultRows() : limit;
            if (maxRows > database.maxRows()) {
                throw usageError("--limit can be at most " + database.maxRows() + " here, not " + maxRows);
            }
            runOn(new SqlShell(environment, database, cancellation, format, maxRows));
        }
    }

    private Format format() {
        if (csv && json) {
            throw usageError("give --csv or --json, not both");
        }
        if (csv) {
            return Format.CSV;
        }
        return json ? Format.JSON : Format.TABLE;
    }

    private void runOn(SqlShell shell) throws IOException {
        if (sql != null && !sql.equals(STANDARD_INPUT)) {
            runScript(shell, new ByteArrayInputStream(sql.getBytes(UTF_8)));
        } else if (sql == null && environment.isInteractive()) {
            try (Terminal terminal = TerminalBuilder.builder().dumb(true).build()) {
                new Prompt(terminal, shell, serviceName, HistoryFile.inHome(".pando_sql_history")).run();
            }
        } else {
            if (environment.isInteractive()) {
                hint("reading SQL from standard input; end it with Ctrl+D");
            }
            runScript(shell, environment.in());
        }
    }

    private static void runScript(SqlShell shell, InputStream script) throws IOException {
        new Script(new LineReader(script, MAX_INPUT_BYTES), shell).run();
    }

    private Database connect(Cancellation cancellation) {
        if (write && !isDriver()) {
            throw usageError("--write applies only to the JDBC driver's database; only its own commands can change"
                    + " the service " + serviceName + ", so use `pando call`");
        }
        RemoteService service = open(serviceName);
        if (isDriver()) {
            try {
                return openSession(cancellation);
            } catch (CommandException e) {
                if (write || e.exitCode() != ExitCode.UNREACHABLE) {
                    throw e;
                }
                LoggerFactory.getLogger(SqlCommand.class).info("The JDBC connection has failed. {}", e.getMessage());
                hint("no member accepts a JDBC client, so the limits of `pando rows` apply; --verbose shows why");
            }
        }
        return new ServiceDatabase(service, consistency, cancellation);
    }

    private boolean isDriver() {
        return serviceName.equals(DRIVER_SERVICE) && options.group() == null;
    }

    private Database openSession(Cancellation cancellation) {
        long timeoutSeconds = Math.ceilDiv(options.timeout().toMillis(), 1_000);
        DriverManager.setLoginTimeout(Math.clamp(timeoutSeconds, 1, Integer.MAX_VALUE));
        RemoteDatabase remote =
                new RemoteDatabase(addresses(), options.connection().tls(), System.getProperty("user.name"));
        Database database = new DriverDatabase(remote, write, consistency, cancellation);
        release();
        return database;
    }

    /** Returns the given addresses and then those of the other members, so that one address is enough for failover. */
    private List<String> addresses() {
        Stream<String> given = Address.split(options.via()).stream();
        Stream<String> members = client().status().members().stream()
                .filter(member -> !member.isWitness())
                .map(Status.MemberStatus::address);
        return Stream.concat(given, members).distinct().toList();
    }
}
