package dev.pando.cli.archive;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Archive;
import dev.pando.ArchiveStore;
import dev.pando.InvalidDataException;
import dev.pando.archive.ArchiveStores;
import dev.pando.archive.Piece;
import dev.pando.archive.PointText;
import dev.pando.cli.options.PathOrUrl;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.TerminalText;
import dev.pando.internal.Failures;
import dev.pando.jdbc.internal.member.ArchiveExport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code pando verify} for an archive. Stateless. */
public final class ArchiveVerification {
    private ArchiveVerification() {}

    /** Returns whether an argument is a URL, or a directory with a cluster's archived objects. */
    public static boolean isArchive(String location) {
        if (PathOrUrl.isUrl(location)) {
            return true;
        }
        if (!Files.isDirectory(Path.of(location))) {
            return false;
        }
        try (ArchiveStore store =
                ArchiveStores.open(Path.of(location).toAbsolutePath().toString())) {
            return store.list("").stream().map(ArchiveStore.Item::name).anyMatch(Piece::isName);
        } catch (IOException e) {
            return false; // the check of a data directory reports the cause
        }
    }

    public static ExitCode run(String location, boolean json, CliContext environment) throws IOException {
        List<String> problems;
        List<Archive.Span> spans;
        String rebuilt = "";
        try (Archive archive = Archive.open(location);
                StepBars progress = new StepBars(environment)) {
            problems = new ArrayList<>(archive.verify(progress));
            spans = archive.spans();
            if (problems.isEmpty()) {
                rebuilt = rebuild(location, Points.newest(spans).orElseThrow(), progress, problems);
            }
        }
        if (json) {
            printJson(environment, spans, rebuilt, problems);
        } else {
            printText(environment, spans, rebuilt, problems);
        }
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Returns a sentence about the driver's database, or an empty text if there is none or it has a problem. */
    private static String rebuild(String location, Archive.Point point, StepBars progress, List<String> problems)
            throws IOException {
        try (CleanupOnExit _ = new CleanupOnExit()) {
            boolean hasDatabase = ArchiveExport.rehearse(location, point, progress);
            return hasDatabase ? "the driver's database was rebuilt up to " + point : "";
        } catch (InvalidDataException | SQLException e) {
            if (ArchiveExport.lacksExtension(e)) {
                return "the driver's database was not rebuilt, because it needs the application's functions or collations";
            }
            problems.add(Failures.messageOf(e));
            return "";
        }
    }

    private static void printText(
            CliContext environment, List<Archive.Span> spans, String rebuilt, List<String> problems) {
        problems.forEach(problem -> environment.println(TerminalText.escape(problem)));
        if (!problems.isEmpty()) {
            environment.println("Move each corrupt object out of the archive. If the newest points depend on a missing"
                    + " one, the leader uploads it again or begins with a full copy within an hour.");
            return;
        }
        for (Archive.Span span : spans) {
            environment.println(PointText.of(span.first()) + " to " + PointText.of(span.last()) + " can be restored");
        }
        if (!rebuilt.isEmpty()) {
            environment.println(rebuilt);
        }
    }

    private static void printJson(
            CliContext environment, List<Archive.Span> spans, String rebuilt, List<String> problems) {
        ObjectNode node = Json.object().put("ok", problems.isEmpty());
        node.put("problem", problems.isEmpty() ? null : problems.getFirst());
        problems.forEach(node.putArray("problems")::add);
        node.putArray("spans").addAll(spans.stream().map(Points::json).toList());
        node.put("database", rebuilt.isEmpty() ? null : rebuilt);
        environment.println(Json.line(node));
    }
}
