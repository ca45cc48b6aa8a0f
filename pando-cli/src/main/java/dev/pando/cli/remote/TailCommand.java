package dev.pando.cli.remote;

import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.PandoClient;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.output.EntryPrinter;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "tail",
        description = {
            "Prints the committed entries of the log, in order.",
            "Without --json: each payload byte for byte, followed by a newline; internal entries are"
                    + " skipped. This reproduces a file written with `append FILE`. On a terminal, control"
                    + " characters other than tabs and line endings are escaped.",
            "With --json: one object per entry, including internal entries, with index, term, kind"
                    + " (data, config, noop, session) and payload (payloadBase64 if not UTF-8)."
                    + " Timers, skips and rejected commands have a note."
        })
public final class TailCommand implements Callable<Integer> {
    private final CliContext environment;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Option(
            names = "--from",
            paramLabel = "N",
            defaultValue = "1",
            description = "The first index to print. Default: 1.")
    private long from = 1;

    @Option(names = "--follow", description = "Keep printing new entries until interrupted.")
    private boolean follow;

    @Option(names = "--json", description = "Print entries of all kinds as JSON objects.")
    private boolean json;

    public TailCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (from < 1) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--from must be at least 1, not " + from);
        }
        PrintStream out = environment.out();
        EntryPrinter printer = json ? EntryPrinter.json(out) : EntryPrinter.plain(out);
        try (PandoClient connected = client.connect(environment.library());
                Listener entries = connected.tail(from, follow)) {
            if (follow) {
                follow(entries, printer);
            } else {
                printAll(entries, printer);
            }
        }
        out.flush();
        return ExitCode.OK.code();
    }

    private void printAll(Listener entries, EntryPrinter printer) {
        Iterator<Entry> each = entries.iterator();
        while (each.hasNext() && !environment.out().checkError()) {
            printer.print(each.next());
        }
    }

    /** Prints entries as they arrive, flushing before each wait. Returns once standard output is closed. */
    private void follow(Listener entries, EntryPrinter printer) {
        while (true) {
            Optional<Entry> next = entries.poll(Duration.ZERO);
            if (next.isEmpty()) {
                if (environment.out().checkError()) {
                    return;
                }
                next = Optional.of(entries.next());
            }
            printer.print(next.get());
        }
    }
}
