package dev.pando.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.Host;
import dev.pando.HostedGroup;
import dev.pando.InvalidDataException;
import dev.pando.Raft;
import dev.pando.Recovery;
import dev.pando.cli.support.PandoFacade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The offline tools on a real host's directory, in which only the journal holds the last entries of groups a and b. */
@Tag("real-clock")
@Tag("extended")
final class OfflineHostCommandsTest {
    private final Cli cli = new Cli(new FakeCluster());

    @TempDir
    private Path folder;

    private Path data;
    private Path a;
    private long lastIndex;

    private static Host host(Path directory) {
        return Raft.options().dataDir(directory).host("127.0.0.1:0", group -> Raft.options());
    }

    private static long append(Host host, String group, String text) {
        return host.member(group)
                .orElseThrow()
                .log()
                .append(text.getBytes(UTF_8))
                .index();
    }

    @BeforeEach
    void cutPower() throws IOException {
        Path running = folder.resolve("running");
        data = folder.resolve("data");
        a = data.resolve("replicas/1-a");
        try (Host host = host(running)) {
            host.start("a");
            host.start("b");
            append(host, "a", "early");
            append(host, "b", "early");
            copy(running, "(?!.*(lock|owner|\\.new)$).*");
            lastIndex = append(host, "a", "late in a");
            append(host, "b", "late in b");
            copy(running, ".*\\.journal");
            assertThat(cli.run("verify", running.toString())).isEqualTo(2);
        }
    }

    @Test
    void aReplicaIsRecoveredWithoutACopy() {
        Cli real = new Cli(PandoFacade.PANDO);

        int exitCode = real.run("recover", "--data", data.toString(), "--group", "a", "--no-copy", "--yes", "--json");

        assertThat(exitCode).as(real.err()).isZero();
        assertThat(real.out()).contains("\"recovered\":true", "\"aside\":null");
        assertThat(a.resolve("before-recovery")).doesNotExist();
    }

    @Test
    void aRecoveryThatGivesUpTheOldClusterPrintsNoCommandForTheFormerAddress() {
        Cli real = new Cli(PandoFacade.PANDO);

        int exitCode = real.run("recover", "--data", data.toString(), "--group", "a", "--give-up-old", "--yes");

        assertThat(exitCode).as(real.err()).isZero();
        assertThat(real.out()).contains("--via ADDRESS`, with the address at which you start this host");
    }

    private void copy(Path from, String pattern) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path :
                    paths.filter(path -> path.toString().matches(pattern)).toList()) {
                Files.copy(path, data.resolve(from.relativize(path)), REPLACE_EXISTING);
            }
        }
    }

    private void corruptTheLastEntryOfA() throws IOException {
        for (String name : new String[] {"0.journal", "1.journal"}) {
            Path file = data.resolve("journal").resolve(name);
            Files.writeString(file, Files.readString(file, ISO_8859_1).replace("late in a", "LATE in a"), ISO_8859_1);
        }
    }

    private String segmentOfA() throws IOException {
        return Files.readString(a.resolve("groups/0000000000000000/log/0000000000000001.log"), ISO_8859_1);
    }

    @Test
    void readOnlyCommandsSeeTheJournalAndChangeNothing() throws IOException {
        assertThat(cli.run("dump", a.toString())).as(cli.err()).isZero();
        assertThat(cli.out()).contains("\"late in a\"");
        assertThat(cli.run("verify", a.toString())).as(cli.err()).isZero();
        assertThat(cli.out()).contains("its log ends at entry " + lastIndex);
        assertThat(cli.run("verify", data.toString())).as(cli.err()).isZero();
        assertThat(cli.out())
                .containsPattern("catalog .* 2 replica records +ok")
                .containsPattern("journal .* writes to replay +ok")
                .containsPattern("a +replicas.1-a +" + lastIndex + " +ok");
        assertThat(segmentOfA()).doesNotContain("late in a");
    }

    @Test
    void aReplicaIsSelectedByItsGroup() {
        Cli real = new Cli(PandoFacade.PANDO);
        String host = data.toString();

        assertThat(real.run("dump", host, "--group", "b")).as(real.err()).isZero();
        assertThat(real.out()).contains("late in b").doesNotContain("late in a");
        assertThat(real.run("verify", host, "--group", "a")).as(real.err()).isZero();
        assertThat(real.out()).contains("its log ends at entry " + lastIndex);
        assertThat(real.run("repair", host, "--group", "a")).as(real.err()).isZero();
        assertThat(real.run("recover", "--data", host, "--group", "a", "--yes"))
                .as(real.err())
                .isZero();
        assertThat(real.out())
                .contains("start the host, then add voters with `pando groups create a --if-not-exists --via ");
        assertThat(real.out()).doesNotContain("already recovered");
        assertThat(real.run("recover", "--data", host, "--group", "a")).isZero();
        assertThat(real.out()).contains("already recovered");

        assertThat(real.run("dump", host)).isEqualTo(2);
        assertThat(real.err()).contains("give --group NAME");
        assertThat(real.run("dump", host, "--group", "A")).isEqualTo(2);
        assertThat(real.err()).contains("has no replica of group 'A'");
        assertThat(real.run("dump", a.toString(), "--group", "a")).isEqualTo(2);
        assertThat(real.err()).contains("leave out --group");
    }

    @Test
    void aRecoveryReplaysOnDiskOnlyWhenItRuns() throws IOException {
        try (Recovery recovery = Raft.options().dataDir(a).recovery()) {
            assertThat(recovery.lastIndex()).isEqualTo(lastIndex);
            assertThat(segmentOfA()).doesNotContain("late in a");
            assertThat(recovery.run().aside()).isEqualTo(a.resolve("before-recovery"));
        }
        assertThat(segmentOfA()).contains("late in a");
        try (Host host = host(data)) {
            assertThat(append(host, "a", "recovered")).isGreaterThan(lastIndex + 1);
            assertThat(append(host, "b", "resumed")).isGreaterThan(lastIndex);
        }
    }

    @Test
    void corruptionInTheJournalNamesTheReplicaToReplace() throws IOException {
        corruptTheLastEntryOfA();
        assertThat(cli.run("verify", data.toString())).isEqualTo(1);
        assertThat(cli.out())
                .containsPattern("a +replicas.1-a +- +would not start")
                .containsPattern("b +replicas.2-b +" + lastIndex + " +ok")
                .contains("group a: The replica in " + a + " must be replaced");
        assertThat(cli.run("verify", "--json", data.toString())).isEqualTo(1);
        JsonNode json = new ObjectMapper().readTree(cli.out());
        assertThat(json.fieldNames()).toIterable().containsExactly("ok", "files", "replicas", "problem");
        assertThat(json.get("replicas").get(1).fieldNames())
                .toIterable()
                .containsExactly("group", "directory", "ok", "files", "start", "problem");
        assertThat(json.get("problem").asText()).contains("must be replaced");
        assertThat(cli.run("dump", a.toString())).isEqualTo(1);
        assertThat(cli.out()).contains("\"early\"", lastIndex + " to ? lost");
        assertThatThrownBy(() -> Raft.options().dataDir(a).recovery())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("must be replaced");
        try (Host host = host(data)) {
            assertThat(host.groups())
                    .extracting(HostedGroup::state)
                    .containsExactly(HostedGroup.State.FAILED, HostedGroup.State.RUNNING);
            assertThat(host.groups().get(0).toString()).contains("must be replaced");
        }
    }
}
