package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.FileStateMachine;
import dev.pando.Host;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.backup.BackupReader;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.argument.ForwardingCodec;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol level after a restore, an import or the creation of a group. Uses real disks and sockets. */
@Tag("slow")
@Tag("real-clock")
final class ServiceLevelStartsTest {
    private static final String LISTEN = "127.0.0.1:0";

    /** The command that needs the highest level. */
    private static final String NEWER = "newer";

    private static final MachineType<String, String> LEVELS =
            new MachineType<>("levels", new NewerCodec(Codec.strings()), Codec.strings());

    @TempDir
    private Path dir;

    private record NewerCodec(Codec<String> codec) implements ForwardingCodec<String> {
        @Override
        public int requiredProtocolLevel(String command) {
            return command.equals(NEWER) ? ProtocolLevel.HIGHEST : ProtocolLevel.LOWEST;
        }
    }

    private RaftOptions options(String name) {
        return Raft.options()
                .segmentBytes(64 << 10)
                .dataDir(dir.resolve(name))
                .electionTimeout(RealClock.ELECTION_TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000})
    void restoreKeepsEachCommandsLevel(long advanceBy) throws IOException {
        Path backup = dir.resolve("backup");
        try (Member member = options("data").machine(LEVELS, LevelRecorder::new).start(LISTEN);
                PandoClient client = PandoClient.connect(List.of(member.self().address()), RealClock.TIMEOUT);
                OutputStream out = Files.newOutputStream(backup)) {
            member.machine(LEVELS).submit("");
            assertThat(member.machine(LEVELS).submit(NEWER)).isEqualTo("67");
            client.backup(out);
        }

        RaftOptions options = options("restored").machine(LEVELS, LevelRecorder::new);
        try (Member restored = options.restore(LISTEN, backup, advanceBy)) {
            assertThat(restored.machine(LEVELS).submit("")).isEqualTo("677");
        }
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
    @ValueSource(ints = {6, 7})
    void importOfATransactionalServiceIsAtLevelSevenUnlessCapped(int cap) throws IOException {
        Path database = Files.createDirectory(dir.resolve("database"));
        Files.writeString(database.resolve("rows"), "a row");
        Path backup = dir.resolve("backup");

        Raft.options()
                .machineInDirectory(EvaluatedList.TYPE, context -> new WithDatabase())
                .maxProtocolLevel(cap)
                .importDatabases(Map.of(EvaluatedList.TYPE, database), backup);

        assertThat(BackupReader.check(BackupReader.Source.of(backup)).level()).isEqualTo(cap);
    }

    private Host host(String name, int cap) {
        RaftOptions application = new EvaluatedList().register(Raft.options().segmentBytes(64 << 10));
        return options(name).maxProtocolLevel(cap).host(LISTEN, group -> application);
    }

    @ParameterizedTest
    @CsvSource({"6, 1", "6, 2", "7, 1", "7, 2"})
    void groupStartsAtTheLevelThatAllHostsSupport(int cap, int replicas) {
        try (Host newer = host("a", /* cap= */ 7);
                Host other = host("b", cap);
                PandoClient client =
                        PandoClient.connect(List.of(newer.address(), other.address()), RealClock.TIMEOUT)) {
            for (String name : List.of("first", "second")) {
                client.groups().create(name, replicas);
                PandoClient group = client.group(name);

                group.machine(EvaluatedList.TYPE).submit("a");

                assertThat(group.status().protocolLevel()).isEqualTo(cap);
            }
        }
    }
}
