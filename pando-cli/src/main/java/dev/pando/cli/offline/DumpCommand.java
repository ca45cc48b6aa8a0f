package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Entry;
import dev.pando.cli.options.OfflineOptions;
import dev.pando.cli.output.ServiceEntries;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.TerminalText;
import dev.pando.core.entry.LogEntry;
import dev.pando.http.json.Json;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.LogVisitor;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "dump",
        description = {
            "Prints the entries in a stopped member's log, committed or not, one per line: index, term,"
                    + " kind, and payload as a JSON string. Reports corrupt ranges and continues. Read-only.",
            "With --json: one object per line with index, term, kind, timeMs, session and sequence"
                    + " (null if none), machine, and payload (payloadBase64 if not UTF-8). Unreadable ranges have"
                    + " lostFrom, lostTo (null if unknown), file, offset and what. Timers, skips and rejected"
                    + " commands have a note, and a service's entries have decoded."
        },
        exitCodeList = {
            " 0:all entries were printed",
            " 1:some entries are corrupt or missing",
            " 2:invalid options or arguments, or the directory is in use or unreadable"
        })
public final class DumpCommand implements Callable<Integer> {
    private final CliContext environment;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Mixin
    private OfflineOptions offline = new OfflineOptions();

    @Option(
            names = "--from",
            paramLabel = "N",
            description = "The first index to print. Default: the start of the log.")
    private long from = 1;

    @Option(names = "--to", paramLabel = "N", description = "The last index to print. Default: the end of the log.")
    private long to = Long.MAX_VALUE;

    @Option(
            names = "--decode",
            description = "Print a service's entry as its command's name and JSON, or as its effect's changes. That is"
                    + " the default on a terminal.")
    private boolean decodes;

    public DumpCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (from < 1 || to < from) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(),
                    "--from must be at least 1, and --to at least --from; got " + from + " to " + to);
        }
        Printer printer;
        try (OfflineDirectory directory = offline.open()) {
            printer = new Printer(directory);
            directory.read(from, to, printer);
        } catch (IOException e) {
            throw offline.unreadable(e);
        }
        environment.out().flush();
        return (printer.isIntact ? ExitCode.OK : ExitCode.FAILED).code();
    }

    private final class Printer implements LogVisitor {
        private static final int LINES_PER_FLUSH = 1_024;

        private final ServiceEntries services;
        private boolean isIntact = true;
        private long lines;

        Printer(OfflineDirectory directory) {
            this.services = new ServiceEntries(() -> StoredCatalog.kindsIn(directory));
        }

        @Override
        public void entry(LogEntry entry) {
            ObjectNode node = Json.object();
            String kind = entry.kind().name().toLowerCase(Locale.ROOT);
            Optional<String> note = new Entry(entry).note();
            boolean isDecoded = offline.json || decodes || environment.outIsTerminal();
            Optional<ObjectNode> decoded = isDecoded ? services.decode(new Entry(entry)) : Optional.empty();
            if (offline.json) {
                node.put("index", entry.index());
                node.put("term", entry.term());
                node.put("kind", kind);
                node.put("timeMs", entry.timeMs());
                node.put("session", entry.session() == 0 ? null : "%016x".formatted(entry.session()));
                node.put("sequence", entry.session() == 0 ? null : entry.sequence());
                node.put("machine", entry.machine());
                Json.putBytes(node, "payload", entry.payload());
                note.ifPresent(text -> node.put("note", text));
                decoded.ifPresent(details -> node.set("decoded", details));
                print(node.toString());
            } else if (decoded.isPresent()) {
                print(entry.index() + " " + entry.term() + " " + kind + " " + ServiceEntries.text(decoded.get()));
            } else if (note.isPresent()) {
                print(entry.index() + " " + entry.term() + " " + kind + " (" + TerminalText.escape(note.get()) + ")");
            } else {
                Json.putBytes(node, "payload", entry.payload());
                String encoding = node.has("payload") ? "" : "base64 ";
                print(entry.index() + " " + entry.term() + " " + kind + " " + encoding
                        + TerminalText.escapeControls(node.elements().next().toString()));
            }
        }

        @Override
        public void lost(long first, long last, Optional<Finding> why) {
            isIntact = false;
            if (offline.json) {
                ObjectNode node = Json.object();
                node.put("lostFrom", first);
                node.put("lostTo", last == 0 ? null : last);
                why.ifPresent(finding -> node.setAll(OfflineOptions.json(finding)));
                node.remove("index");
                print(node.toString());
            } else {
                String which = last == first ? "" + first : first + " to " + (last == 0 ? "?" : last);
                print(which + " lost: " + why.map(OfflineOptions::text).orElse("no file contains these entries."));
            }
        }

        private void print(String line) {
            environment.out().println(line);
            lines++;
            if (lines % LINES_PER_FLUSH == 0) {
                environment.requireOutput("the dump is incomplete");
            }
        }
    }
}
