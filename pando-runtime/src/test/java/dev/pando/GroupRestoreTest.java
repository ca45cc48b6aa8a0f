package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.FileDisk;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.store.LogOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores backups as groups of real hosts. */
@Tag("real-clock")
@Tag("slow")
final class GroupRestoreTest {
    private static final RaftOptions WORDS = Raft.options().machine(WordCount.TYPE, WordCount::new);

    @TempDir
    private Path folder;

    private LoopbackHosts hosts;

    @BeforeEach
    void open() {
        hosts = new LoopbackHosts(folder);
    }

    @AfterEach
    void close() {
        hosts.close();
    }

    private Path backUp(PandoClient client) throws IOException {
        Path file = folder.resolve("backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            client.backup(out);
        }
        return file;
    }

    private Path backupOfASingleMember() throws IOException {
        try (Member member = WORDS.ephemeral().start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            member.machine(WordCount.TYPE).submit("word");
            return backUp(client);
        }
    }

    private Host openHost() {
        return TestOptions.realClock()
                .dataDir(folder.resolve("restarted"))
                .host("127.0.0.1:0", group -> group.equals("raw") ? Raft.options() : WORDS);
    }

    private List<String> namesIn(String directory) throws IOException {
        return new FileDisk().list(folder.resolve("restarted").resolve(directory));
    }

    @Test
    void aDeletedGroupReturnsOnAllItsHostsFromABackupOfSeveralChunks() throws IOException {
        List<Host> three = hosts.add(3);
        PandoClient client = hosts.connect(three);
        client.groups().create("g", 3);
        PandoClient original = client.group("g");
        byte[] payload = new byte[600_000];
        new Random(1).nextBytes(payload);
        long index = original.append(payload).index();
        ClusterId old = original.status().cluster();
        Map<String, Path> backups = Map.of("g", backUp(original));

        assertThatThrownBy(() -> client.groups().restore(backups, 3, 0))
                .isInstanceOf(GroupExistsException.class)
                .hasMessageContaining("Delete a group before restoring it.");
        client.groups().delete(List.of("g"));
        client.groups().restore(backups, 3, 0);

        for (Host host : three) {
            Member member = host.member("g").orElseThrow();
            assertThat(member.status().cluster()).isNotEqualTo(old);
            try (Listener entries = member.log().listen(index)) {
                assertThat(entries.next().payload()).isEqualTo(payload);
            }
        }
        assertThat(client.group("g").append(new byte[1]).index()).isGreaterThan(index);
    }

    @Test
    void aSingleClusterBecomesAGroupThatSurvivesARestart() throws IOException {
        Path backup = backupOfASingleMember();
        try (Host host = openHost()) {
            hosts.groups(List.of(host)).restore(Map.of("g", backup), 1, 1_000_000);
            assertThat(host.member("g").orElseThrow().machine(WordCount.TYPE).submit("word"))
                    .isEqualTo(2);
            assertThat(namesIn("uploads")).isEmpty();
        }

        try (Host host = openHost()) {
            Member member = host.member("g").orElseThrow();
            assertThat(member.machine(WordCount.TYPE).submit("word")).isEqualTo(3);
            assertThat(member.status().commitIndex()).isGreaterThan(1_000_000);
        }
    }

    @Test
    void aRestoreThatFailsLeavesNothing() throws IOException {
        Path backup = backupOfASingleMember();
        Path truncated = Files.write(folder.resolve("truncated"), Arrays.copyOf(Files.readAllBytes(backup), 40));
        try (Host host = openHost()) {
            Groups groups = hosts.groups(List.of(host));

            assertThatThrownBy(() -> groups.restore(Map.of("a", backup, "b", truncated), 1, 0))
                    .isInstanceOf(InvalidDataException.class);
            assertThatThrownBy(() -> groups.restore(Map.of("a", folder.resolve("absent")), 1, 0))
                    .hasMessageContaining("does not exist");
            assertThatIllegalArgumentException().isThrownBy(() -> groups.restore(Map.of("a", backup), 1, -1));
            assertThatThrownBy(() -> groups.restore(Map.of("raw", backup), 1, 0))
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContaining("it uses the state machine 'words'");

            assertThat(host.groups()).isEmpty();
            assertThat(namesIn("replicas")).containsExactly("1-_fleet");
            assertThat(namesIn("uploads")).isEmpty();
        }
    }

    @Test
    void aRestoreThatACrashInterruptedIsForgotten() throws IOException {
        openHost().close();
        MemberId id = new MemberId(1, 2);
        try (HostDirectory host = HostDirectory.open(new FileDisk(), folder.resolve("restarted"), () -> id);
                DataDirectory replica =
                        DataDirectory.open(host.replicaDisk(), host.pathOf(host.create("g")), LogOptions.defaults())) {
            replica.save(
                    new Identity(id, new ClusterId(3, 4), Identity.State.RESTORING, "127.0.0.1:1", Admission.NONE));
        }

        try (Host host = openHost()) {
            assertThat(host.groups()).isEmpty();
            assertThat(namesIn("replicas")).isEmpty();
        }
    }
}
