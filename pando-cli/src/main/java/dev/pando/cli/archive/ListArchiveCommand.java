package dev.pando.cli.archive;

import dev.pando.Archive;
import dev.pando.archive.PointText;
import dev.pando.archive.RestoreTarget;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.internal.descent.RestoredIds;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = {
            "Prints the ranges of points that can be restored, one line for each cluster and after each gap. With"
                    + " --json: one object per line with first and last, each with cluster, index and date.",
            "With --around, prints the transactions and commands near a point instead: index, date, and what each"
                    + " has done. To undo one, restore the index before it. With --json: one object per line with"
                    + " cluster, index, date, text and, for a service, decoded."
        })
final class ListArchiveCommand implements Callable<Integer> {
    private static final Duration DEFAULT_WITHIN = Duration.ofMinutes(1);

    private final CliContext environment;

    @Parameters(paramLabel = "LOCATION", description = ArchiveCommand.LOCATION)
    private String location = "";

    @Option(names = "--around", paramLabel = "POINT", description = ArchiveCommand.POINT)
    private @Nullable String around;

    @Option(
            names = "--within",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "With --around: how far before and after the point to read. Default: 1m.")
    private @Nullable Duration within;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    ListArchiveCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {
        if (around == null && within != null) {
            throw new CommandException(ExitCode.USAGE, "--within needs --around POINT.");
        }
        try (Archive archive = Archive.open(location)) {
            if (around == null) {
                printSpans(archive.spans());
            } else {
                printEntries(archive, around, Objects.requireNonNullElse(within, DEFAULT_WITHIN));
            }
        }
        environment.out().flush();
        return ExitCode.OK.code();
    }

    private void printSpans(List<Archive.Span> spans) {
        if (spans.isEmpty()) {
            throw new CommandException("Nothing can be restored from " + location + ", because it has no full copy"
                    + " (*.backup.gz). A running cluster uploads a new one within an hour, or at a restart.");
        }
        if (json) {
            spans.forEach(span -> environment.println(Json.line(Points.json(span))));
            return;
        }
        TextTable table = new TextTable(List.of("cluster", "from", "first index", "to", "last index", ""));
        Archive.Span before = null;
        for (Archive.Span span : spans) {
            boolean isAfterGap = before != null
                    && before.last().cluster().equals(span.first().cluster());
            table.row(List.of(
                    span.first().briefCluster(),
                    PointText.of(span.first().date()),
                    Long.toString(span.first().index()),
                    PointText.of(span.last().date()),
                    Long.toString(span.last().index()),
                    isAfterGap ? "after a gap" : originOf(span, spans)));
            before = span;
        }
        environment.out().print(table);
    }

    private static String originOf(Archive.Span span, List<Archive.Span> all) {
        return all.stream()
                .map(Archive.Span::first)
                .filter(source -> RestoredIds.isRestoredFrom(span.first().cluster(), source.cluster()))
                .map(source -> "restored from " + source.briefCluster())
                .findAny()
                .orElse("");
    }

    private void printEntries(Archive archive, String centre, Duration distance) throws IOException {
        EntryLines lines = new EntryLines(environment, json);
        archive.read(centre, distance, lines::print);
        environment.out().flush();
        if (lines.count() == 0) {
            String understood = PointText.of(RestoreTarget.parse(centre, ZoneId.systemDefault()));
            environment
                    .err()
                    .println("The archive has no transaction within " + distance.toSeconds() + " s of " + understood
                            + ". Widen --within, or check the time's zone.");
        }
        Points.newest(archive.spans())
                .ifPresent(end -> environment
                        .err()
                        .println("The archive ends at " + PointText.of(end)
                                + ". Newer writes follow at the next upload."));
    }
}
