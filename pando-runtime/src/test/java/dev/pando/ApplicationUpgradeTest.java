package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.backup.BackupReader;
import dev.pando.testsupport.RealClock;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The log records the version of each state machine, and the seed of its random numbers. A restored or recovered
 * cluster must replay old commands with the recorded values, and get its own seed for new commands. A new group must
 * start at a version that all its hosts support. Uses real disks and sockets.
 */
@Tag("slow")
@Tag("real-clock")
final class ApplicationUpgradeTest {
    private static final MachineType<String, String> TYPE = new MachineType<>(
            "ids", Codec.strings().withRequiredVersion(command -> command.equals("new") ? 1 : 0), Codec.strings());
    private static final String LISTEN = "127.0.0.1:0";

    @TempDir
    private Path dir;

    /**
     * Appends an id of the form "v1 12345;" for each command: the version in effect and a random number. The command
     * "unguarded" is accepted without a look at the version.
     */
    private static final class Ids implements StateMachine<String, String> {
        private String ids = "";

        @Override
        public String apply(CommandContext context, String command) {
            if (command.equals("unguarded")) {
                return "";
            }
            String id = "v" + context.version() + " " + context.random().nextLong() + ";";
            ids += id;
            return id;
        }

        @Override
        public String query(String query) {
            return ids;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeUTF(ids);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            ids = new DataInputStream(in).readUTF();
        }
    }

    private static RaftOptions applicationAt(int version) {
        return Raft.options().segmentBytes(64 << 10).machine(TYPE.withVersion(version), Ids::new);
    }

    private RaftOptions options(String name, int version) {
        return applicationAt(version).dataDir(dir.resolve(name)).electionTimeout(RealClock.ELECTION_TIMEOUT);
    }

    /** Applies one command at version 0 and one at version 1, and makes a backup. Returns the state. */
    private String writeHistory() throws IOException {
        try (Member member = options("data", 0).start(LISTEN)) {
            assertThat(member.machine(TYPE).submit("")).startsWith("v0");
        }
        try (Member member = options("data", 1).resume(LISTEN);
                PandoClient client = PandoClient.connect(List.of(member.self().address()), RealClock.TIMEOUT);
                OutputStream out = Files.newOutputStream(dir.resolve("backup"))) {
            assertThat(member.machine(TYPE).submit("new")).startsWith("v1");
            client.backup(out);
            return member.machine(TYPE).read("");
        }
    }

    /**
     * Checks that the member has replayed the state and has a new seed. Then returns a new id and closes the member.
     */
    private String checkAndContinue(Member member, String state) throws IOException {
        try (member) {
            assertThat(member.machine(TYPE).read("")).isEqualTo(state);
            assertHasOwnSeed(member);
            return member.machine(TYPE).submit("");
        }
    }

    /** Reads the seed from a backup, because different terms alone would also give different numbers. */
    private void assertHasOwnSeed(Member successor) throws IOException {
        Path later = dir.resolve("later-backup");
        try (PandoClient client = PandoClient.connect(List.of(successor.self().address()), RealClock.TIMEOUT);
                OutputStream out = Files.newOutputStream(later)) {
            client.backup(out);
        }
        BackupReader.Summary original = BackupReader.check(BackupReader.Source.of(dir.resolve("backup")));
        BackupReader.Summary own = BackupReader.check(BackupReader.Source.of(later));
        assertThat(own.machines().get(0).seed())
                .isNotIn(0L, original.machines().get(0).seed());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000})
    void restoredClustersReplayOldIdsAndGetTheirOwnNewOnes(long advanceBy) throws IOException {
        String state = writeHistory();
        Path backup = dir.resolve("backup");

        assertThatThrownBy(() -> options("a", 0).restore(LISTEN, backup, advanceBy))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("version 1 of state machine 'ids', but this member supports only version 0");
        String first = checkAndContinue(options("a", 1).restore(LISTEN, backup, advanceBy), state);
        String second = checkAndContinue(options("b", 1).restore(LISTEN, backup, advanceBy), state);
        assertThat(first).startsWith("v1").isNotEqualTo(second);
    }

    @Test
    void restoreFailsIfAnEarlyCommandIsAcceptedWithoutAGuard() throws IOException {
        Path backup = dir.resolve("backup");
        try (Member member =
                        options("data", 0).compaction(CompactionPolicy.never()).start(LISTEN);
                PandoClient client = PandoClient.connect(List.of(member.self().address()), RealClock.TIMEOUT);
                OutputStream out = Files.newOutputStream(backup)) {
            member.machine(TYPE).submit("unguarded");
            client.backup(out);
        }
        Codec<String> commands = Codec.strings().withRequiredVersion(command -> 1);
        RaftOptions upgraded = Raft.options()
                .dataDir(dir.resolve("restored"))
                .machine(new MachineType<>("ids", commands, Codec.strings()).withVersion(1), Ids::new);

        assertThatThrownBy(() -> upgraded.restore(LISTEN, backup, 1_000).close())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("requires version 1");
    }

    @Test
    void recoveredClusterReplaysOldIds() throws IOException {
        String state = writeHistory();
        try (Recovery recovery = options("data", 1).recovery()) {
            recovery.run();
        }

        assertThat(checkAndContinue(options("data", 1).resume(LISTEN), state)).startsWith("v1");
    }

    private Host host(String name, int version) {
        return Raft.options()
                .dataDir(dir.resolve(name))
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .host(LISTEN, group -> applicationAt(version));
    }

    @Test
    void groupOnMixedHostsStartsAtWhatAllSupport() {
        try (Host newer = host("a", /* version= */ 2);
                Host older = host("b", /* version= */ 1);
                PandoClient client =
                        PandoClient.connect(List.of(newer.address(), older.address()), RealClock.TIMEOUT)) {
            for (String group : List.of("first", "second")) {
                client.groups().create(group, 2);

                assertThat(client.group(group).machine(TYPE).submit("")).startsWith("v1");
            }
        }
    }
}
