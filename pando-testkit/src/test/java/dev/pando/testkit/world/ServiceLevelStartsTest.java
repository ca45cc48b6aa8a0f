package dev.pando.testkit.world;

import static dev.pando.testkit.world.LevelRecorder.SERVICE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.FileStateMachine;
import dev.pando.Host;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.backup.BackupReader;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol level of a service's commands after each way to start a cluster. Uses real disks and sockets. */
@Tag("slow")
@Tag("real-clock")
final class ServiceLevelStartsTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final RaftOptions APPLICATION =
            Raft.options().segmentBytes(64 << 10).machine(SERVICE, LevelRecorder::new);

    @TempDir
    private Path dir;

    private RaftOptions options(String name) {
        return APPLICATION.dataDir(dir.resolve(name)).electionTimeout(RealClock.ELECTION_TIMEOUT);
    }

    private static String submitAndClose(Member member) {
        try (member) {
            return member.machine(SERVICE).submit("");
        }
    }

    @Test
    void testClusterStartsAtLevelFive() {
        try (TestCluster cluster = TestCluster.start(3, APPLICATION)) {
            assertThat(cluster.member(2).machine(SERVICE).submit("")).isEqualTo("5");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000})
    void restoreKeepsEachCommandsLevel(long advanceBy) throws IOException {
        Path backup = dir.resolve("backup");
        submitAndClose(options("data").maxProtocolLevel(4).start(LISTEN));
        try (Member member = options("data").resume(LISTEN);
                PandoClient client = PandoClient.connect(List.of(member.self().address()), RealClock.TIMEOUT);
                OutputStream out = Files.newOutputStream(backup)) {
            assertThat(member.machine(SERVICE).submit("")).isEqualTo("45");
            client.backup(out);
        }

        Member restored = options("restored").restore(LISTEN, backup, advanceBy);

        assertThat(submitAndClose(restored)).isEqualTo("455");
    }

    @Test
    void recoveryKeepsEachCommandsLevel() {
        submitAndClose(options("data").maxProtocolLevel(4).start(LISTEN));
        submitAndClose(options("data").resume(LISTEN));

        try (Recovery recovery = options("data").recovery()) {
            recovery.run();
        }

        assertThat(submitAndClose(options("data").resume(LISTEN))).isEqualTo("455");
    }

    /** Has a database file, which no command changes. */
    private static final class WithDatabase extends LevelRecorder implements FileStateMachine<String, String> {
        @Override
        public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
            Files.writeString(empty.resolve("rows"), "a row");
            return Set::of;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void importIsAtLevelFiveUnlessCapped(int cap) throws IOException {
        Path database = Files.createDirectory(dir.resolve("database"));
        Files.writeString(database.resolve("rows"), "a row");
        Path backup = dir.resolve("backup");

        Raft.options()
                .machineInDirectory(SERVICE, context -> new WithDatabase())
                .maxProtocolLevel(cap)
                .importDatabases(Map.of(SERVICE, database), backup);

        assertThat(BackupReader.check(BackupReader.Source.of(backup)).level()).isEqualTo(cap);
    }

    private Host host(String name, int cap) {
        return Raft.options()
                .dataDir(dir.resolve(name))
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .maxProtocolLevel(cap)
                .host(LISTEN, group -> APPLICATION);
    }

    @ParameterizedTest
    @CsvSource({"4, 1", "4, 2", "5, 1", "5, 2"})
    void groupStartsAtTheLevelThatAllHostsSupport(int cap, int replicas) {
        try (Host newer = host("a", /* cap= */ 5);
                Host other = host("b", cap);
                PandoClient client =
                        PandoClient.connect(List.of(newer.address(), other.address()), RealClock.TIMEOUT)) {
            for (String group : List.of("first", "second")) {
                client.groups().create(group, replicas);

                assertThat(client.group(group).machine(SERVICE).submit("")).isEqualTo(Integer.toString(cap));
            }
        }
    }
}
