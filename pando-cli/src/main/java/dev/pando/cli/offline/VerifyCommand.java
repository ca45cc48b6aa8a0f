package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.archive.ArchiveVerification;
import dev.pando.cli.options.OfflineOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.storage.offline.OfflineHost;
import dev.pando.storage.offline.TrialStart;
import dev.pando.storage.offline.Verification;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.SurveyedFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "verify",
        description = {
            "Checks all of a stopped member's data: identity, term and vote, log records and snapshots."
                    + " Reports any corruption and whether the member would start. Changes nothing, and works on"
                    + " a read-only disk.",
            "With --json: one object with ok, files (file, holds, bytes, findings), start (succeeds,"
                    + " refusal, lastIndex, commitIndex, protocolLevel) and problem (what is wrong and what to do,"
                    + " or null)."
                    + " A finding has weight (note, damage or unknown_format),"
                    + " file, offset, index and what.",
            "Given a stopped host's directory, checks its catalog, its journal and every replica. With --json: one"
                    + " object with ok, files, problem (or null) and replicas, each with group, directory and the"
                    + " fields above. In a fleet, metadata has those fields for the replica of the metadata group.",
            "Given a backup file instead of a directory, checks the whole backup. With --json: one object with ok,"
                    + " file, problem (or null) and, if it is intact, cluster, snapshotIndex, lastIndex, lastTerm and"
                    + " bytes.",
            "Given the directory that `pando groups backup` wrote, checks each backup, and that no shard is missing."
                    + " With --json: one object with ok, problem (the first, or null) and backups, each as for a file.",
            "Given the location of an archive, reads every object, and rebuilds the JDBC driver's latest database in the"
                    + " temporary directory. With --json: one object with ok, problem (the first, or null), problems,"
                    + " spans and database."
        },
        exitCodeList = {
            " 0:no corruption; crash leftovers that the next start cleans up do not count",
            " 1:data is corrupt, the member would not start, or the backup or archive is corrupt or incomplete",
            " 2:invalid options or arguments, or the data is in use, unreadable or in an unknown format"
        })
public final class VerifyCommand implements Callable<Integer> {
    private final CliContext environment;

    @Mixin
    private OfflineOptions offline = new OfflineOptions();

    public VerifyCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {
        if (ArchiveVerification.isArchive(offline.location())) {
            return ArchiveVerification.run(offline.location(), offline.json, environment)
                    .code();
        }
        if (Files.notExists(offline.directory())) {
            throw new CommandException(
                    ExitCode.USAGE,
                    offline.directory()
                            + " does not exist. Specify a member's data directory, a backup file or an archive.");
        }
        if (Files.isRegularFile(offline.directory())) {
            return BackupVerification.run(offline.directory(), offline.json, environment.out())
                    .code();
        }
        if (OfflineHost.isHost(offline.directory()) && !offline.hasGroup()) {
            return verifyHost().code();
        }
        List<String> backedUp = offline.hasGroup() ? List.of() : backedUpGroups();
        if (!backedUp.isEmpty()) {
            return BackupVerification.runAll(offline.directory(), backedUp, offline.json, environment.out())
                    .code();
        }
        try (OfflineDirectory directory = offline.open()) {
            Verification verification = directory.verify();
            if (offline.json) {
                environment.out().println(Json.line(json(verification)));
            } else {
                print(verification, directory.path(), environment.out());
            }
            environment.out().flush();
            return exitCode(verification).code();
        } catch (IOException e) {
            throw offline.unreadable(e);
        }
    }

    private List<String> backedUpGroups() {
        try {
            return BackupVerification.groupsIn(offline.directory());
        } catch (IOException e) {
            throw offline.unreadable(e);
        }
    }

    private ExitCode verifyHost() {
        try {
            return HostVerificationReport.print(
                    OfflineHost.verify(offline.directory()), offline.directory(), offline.json, environment.out());
        } catch (IOException e) {
            throw offline.unreadable(e);
        }
    }

    static ExitCode exitCode(Verification verification) {
        if (verification.isDamaged()) {
            return ExitCode.FAILED;
        }
        return verification.hasUnknownFormat() ? ExitCode.USAGE : ExitCode.OK;
    }

    static void printFiles(List<SurveyedFile> files, Path directory, PrintStream out) {
        TextTable table = new TextTable(List.of("FILE", "BYTES", "HOLDS", "STATE"));
        for (SurveyedFile file : files) {
            table.row(List.of(
                    directory.relativize(file.path()).toString(),
                    TextTable.number(file.bytes()),
                    file.holds(),
                    state(file)));
        }
        out.print(table);
        files.forEach(file -> printFindings(file.findings(), out));
    }

    static void printFindings(List<Finding> findings, PrintStream out) {
        for (Finding finding : findings) {
            out.println(word(finding.weight()) + ": " + OfflineOptions.text(finding));
        }
    }

    private static void print(Verification verification, Path directory, PrintStream out) {
        printFiles(verification.files(), directory, out);
        TrialStart start = verification.start();
        out.println(
                start.succeeds()
                        ? "the member would start: its log ends at entry " + start.lastIndex() + ", with entries up to "
                                + start.commitIndex() + " known to be committed"
                        : "the member would not start: " + start.refusal());
        if (start.protocolLevel() > 0) {
            out.println("the data needs a version that supports protocol level " + start.protocolLevel());
        }
        if (start.succeeds() && verification.isDamaged()) {
            out.println("a start would not notice the corruption: " + verification.problem());
        }
    }

    private static String state(SurveyedFile file) {
        return file.findings().stream()
                .map(Finding::weight)
                .max(Enum::compareTo)
                .map(VerifyCommand::word)
                .orElse("ok");
    }

    private static String word(Finding.Weight weight) {
        return weight.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static void putFiles(ObjectNode node, List<SurveyedFile> surveyed) {
        ArrayNode files = node.putArray("files");
        for (SurveyedFile file : surveyed) {
            ObjectNode each = files.addObject();
            each.put("file", file.path().toString());
            each.put("holds", file.holds());
            each.put("bytes", file.bytes());
            ArrayNode findings = each.putArray("findings");
            for (Finding finding : file.findings()) {
                ObjectNode found = Json.object();
                found.put("weight", finding.weight().name().toLowerCase(Locale.ROOT));
                found.setAll(OfflineOptions.json(finding));
                findings.add(found);
            }
        }
    }

    static ObjectNode json(Verification verification) {
        ObjectNode node = Json.object();
        node.put("ok", exitCode(verification) == ExitCode.OK);
        putFiles(node, verification.files());
        TrialStart start = verification.start();
        node.putObject("start")
                .put("succeeds", start.succeeds())
                .put("refusal", start.refusal())
                .put("lastIndex", start.lastIndex())
                .put("commitIndex", start.commitIndex())
                .put("protocolLevel", start.protocolLevel());
        node.put("problem", verification.problem());
        return node;
    }
}
