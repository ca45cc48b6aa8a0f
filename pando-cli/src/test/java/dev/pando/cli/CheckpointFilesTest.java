package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.FAILED;
import static dev.pando.cli.ExpectedExitCodes.OK;
import static dev.pando.cli.ExpectedExitCodes.UNREACHABLE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.FileStateMachine;
import dev.pando.Host;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.output.BackupFile;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the backup and offline commands on a {@link FileStateMachine}, which keeps its state in files of its own. Its
 * snapshot is a checkpoint: a set of such files. The tests store the note "first", which a checkpoint holds as the file
 * note-0, and then the note "second", which is only in the log.
 */
@Tag("slow")
@Tag("real-clock")
final class CheckpointFilesTest {
    private static final MachineType<String, String> TYPE =
            new MachineType<>("notes", Codec.strings(), Codec.strings());
    private static final RaftOptions OPTIONS = Raft.options()
            .segmentBytes(64 << 10)
            .compaction(CompactionPolicy.never())
            .machineInDirectory(TYPE, context -> new Notes(context.directory()));
    private static final String ANY_PORT = "127.0.0.1:0";

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    private Path folder;

    private Path data;
    private Path backup;

    /** Keeps each command in an immutable file. A query returns them all. */
    private record Notes(Path directory) implements FileStateMachine<String, String> {
        private List<Path> files() {
            return Stream.iterate(0, i -> i + 1)
                    .map(i -> directory.resolve("note-" + i))
                    .takeWhile(Files::exists)
                    .toList();
        }

        @Override
        public String apply(CommandContext context, String note) {
            try {
                Files.writeString(directory.resolve("note-" + files().size()), note);
                return note;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public String query(String unused) {
            return files().stream().map(file -> contentOf(file.toFile())).collect(Collectors.joining(" "));
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
            Set<Path> links = new HashSet<>();
            for (Path file : files()) {
                links.add(Files.createLink(empty.resolve(file.getFileName()), file));
            }
            return () -> links;
        }
    }

    enum Damage {
        CHANGED,
        TRUNCATED,
        MISSING;

        void applyTo(Path file) throws IOException {
            switch (this) {
                case CHANGED -> Files.writeString(file, "FIRST");
                case TRUNCATED -> Files.writeString(file, "fir");
                case MISSING -> Files.delete(file);
            }
        }
    }

    @BeforeEach
    void choosePaths() {
        data = folder.resolve("data");
        backup = folder.resolve("notes.backup");
    }

    /** Runs a command, checks its exit code, and returns its standard output and error. */
    private String run(int exitCode, Object... arguments) {
        int code = cli.run(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        String output = cli.out() + cli.err();

        assertThat(code).as(output).isEqualTo(exitCode);
        return output;
    }

    private Member startMember() {
        Member member = OPTIONS.dataDir(data).start(ANY_PORT);
        member.machine(TYPE).submit("first");
        run(OK, "compact", "--via", member.self().address());
        member.machine(TYPE).submit("second");
        return member;
    }

    private Host openHost() {
        return Raft.options().dataDir(data).host(ANY_PORT, group -> OPTIONS);
    }

    private Host startHost() {
        Host host = openHost();
        Member member = host.start("a");
        member.machine(TYPE).submit("first");
        run(OK, "compact", "--via", host.address(), "--group", "a");
        member.machine(TYPE).submit("second");
        return host;
    }

    private Path checkpointFile() throws IOException {
        try (Stream<Path> paths = Files.walk(data)) {
            return paths.filter(path -> path.toString().endsWith(".file"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void assertHasBothNotes(Member member) {
        try (member) {
            assertThat(member.machine(TYPE).read("")).isEqualTo("first second");
        }
    }

    @Test
    void intactDataIsVerifiedDumpedRepairedAndRecovered() throws IOException {
        startMember().close();
        // A file that no checkpoint lists, as a crash can leave behind.
        Path leftover = Files.writeString(checkpointFile().resolveSibling("0123.file"), "unlisted");

        assertThat(run(OK, "verify", data)).contains("note-0");
        assertThat(run(OK, "dump", data)).contains("second");
        assertThat(run(OK, "repair", data)).contains("deleted: " + leftover);
        run(OK, "recover", "--data", data, "--yes");

        assertThat(leftover).doesNotExist();
        assertHasBothNotes(OPTIONS.dataDir(data).resume(ANY_PORT));
        assertHasBothNotes(
                OPTIONS.dataDir(folder.resolve("data.before-recovery")).resume(ANY_PORT));
    }

    @ParameterizedTest
    @EnumSource
    void corruptFileIsNamedAndNeitherRepairedNorRecovered(Damage damage) throws IOException {
        startMember().close();
        damage.applyTo(checkpointFile());

        assertThat(run(FAILED, "verify", data)).contains("'note-0'").doesNotContain("predecessor");
        assertThat(run(OK, "dump", data)).contains("second");
        assertThat(run(FAILED, "repair", data)).contains("'note-0'");
        assertThat(run(FAILED, "recover", "--data", data, "--yes")).contains("'note-0'");
    }

    @Test
    void backupEmbedsTheFilesAndDetectsTheirCorruption() throws IOException {
        try (Member member = startMember()) {
            run(OK, "backup", "--via", member.self().address(), backup);
        }

        run(OK, "verify", backup);
        assertHasBothNotes(OPTIONS.dataDir(folder.resolve("restored")).restore(ANY_PORT, backup));
        // The CLI does not have the state machine "notes", so it cannot restore this backup.
        assertThat(run(
                        FAILED,
                        "start",
                        "--data",
                        folder.resolve("other"),
                        "--listen",
                        ANY_PORT,
                        "--exit-with-stdin",
                        "--restore",
                        backup))
                .contains("notes");

        Files.writeString(backup, Files.readString(backup, ISO_8859_1).replace("first", "FIRST"), ISO_8859_1);
        run(FAILED, "verify", backup);
    }

    @Test
    void backupOfACorruptFileFails() throws IOException {
        try (Member member = startMember()) {
            Damage.CHANGED.applyTo(checkpointFile());

            assertThat(run(UNREACHABLE, "backup", "--via", member.self().address(), backup))
                    .contains("corrupt");
            assertThat(backup).doesNotExist();
        }
    }

    @Test
    void hostedGroupIsBackedUpRestoredAndRecovered() {
        Path backups = folder.resolve("backups");
        try (Host host = startHost()) {
            run(OK, "groups", "backup", "a", "--via", host.address(), "--to", backups);
            run(OK, "verify", backups);
            run(
                    OK,
                    "groups",
                    "restore",
                    "b",
                    "--via",
                    host.address(),
                    "--from",
                    BackupFile.of(backups, "a"),
                    "--replicas",
                    1,
                    "--advance-index",
                    1000);
        }

        run(OK, "verify", data);
        run(OK, "repair", data, "--group", "a");
        run(OK, "recover", "--data", data, "--group", "a", "--yes");

        try (Host host = openHost();
                PandoClient client = PandoClient.connect(List.of(host.address()), RealClock.TIMEOUT)) {
            client.group("a").close(); // waits until the fleet has given the name to the recovered cluster
            assertHasBothNotes(host.member("a").orElseThrow());
            assertHasBothNotes(host.member("b").orElseThrow());
        }
    }

    @Test
    void missingFileOfAHostedGroupIsNamed() throws IOException {
        startHost().close();
        Damage.MISSING.applyTo(checkpointFile());

        assertThat(run(FAILED, "verify", data)).contains("'note-0'").doesNotContain("predecessor");
        assertThat(run(FAILED, "repair", data, "--group", "a")).contains("'note-0'");
        assertThat(run(FAILED, "recover", "--data", data, "--group", "a", "--yes"))
                .contains("'note-0'");
    }

    @Test
    void versionNamesTheSnapshotFormatWithFiles() {
        assertThat(run(OK, "version")).contains("snapshot 2");
    }
}
