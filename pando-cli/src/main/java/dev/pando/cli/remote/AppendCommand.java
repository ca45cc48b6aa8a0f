package dev.pando.cli.remote;

import dev.pando.PandoClient;
import dev.pando.cli.options.PathConverter;
import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.LineReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "append",
        description = {
            "Appends each line of a file as one entry, in order and exactly once. Prints the last index"
                    + " once all lines are committed.",
            "Lines are appended unchanged, without the newline; the CR of a CRLF stays. An empty line becomes an"
                    + " empty entry, and the last line needs no newline. An empty file appends and prints nothing."
        })
public final class AppendCommand extends RemoteCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            defaultValue = PathConverter.STANDARD_STREAM,
            description = "The input file. Default, or -: standard input.")
    private String file = PathConverter.STANDARD_STREAM;

    public AppendCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() throws IOException {
        Path path = file.equals(PathConverter.STANDARD_STREAM) ? null : PathConverter.parse(file);
        if (path != null && Files.isDirectory(path)) {
            throw new CommandException(file + " is a directory; give a file, or - for standard input");
        }
        long total = path == null || !Files.isRegularFile(path) ? -1 : Files.size(path);
        try (InputStream in = path == null ? environment.in() : Files.newInputStream(path);
                PandoClient connected = connect();
                Progress progress = Progress.of(environment, "append", total, " MB", 1_000_000)) {
            LineAppender appender = new LineAppender(connected, progress::stepTo);
            appender.appendAll(new LineReader(in, connected::maxEntryBytes));
            appender.last().ifPresent(last -> environment.out().println(last.index()));
        }
    }
}
