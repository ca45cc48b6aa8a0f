package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.backup.BackupReader;
import dev.pando.backup.BackupWriter;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.offline.OfflineBackup;
import dev.pando.storage.offline.OfflineDirectory;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member must not serve state that may be wrong. Covers three sources of such state, on real sockets and files: a
 * factory that returns an instance which has already applied entries, skipping a command that some member has applied,
 * and data that has diverged from that of the other members.
 */
@Tag("real-clock")
@Tag("slow")
final class FaultyStateTest {
    private static final MachineType<Long, Long> SUM = new MachineType<>("sum", Codec.longs(), Codec.longs());
    private static final String ANY_PORT = "127.0.0.1:0";

    private final Sum sharedInstance = new Sum(0);

    @TempDir
    private Path dir;

    /** Throws after it has added a negative number. */
    private static class Sum implements StateMachine<Long, Long> {
        private long sum;

        Sum(long initial) {
            sum = initial;
        }

        @Override
        public Long apply(CommandContext context, Long number) {
            sum += number;
            if (number < 0) {
                throw new IllegalStateException("a bug");
            }
            return sum;
        }

        @Override
        public Long query(Long unused) {
            return sum;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(sum);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = new DataInputStream(in).readLong();
        }
    }

    private RaftOptions withoutStateMachine(String name) {
        return TestOptions.realClock().segmentBytes(64 << 10).dataDir(dir.resolve(name));
    }

    private RaftOptions withSharedInstance(String name) {
        return withoutStateMachine(name).machine(SUM, () -> sharedInstance);
    }

    private RaftOptions withNewInstances(String name, long initial) {
        return withoutStateMachine(name).machine(SUM, () -> new Sum(initial));
    }

    private static RaftOptions withoutClosingSnapshot(RaftOptions options) {
        return options.compaction(CompactionPolicy.never());
    }

    /** Halts the state machine with the command -1, and returns that command's index. */
    private static long poison(Member member) {
        assertThatThrownBy(() -> member.machine(SUM).submit(-1L)).isInstanceOf(MachineHaltedException.class);
        return member.status().machines().orElseThrow().haltedIndex();
    }

    private static void assertHalted(Member member, String... reasons) {
        assertThatThrownBy(() -> member.machine(SUM).read(0L, Consistency.LOCAL))
                .isInstanceOf(MachineHaltedException.class)
                .hasMessageContainingAll(reasons);
    }

    @Test
    void usedInstanceWithoutASnapshotStaysHaltedAndSaysWhy() {
        try (Member member = withSharedInstance("a").start(ANY_PORT)) {
            member.machine(SUM).submit(100L);
            long index = poison(member);

            assertHalted(member, "a bug", "already applied entries");
            assertThatThrownBy(() -> member.skip(index)).isInstanceOf(IllegalArgumentException.class);
            assertThat(sharedInstance.sum).isEqualTo(99);
        }
    }

    @Test
    void snapshotResetsAUsedInstanceAfterAHaltAndARestart() {
        try (Member member = withSharedInstance("a").start(ANY_PORT)) {
            member.machine(SUM).submit(100L);
            member.compactAsync().join();
            member.machine(SUM).submit(100L);
            long failedIndex = poison(member);
            member.skip(failedIndex);
            assertThat(member.machine(SUM).submit(1L)).isEqualTo(201);
        }
        try (Member member = withSharedInstance("a").resume(ANY_PORT)) {
            assertThat(member.machine(SUM).read(0L)).isEqualTo(201);
        }
    }

    @Test
    void snapshotThatLacksTheStateMachineDoesNotResetItForAResumedMember() {
        MachineType<Long, Long> other = new MachineType<>("other", Codec.longs(), Codec.longs());
        RaftOptions options = withSharedInstance("a").machine(other, () -> new Sum(0));
        try (Member member = withoutClosingSnapshot(options).start(ANY_PORT)) {
            member.machine(other).submit(1L);
            member.compactAsync().join();
            member.machine(SUM).submit(100L);
        }
        try (Member member = options.resume(ANY_PORT)) {
            assertThat(member.machine(other).read(0L)).isOne();
            assertHalted(member, "already applied entries");
            assertThat(sharedInstance.sum).isEqualTo(100);
        }
    }

    @Test
    void backupIsReplayedIntoAnInstanceOnlyOnce() throws IOException {
        Path backup = dir.resolve("backup");
        try (Member member = withNewInstances("a", 0)
                        .compaction(CompactionPolicy.never())
                        .start(ANY_PORT);
                PandoClient client = PandoClient.connect(member.self().address());
                OutputStream out = Files.newOutputStream(backup)) {
            member.machine(SUM).submit(100L);
            client.backup(out);
        }
        try (Member restored = withSharedInstance("b").restore(ANY_PORT, backup, 1_000)) {
            assertThat(restored.machine(SUM).read(0L)).isEqualTo(100);
        }

        assertThatThrownBy(() -> withSharedInstance("c").restore(ANY_PORT, backup, 1_000))
                .hasMessageContaining("already applied");
    }

    @Test
    void backupWhoseSnapshotIncludesASkippedCommandIsNotAdvanced() throws IOException {
        Path backup = dir.resolve("backup");
        try (Member member = withNewInstances("a", 0).start(ANY_PORT);
                PandoClient client = PandoClient.connect(member.self().address());
                OutputStream out = Files.newOutputStream(backup)) {
            member.machine(SUM).submit(100L);
            member.compactAsync().join();
            client.backup(out);
        }
        // Copies the backup, and adds an entry that skips the last command of its snapshot.
        Path withSkip = dir.resolve("with-skip");
        try (BackupReader reader = BackupReader.open(BackupReader.Source.of(backup));
                OutputStream out = Files.newOutputStream(withSkip)) {
            var last = reader.snapshot();
            BackupWriter writer =
                    new BackupWriter(out, Backup.verify(backup).cluster(), last, reader.snapshotContent());
            byte[] target = Codec.longs().encode(last.index());
            Proposal skip = new Proposal(EntryKind.DATA, 0, 0, OperatorEntries.MACHINE, target);
            writer.write(LogEntry.encode(0, last.index() + 1, last.term(), last.timeMs(), skip));
            writer.finish();
        }

        assertThatThrownBy(() -> withNewInstances("b", 0)
                        .restore(ANY_PORT, withSkip, 1_000)
                        .close())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("its snapshot includes entry");
    }

    @Test
    void instanceThatTwoGroupsShareServesOnlyTheFirst() {
        try (Host host = withoutStateMachine("host")
                .host(ANY_PORT, name -> TestOptions.realClock().machine(SUM, () -> sharedInstance))) {
            Member first = host.start("first");
            first.machine(SUM).submit(100L);
            Member second = host.start("second");

            assertThatThrownBy(() -> second.machine(SUM).submit(1L)).hasMessageContaining("another member, group");
            assertThat(first.machine(SUM).read(0L)).isEqualTo(100);
        }
    }

    @Test
    void commandThatAMemberIsStillApplyingIsNotSkipped() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        Duration timeout = Duration.ofSeconds(2);
        RaftOptions slow = withoutStateMachine("b").electionTimeout(timeout).machine(SUM, () -> new Sum(0) {
            @Override
            public Long apply(CommandContext context, Long number) {
                released.join();
                return number;
            }
        });
        try (Member first = withNewInstances("a", 0).electionTimeout(timeout).start(ANY_PORT);
                Member second = slow.join(ANY_PORT, first.self().address())) {
            long index = poison(first);
            try {
                assertThatThrownBy(() -> first.skip(index)).isInstanceOf(NotDoneException.class);
            } finally {
                released.complete(null);
            }
            assertThat(second.machine(SUM).submit(1L)).isOne();
        }
    }

    @Test
    void commandThatAnEarlierProcessAppliedIsSkippedOnlyByForceAndWithoutItsRecord() throws IOException {
        RaftOptions tolerant = withoutStateMachine("a").machine(SUM, () -> new Sum(0) {
            @Override
            public Long apply(CommandContext context, Long number) {
                return number;
            }
        });
        try (Member member = withoutClosingSnapshot(tolerant).start(ANY_PORT)) {
            member.machine(SUM).submit(-1L);
        }
        for (int restarts = 0; restarts < 2; restarts++) {
            try (Member member = withNewInstances("a", 0).resume(ANY_PORT)) {
                long index = haltedIndex(member);
                assertThatThrownBy(() -> member.forceSkip(index)).hasMessageContaining("has applied it");
            }
        }

        // The member records in this file what it has applied. Once the file is corrupt, the member cannot tell.
        Path record = dir.resolve("a/groups/0000000000000000/applied");
        assertThat(record)
                .content()
                .matches(
                        "pando-applied 1\ncluster \\w{32}\nmachine -?\\d+ \\d+\nceiling -?\\d+ \\d+\n(run .*\n)+crc \\w{8}\n");
        Files.writeString(record, "torn");
        try (Member member = withNewInstances("a", 0).resume(ANY_PORT);
                PandoClient client = PandoClient.connect(member.self().address())) {
            long index = haltedIndex(member);
            assertThatThrownBy(() -> client.skip(index)).hasMessageContaining("may have applied");
            client.forceSkip(index);
        }
    }

    private static long haltedIndex(Member member) {
        assertThatThrownBy(() -> member.machine(SUM).read(0L)).isInstanceOf(MachineHaltedException.class);
        return member.status().machines().orElseThrow().haltedIndex();
    }

    @Test
    void divergedDataIsRecoveredOnlyIfTheOperatorAcceptsIt() throws IOException {
        try (Member first = withNewInstances("a", 0).start(ANY_PORT);
                Member second =
                        withNewInstances("b", 0).join(ANY_PORT, first.self().address());
                Member diverging =
                        withNewInstances("c", 7).join(ANY_PORT, first.self().address())) {
            CompletableFuture<Void> halted = new CompletableFuture<>();
            diverging.onEvent(event -> {
                if (event.kind() == MemberEvent.Kind.FAILURE) {
                    halted.complete(null);
                }
            });
            second.machine(SUM).submit(100L);
            halted.join();
        }

        try (OfflineDirectory data = OfflineDirectory.open(dir.resolve("c"))) {
            assertThatThrownBy(() -> OfflineBackup.write(data, OutputStream.nullOutputStream()))
                    .hasMessageContaining("has diverged");
        }
        try (Recovery recovery = withoutStateMachine("c").recovery()) {
            assertThat(recovery.divergedMachines()).containsExactly("sum");
            assertThatThrownBy(recovery::run).hasMessageContaining("has diverged");
            recovery.acceptDivergedState();
            recovery.run();
        }
        try (Member recovered = withNewInstances("c", 7).resume(ANY_PORT)) {
            assertThat(recovered.machine(SUM).read(0L)).isEqualTo(107);
        }
    }
}
