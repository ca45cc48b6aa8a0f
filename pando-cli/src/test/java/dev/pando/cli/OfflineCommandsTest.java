package dev.pando.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.ErrorReport;
import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.Quarantines;
import dev.pando.storage.FileDisk;
import dev.pando.storage.ancestry.Quarantine;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code verify}, {@code dump} and {@code repair} on directories that are intact, corrupt, in use or missing. */
@Tag("extended")
final class OfflineCommandsTest {
    private static final String LOG = "groups/0000000000000000/log/0000000000000001.log";

    private final Cli cli = new Cli(new FakeCluster());

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private Path data;

    @BeforeEach
    void writeThreeEntries() throws IOException {
        data = folder.resolve("data");
        try (DataDirectory directory = DataDirectory.open(new FileDisk(), data, options())) {
            Identity firstMember = new Identity(
                    new MemberId(1, 2), new ClusterId(3, 4), Identity.State.FOUNDING, "a:1", Admission.NONE);
            directory.save(firstMember);
            LogStore store = directory.openGroup(0);
            directory.save(firstMember.withState(Identity.State.ESTABLISHED));
            store.write(List.of(new Ready.Persist(new HardState(1, null), 0, List.of(entry(1, "a")), 0)));
            store.write(List.of(new Ready.Persist(null, 0, List.of(entry(2, "b \"quoted\"")), 1)));
            store.write(List.of(new Ready.Persist(null, 0, List.of(entry(3, "\u00ff")), 2)));
        }
    }

    private static LogOptions options() {
        return LogOptions.defaults().withSegmentBytes(8 << 10).withRandom(new SplittableRandom(1));
    }

    private static LogEntry entry(long index, String payload) {
        byte[] bytes = payload.equals("\u00ff") ? new byte[] {(byte) 0xff} : payload.getBytes(UTF_8);
        return LogEntry.encode(
                0, index, 1, index * 10, new Proposal(dev.pando.core.entry.EntryKind.DATA, 0xab, index, 0, bytes));
    }

    private void corruptSecondPayload() throws IOException {
        int offset = Files.readString(data.resolve(LOG), ISO_8859_1).indexOf("quoted");
        try (RandomAccessFile file = new RandomAccessFile(data.resolve(LOG).toFile(), "rw")) {
            file.seek(offset);
            int before = file.read();
            file.seek(offset);
            file.write(before ^ 1);
        }
    }

    private Identity quarantine(Quarantine reason) throws IOException {
        try (DataDirectory directory = DataDirectory.open(new FileDisk(), data, options())) {
            Identity marked = directory.identity().orElseThrow().withQuarantine(reason);
            directory.save(marked);
            return marked;
        }
    }

    @Test
    void refusedDuplicateIsReportedAndReadableUntilItIsOverridden() throws IOException {
        quarantine(Quarantine.DUPLICATE);
        assertThat(Files.readString(data.resolve("identity")))
                .startsWith("pando-identity 2\n") // older versions must not start
                .contains("\nquarantine DUPLICATE\n");

        assertThat(cli.run("repair", data.toString())).isEqualTo(1);
        assertThat(cli.err()).contains("pando repair " + data + " --override-duplicate");
        assertThat(cli.run("verify", data.toString())).isEqualTo(1);
        assertThat(cli.run("dump", data.toString())).as(cli.err()).isZero();

        assertThat(cli.run("repair", data.toString(), "--override-duplicate", "--json"))
                .isZero();
        assertThat(Json.parse(cli.out()).path("overridden").asBoolean()).isTrue();
        assertThat(cli.run("verify", data.toString())).as(cli.err()).isZero();
        assertThat(Files.readString(data.resolve("identity"))).startsWith("pando-identity 1\n");
    }

    @ParameterizedTest
    @EnumSource(names = {"DUPLICATE", "SECOND_HISTORY"})
    void systemdDoesNotRestartAMemberInQuarantine(Quarantine reason) throws IOException {
        int code = ErrorReport.of(Quarantines.failure(quarantine(reason), data))
                .exitCode()
                .code();

        assertThat(Files.readString(Path.of("../deploy/systemd/pando.service")))
                .containsPattern("\nRestartPreventExitStatus=.*\\b" + code + "\\b");
    }

    @Test
    void intactDirectoryIsVerifiedFileByFile() {
        assertThat(cli.run("verify", data.toString())).as(cli.err()).isZero();
        assertThat(cli.out().lines().map(line -> line.replaceAll(" {2,}", "  ")))
                .containsExactly(
                        "FILE  BYTES  HOLDS  STATE",
                        "identity  144  member 00000000000000010000000000000002, ESTABLISHED  ok",
                        "groups/0000000000000000/vote  16,384  term 1, no vote  ok",
                        LOG + "  8,192  entries 1 to 3, term 1  ok",
                        "the member would start: its log ends at entry 3, with entries up to 2 known to be committed");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void verifyNamesTheProtocolLevelThatTheDataNeeds(int level) throws IOException {
        try (DataDirectory directory = DataDirectory.open(new FileDisk(), data, options())) {
            byte[] roster = Configuration.of(new Server(new MemberId(1, 2), "a:1"))
                    .atLevel(level)
                    .encode();
            LogEntry entry =
                    LogEntry.encode(0, 4, 1, 40, new Proposal(dev.pando.core.entry.EntryKind.CONFIG, 0, 0, 0, roster));
            directory.openGroup(0).write(List.of(new Ready.Persist(null, 0, List.of(entry), 3)));
        }

        assertThat(cli.run("verify", data.toString())).as(cli.err()).isZero();
        assertThat(cli.out().lines()).endsWith("the data needs a version that supports protocol level " + level);
        assertThat(cli.run("verify", data.toString(), "--json")).isZero();
        assertThat(Json.parse(cli.out()).path("start").path("protocolLevel").asInt())
                .isEqualTo(level);
    }

    @Test
    void corruptionIsReportedWithFileOffsetAndEntry() throws IOException {
        corruptSecondPayload();
        assertThat(cli.run("verify", data.toString())).isEqualTo(1);
        assertThat(cli.out())
                .contains(
                        "damage: " + data.resolve(LOG) + " at offset ", "(entry 2): ", "the member would not start: ");

        assertThat(cli.run("verify", data.toString(), "--json")).isEqualTo(1);
        JsonNode report = Json.parse(cli.out());
        assertThat(report.path("ok").asBoolean()).isFalse();
        JsonNode finding = report.path("files").get(2).path("findings").get(0);
        assertThat(finding.path("weight").asText()).isEqualTo("damage");
        assertThat(finding.path("index").asLong()).isEqualTo(2);
        assertThat(report.path("start").path("succeeds").asBoolean()).isFalse();
    }

    @Test
    void corruptionThatAStartWouldMissIsReportedWithItsRemedy() throws IOException {
        Path snapshots = Files.createDirectory(data.resolve("groups/0000000000000000/snapshots"));
        Files.write(snapshots.resolve("0000000000000001-0000000000000001.damaged"), new byte[200]);

        assertThat(cli.run("verify", data.toString())).isEqualTo(1);
        assertThat(cli.out())
                .contains("the member would start", "a start would not notice the corruption: ", "replace the member");
        assertThat(cli.run("verify", data.toString(), "--json")).isEqualTo(1);
        String problem = Json.parse(cli.out()).path("problem").asText();
        assertThat(cli.run("repair", data.toString())).isEqualTo(1);
        assertThat(cli.err()).isEqualTo("pando repair: " + problem + "\n");
    }

    @Test
    void entriesAreDumpedAsTextAndAsJson() {
        assertThat(cli.run("dump", data.toString())).as(cli.err()).isZero();
        assertThat(cli.out()).isEqualTo("""
                1 1 data "a"
                2 1 data "b \\"quoted\\""
                3 1 data base64 "/w=="
                """);
        assertThat(cli.run("dump", data.toString(), "--from", "2", "--to", "2", "--json"))
                .isZero();
        assertThat(cli.out())
                .isEqualTo("{\"index\":2,\"term\":1,\"kind\":\"data\",\"timeMs\":20,\"session\":\"00000000000000ab\","
                        + "\"sequence\":2,\"machine\":0,\"payload\":\"b \\\"quoted\\\"\"}\n");
    }

    @Test
    void dumpContinuesAfterACorruptEntry() throws IOException {
        corruptSecondPayload();
        assertThat(cli.run("dump", data.toString())).isEqualTo(1);
        assertThat(cli.out().lines()).hasSize(3).element(1).asString().startsWith("2 lost: " + data.resolve(LOG));
        assertThat(cli.run("dump", data.toString(), "--json")).isEqualTo(1);
        JsonNode lost = Json.parse(cli.out().lines().toList().get(1));
        assertThat(lost.path("lostFrom").asLong()).isEqualTo(2);
        assertThat(lost.path("lostTo").asLong()).isEqualTo(2);
    }

    @Test
    void repairLeavesACorruptDurableEntryAndListsTheRemedies() throws IOException {
        corruptSecondPayload();
        byte[] before = Files.readAllBytes(data.resolve(LOG));
        assertThat(cli.run("repair", data.toString())).isEqualTo(1);
        assertThat(cli.err())
                .contains("entry 2", "start this member", "replace the member", "`pando recover`", "`pando dump`")
                .hasLineCount(1);
        assertThat(Files.readAllBytes(data.resolve(LOG))).isEqualTo(before);
    }

    @Test
    void repairCopiesTheDirectoryAndDeletesLeftoverFiles() throws IOException {
        Path leftOver = Files.write(data.resolve(LOG).resolveSibling("0000000000000000.log"), new byte[10]);
        assertThat(cli.run("repair", data.toString(), "--dry-run"))
                .as(cli.err())
                .isZero();
        assertThat(cli.out()).startsWith("would be deleted: " + leftOver);
        assertThat(leftOver).exists();

        assertThat(cli.run("repair", data.toString())).as(cli.err()).isZero();
        assertThat(cli.out())
                .isEqualTo("deleted: " + leftOver + "\n"
                        + "the log ends at entry 3, with entries up to 2 known to be committed\n"
                        + "the original directory was copied to " + data + ".before-repair\n");
        assertThat(leftOver).doesNotExist();
        assertThat(Path.of(data + ".before-repair").resolve(data.relativize(leftOver)))
                .exists();

        assertThat(cli.run("repair", data.toString(), "--json")).isZero();
        assertThat(cli.out())
                .isEqualTo(
                        "{\"cuts\":[],\"deleted\":[],\"lastIndex\":3,\"commitIndex\":2,\"repaired\":false,\"copy\":null}\n");
    }

    @Test
    void repairWithoutACopyOnlyDeletesLeftoverFiles() throws IOException {
        Path leftOver = Files.write(data.resolve(LOG).resolveSibling("0000000000000000.log"), new byte[10]);

        assertThat(cli.run("repair", data.toString(), "--no-copy", "--json")).isZero();

        assertThat(cli.out()).contains("\"repaired\":true,\"copy\":null");
        assertThat(leftOver).doesNotExist();
        assertThat(Path.of(data + ".before-repair")).doesNotExist();
    }

    @Test
    void directoryOfARunningMemberIsRejected() throws IOException {
        try (DataDirectory running = DataDirectory.openExisting(new FileDisk(), data, options())) {
            assertThat(running.identity()).isPresent();
            for (String command : List.of("verify", "dump", "repair")) {
                assertThat(cli.run(command, data.toString())).as(command).isEqualTo(2);
                assertThat(cli.err())
                        .contains("A running member is using " + data + ": stop it first")
                        .hasLineCount(1);
            }
        }
    }

    @Test
    void invalidDirectoryOrRangeIsAUsageError() throws IOException {
        Path empty = Files.createDirectory(folder.resolve("empty"));
        for (Path wrong : List.of(empty, folder.resolve("nothing"), data.resolve("identity"))) {
            for (String command : List.of("verify", "dump", "repair")) {
                assertThat(cli.run(command, wrong.toString()))
                        .as(command + " " + wrong)
                        .isEqualTo(2);
                assertThat(cli.err()).contains(wrong.toString()).hasLineCount(1);
            }
        }
        assertThat(empty).isEmptyDirectory();
        assertThat(cli.run("dump", data.toString(), "--from", "3", "--to", "2")).isEqualTo(2);
        assertThat(cli.run("verify")).isEqualTo(2);
    }
}
