package dev.pando.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClientSession;
import dev.pando.Codec;
import dev.pando.CommandRejectedException;
import dev.pando.MachineContext;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.storage.FileDisk;
import dev.pando.storage.testing.ForwardingDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The failures that users of other Raft libraries have reported with state on disk. Each test names its report. */
@Tag("slow")
final class KnownFailuresTest extends OnDiskFixture {

    private static final MachineType<String, Long> OTHER =
            new MachineType<>("../other é", Codec.strings(), Codec.longs());

    /** Dragonboat issues 156 and 369. */
    @Test
    void stateOlderThanTheSnapshotIsReplaced() throws IOException {
        Member member = startWithCheckpoint("a", 3);
        Path live = workingFiles("a", "segments").get(0);
        member.close();
        Files.createDirectories(live.getParent());
        Files.writeString(live, "1");

        assertCountAfterRestart(member, 3);
    }

    /** Dragonboat issue 410. */
    @Test
    void missingCheckpointFileIsFetchedFromAPeer() throws IOException {
        Member leader = startWithCheckpoint("a", 3);
        Member replica = join(options("b"), leader);
        assertThat(count(replica)).isEqualTo(3);
        replica.close();
        Files.delete(snapshotFiles("b", ".file").get(1));

        assertCountAfterRestart(replica, 3);
    }

    /** Dragonboat issue 79. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1_000})
    void restoredBackupHoldsNoNewerState(long advanceBy) throws IOException {
        Member member = startWithCheckpoint("a", 3);
        add(member, 2);
        try (PandoClient client = PandoClient.connect(List.of(member.self().address()));
                OutputStream out = Files.newOutputStream(root.resolve("backup"))) {
            client.backup(out);
        }
        add(member, 4);

        Member restored = closedLater(options("b").restore(LISTEN, root.resolve("backup"), advanceBy));

        assertThat(count(restored)).isEqualTo(5);
        assertThat(snapshotFiles("b", ".file")).isNotEmpty();
        add(restored, 1);
        compact(restored);
        assertCountAfterRestart(restored, 6);
    }

    /** Dragonboat issue 60. */
    @Test
    void retryAfterARestartGetsTheFirstResult() {
        Member member = start(options("a"));
        ClientSession session = member.openClientSession(Duration.ofMinutes(5)).join();
        int sequence = 1;
        session.machine(FileCounter.TYPE, sequence).submit("add");
        add(member, 2);
        compact(member);
        Member restarted = restart(member);

        long retryResult = restarted
                .clientSession(session.id())
                .machine(FileCounter.TYPE, sequence)
                .submit("add");

        assertThat(retryResult).isEqualTo(1);
        assertThat(count(restarted)).isEqualTo(3);
    }

    /** Ozone pull request 10953. */
    @Test
    void slowCheckpointKeepsItsIndexWhileCommandsContinue() {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Member member = start(options("a", context -> new FileCounter(context) {
            @Override
            public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                Callable<Set<Path>> task = super.checkpoint(empty);
                return () -> {
                    begun.complete(true);
                    mayEnd.get();
                    return task.call();
                };
            }
        }));
        add(member, 2);
        CompletableFuture<?> compaction = member.compactAsync();
        begun.join();

        add(member, 3);
        mayEnd.complete(true);
        compaction.join();

        assertCountAfterRestart(member, 5);
    }

    /** Ozone pull request 5848. */
    @Test
    void rejectedAndSkippedCommandsAreNotAppliedAgain() {
        Member member = startWithCheckpoint("a", 1);
        add(member, 1);
        long failedIndex = halt(member);
        member.skip(failedIndex);
        assertThatThrownBy(() -> submit(member, "reject")).isInstanceOf(CommandRejectedException.class);

        assertThat(count(member)).isEqualTo(2);
        compact(member);
        assertCountAfterRestart(member, 2);
    }

    /** rqlite issues 2747 and 2759. */
    @Test
    void failedRestoreIsRepeatedFromTheSnapshotWithoutItsPartialWrites() {
        Member member = startWithCheckpoint("a", 3);
        add(member, 1);
        member.close();
        Function<MachineContext, FileCounter> failing = context -> {
            try (FileCounter partial = new FileCounter(context)) {
                partial.apply(null, "fail");
                return partial;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        try (Member halted = options("a", failing).resume(LISTEN)) {
            assertThatThrownBy(() -> count(halted))
                    .hasCauseInstanceOf(MachineHaltedException.class)
                    .hasMessageContaining("failed after a write");
        }

        Member resumed = closedLater(options("a").resume(LISTEN));
        assertThat(count(resumed)).isEqualTo(4);
    }

    /** SOFAJRaft issue 864. */
    @Test
    void snapshotUnderLoadIncludesTheBufferedCommands() {
        Member member = start(options("a").compaction(situation -> true));
        CompletableFuture<?> taken = nextEvent(member, MemberEvent.Kind.SNAPSHOT_TAKEN);
        IntStream.range(0, 200)
                .mapToObj(i -> member.machine(FileCounter.TYPE).submitAsync("add"))
                .toList()
                .forEach(CompletableFuture::join);
        taken.join();

        assertCountAfterRestart(member, 200);
    }

    /** Ignite 3 pull request 3535. */
    @Test
    void stateAheadOfTheLogIsDiscarded() throws IOException {
        Member member = start(options("a"));
        add(member, 2);
        Path live = workingFiles("a", "segment-0").get(0);
        member.close();
        Path meta = Files.createDirectories(live.resolveSibling("meta"));
        Files.writeString(meta.resolve("segments"), "1");
        Files.writeString(live, "7");

        assertCountAfterRestart(member, 2);
    }

    /** Ignite 3 pull request 1263. */
    @Test
    void storesOfOneGroupRestartFromOneIndex() {
        Member member = start(options("a").machineInDirectory(OTHER, FileCounter::new));
        add(member, 2);
        member.machine(OTHER).submit("add");
        compact(member);
        add(member, 1);
        member.machine(OTHER).submit("add");

        Member restarted = restart(member);

        assertThat(submit(restarted, "add")).isEqualTo(4);
        assertThat(restarted.machine(OTHER).submit("add")).isEqualTo(3);
    }

    /** IoTDB pull request 9461. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void linkToAMutableFileFailsTheCheckpoint() {
        Member member = start(options("a", context -> new FileCounter(context) {
            @Override
            public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                Files.createLink(empty.resolve("wal"), directory.resolve("meta/segments"));
                return super.checkpoint(empty);
            }
        }));
        add(member, 2);

        assertThatThrownBy(() -> compact(member)).hasMessageContaining("'counter' contains the hard link 'wal'");
        assertCountAfterRestart(member, 2);
    }

    /** IoTDB pull request 6782. */
    @Test
    void diskWithoutHardLinksCopiesEachImmutableFileOnce() throws IOException {
        ForwardingDisk withoutLinks = new ForwardingDisk(new FileDisk()) {};
        Member member = start(options("a").disk(withoutLinks));
        add(member, 2);
        compact(member);
        List<Path> segments = snapshotFiles("a", ".file").subList(1, 3);

        Member restarted = restart(member);
        add(restarted, 1);
        compact(restarted);

        assertThat(count(restarted)).isEqualTo(3);
        assertThat(snapshotFiles("a", ".file")).hasSize(4).containsAll(segments);
        assertThat(Files.isSameFile(
                        segments.get(0), workingFiles("a", "segment-0").get(0)))
                .isFalse();
    }

    /** Alluxio pull request 17060. */
    @ParameterizedTest
    @CsvSource({"close, The member has stopped", "halt, failed after a write", "retire, it is retired"})
    void readIsInterruptedAndClosedBeforeItsStateMachine(String cause, String message) {
        CompletableFuture<Boolean> running = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        RaftOptions withBlockingRead = options("a", context -> new FileCounter(context) {
            @Override
            public Read<Long> beginRead(String query) {
                return new Read<>() {
                    @Override
                    public Long run() {
                        running.complete(true);
                        try {
                            new CountDownLatch(1).await();
                        } catch (InterruptedException e) {
                            calls.add("interrupted");
                        }
                        return -1L;
                    }

                    @Override
                    public void close() {
                        calls.add("read closed");
                    }
                };
            }

            @Override
            public void close() throws IOException {
                super.close();
                calls.add("closed");
                closed.complete(true);
            }
        });
        Member member = start(withBlockingRead.machineInDirectory(OTHER, FileCounter::new));
        CompletableFuture<Long> read = read(member, "");
        running.join();
        add(member, 1);

        switch (cause) {
            case "close" -> member.close();
            case "halt" -> halt(member);
            default -> member.retire("counter");
        }

        assertThatThrownBy(read::join).hasMessageContaining(message);
        closed.join();
        assertThat(calls).containsExactly("interrupted", "read closed", "closed");
    }
}
