package dev.pando.cli.remote;

import dev.pando.Entry;
import dev.pando.PandoClient;
import dev.pando.cli.options.Counts;
import dev.pando.cli.output.EntryPrinter;
import dev.pando.cli.output.ServiceEntries;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.FollowingCommand;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

@Command(
        name = "tail",
        description = {
            "Prints the committed entries of the log, in order.",
            "Without --json: each payload byte for byte, followed by a newline; internal entries are"
                    + " skipped. This reproduces a file written with `append FILE`. On a terminal, control"
                    + " characters other than tabs and line endings are escaped.",
            "With --json: one object per entry, including internal entries, with index, term, kind"
                    + " (data, config, noop, session) and payload (payloadBase64 if not UTF-8)."
                    + " Timers, skips and rejected commands have a note, and a service's entries have decoded."
        })
public final class TailCommand extends RemoteCommand implements FollowingCommand {
    /** How many entries {@code --follow} prints at most between checks of standard output. */
    private static final int CHECK_INTERVAL = 1_024;

    @Option(
            names = "--from",
            paramLabel = "N",
            description = "The first index to print. Default, or 0: the first that has not been compacted.")
    private long from = LogReader.FROM_START;

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            converter = Lines.Converter.class,
            description = "Print only the last N entries, or with +N, start at the Nth. Internal entries are neither"
                    + " counted nor printed, even with --json.")
    private @Nullable Lines lines;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new entries until interrupted.")
    private boolean follow;

    @Option(names = "--json", description = "Print entries of all kinds as JSON objects.")
    private boolean json;

    @Option(
            names = "--decode",
            description = "Print a service's entry as its command's name and JSON, or as its effect's changes. That is"
                    + " the default on a terminal.")
    private boolean decodes;

    public TailCommand(CliContext environment) {
        super(environment);
    }

    @Override
    public boolean follows() {
        return follow;
    }

    @Override
    void run() {
        if (from < 0) {
            throw usageError("--from must be at least 0, not " + from);
        }
        try (PandoClient connected = connect()) {
            print(new LogReader(connected, from), new ServiceEntries(() -> kindsOf(connected)));
        }
    }

    private static Map<String, String> kindsOf(PandoClient client) {
        Map<String, String> kinds = new HashMap<>();
        client.status()
                .machines()
                .ifPresent(
                        machines -> machines.details().forEach(machine -> kinds.put(machine.name(), machine.kind())));
        return kinds;
    }

    /** Returns early once standard output is closed. */
    private void print(LogReader log, ServiceEntries services) {
        PrintStream out = environment.out();
        EntryPrinter printer = skipping(printer(out, services));
        LogReader.Range range = lines == null || lines.isFromStart()
                ? log.all()
                : log.last(lines.count(), EntryPrinter::isFromApplication);
        if (follow) {
            Predicate<Entry> print = entry -> {
                printer.print(entry);
                // A follower of a busy log may never wait, and would not notice that its reader has left.
                return entry.index() % CHECK_INTERVAL != 0 || !out.checkError();
            };
            log.follow(range.first(), print, () -> !out.checkError()); // the check also flushes
        } else {
            log.read(range.first(), entry -> {
                if (entry.index() <= range.last()) {
                    printer.print(entry);
                }
                return entry.index() < range.last() && !out.checkError();
            });
        }
    }

    private EntryPrinter printer(PrintStream out, ServiceEntries services) {
        if (json) {
            return EntryPrinter.json(out, services);
        }
        return decodes || environment.outIsTerminal() ? EntryPrinter.decoding(out, services) : EntryPrinter.plain(out);
    }

    private EntryPrinter skipping(EntryPrinter printer) {
        if (lines == null) {
            return printer;
        }
        AtomicLong toSkip = new AtomicLong(lines.isFromStart() ? lines.count() - 1 : 0);
        return entry -> {
            if (EntryPrinter.isFromApplication(entry) && toSkip.getAndDecrement() <= 0) {
                printer.print(entry);
            }
        };
    }

    /** The value of {@code -n}. As in tail(1), +N counts from the start, and N and -N from the end. */
    record Lines(long count, boolean isFromStart) {
        static final class Converter implements ITypeConverter<Lines> {
            @Override
            public Lines convert(String text) {
                String number = text.strip();
                return new Lines(Counts.toLong(number.replaceFirst("^[+-](?=\\p{Nd})", "")), number.startsWith("+"));
            }
        }
    }
}
