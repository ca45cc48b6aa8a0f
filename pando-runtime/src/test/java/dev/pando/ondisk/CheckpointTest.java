package dev.pando.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.NotDoneException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.TestOptions;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.FileDisk;
import dev.pando.storage.testing.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A checkpoint is the set of files that a state machine on disk contributes to a snapshot. These tests take, transfer
 * and repair checkpoints of a {@link FileCounter}, and check how a state machine's mistakes are reported.
 */
@Tag("extended")
final class CheckpointTest extends OnDiskFixture {

    @Test
    void immutableFilesAreLinkedAndDoNotCountForThePolicy() throws IOException {
        AtomicLong counted = new AtomicLong();
        Member member = start(options("a").compaction(situation -> {
            counted.set(situation.snapshotBytes());
            return false;
        }));
        add(member, 2);
        compact(member);
        Path stored = snapshotFiles("a", ".file").get(1);

        add(member, 1);
        compact(member);
        Member restarted = restart(member);
        add(restarted, 2);

        assertThat(count(restarted)).isEqualTo(5);

        assertThat(Files.isSameFile(stored, workingFiles("a", "segment-0").get(0)))
                .isTrue();
        // The checkpoint has three segments and the mutable file. Only that file's one byte counts for the policy.
        assertThat(snapshotFiles("a", ".file")).hasSize(4);
        assertThat(counted).hasValue(Files.size(snapshotFiles("a", ".snapshot").get(0)) + 1);
    }

    @ParameterizedTest
    @CsvSource({
        "throw, java.io.IOException: No space left",
        "task throws, java.io.IOException: No space left",
        "no task, returned null instead of a task",
        "no set, returned null. Return",
        "outside, which is outside its directory",
        "parent, which is outside its directory",
        "absent, which is not a file in",
        "symbolic, a symbolic link",
        "deleted, has deleted or replaced its directory",
        "changed, but the file has changed"
    })
    @DisabledOnOs(OS.WINDOWS)
    void mistakeFailsOnlyThatSnapshot(String mistake, String message) throws IOException {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Member member = start(options("a", context -> new FileCounter(context) {
            @Override
            public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                boolean isMistaken = isFirst.getAndSet(false);
                if (isMistaken) {
                    return mistaken(mistake, directory.resolve("lock"), empty);
                }
                return super.checkpoint(empty);
            }
        }));
        add(member, 2);

        assertThatThrownBy(() -> compact(member))
                .cause()
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll("counter", message);

        assertThat(snapshotFiles("a", ".file")).isEmpty();
        assertThat(workingFiles("a", "checkpoint")).isEmpty();
        add(member, 1);
        compact(member);
        assertCountAfterRestart(member, 3);
    }

    /** Implements {@code checkpoint(empty)} with the named mistake. {@code live} is a file of the working directory. */
    private static Callable<Set<Path>> mistaken(String mistake, Path live, Path empty) throws IOException {
        return switch (mistake) {
            case "throw" -> throw new IOException("No space left");
            case "task throws" ->
                () -> {
                    throw new IOException("No space left");
                };
            case "no task" -> null;
            case "no set" -> () -> null;
            case "outside" -> () -> Set.of(live);
            case "parent" -> () -> Set.of(empty.relativize(live));
            case "absent" -> () -> Set.of(Path.of("absent"));
            case "symbolic" -> {
                Files.createSymbolicLink(empty.resolve("link"), live.getParent());
                yield Set::of;
            }
            case "deleted" -> {
                Files.delete(empty);
                yield Set::of;
            }
            default -> {
                Path link = Files.createLink(empty.resolve("link"), live);
                yield () -> {
                    Files.writeString(live, "later");
                    return Set.of(link);
                };
            }
        };
    }

    @Test
    void appendToAnImmutableFileFailsTheNextCheckpointAndKeepsTheLastOne() throws IOException {
        Member member = startWithCheckpoint("a", 2);
        add(member, 1);
        Files.writeString(workingFiles("a", "segment-0").get(0), "0", StandardOpenOption.APPEND);

        assertThatThrownBy(() -> compact(member))
                .hasMessageContaining("declares 'segment-0' immutable, but the file has changed");
        assertCountAfterRestart(member, 3);
    }

    @Test
    void overwrittenImmutableFileIsNeverCoveredByALocalSnapshot() throws IOException {
        Member member = startWithCheckpoint("a", 2);
        add(member, 1);
        Path live = workingFiles("a", "segment-0").get(0);
        Files.writeString(live, "7");
        Files.setLastModifiedTime(live, FileTime.fromMillis(1));
        assertThatThrownBy(() -> compact(member)).hasMessageContainingAll("'segment-0'", "declared immutable");

        Files.delete(live); // as a compaction would, after it has read the wrong data
        Files.writeString(live, "17");

        assertThatThrownBy(() -> compact(member)).hasMessageContaining("takes no snapshot until");
    }

    @Test
    void fullDiskInMidCheckpointLeavesNothingBehind() throws IOException {
        AtomicInteger created = new AtomicInteger();
        ForwardingDisk fullAtSecondFile = new ForwardingDisk(new FileDisk()) {
            @Override
            public File create(Path path) throws IOException {
                if (path.toString().endsWith(".file")) {
                    int fileNumber = created.incrementAndGet();
                    if (fileNumber == 2) {
                        throw new DiskFullException("No space left");
                    }
                }
                return super.create(path);
            }
        };
        Member member = start(options("a").disk(fullAtSecondFile));
        add(member, 2);

        assertThatThrownBy(() -> compact(member)).hasMessageContaining("Not enough disk space for a snapshot");

        assertThat(snapshotFiles("a", ".file")).isEmpty();
        add(member, 1);
        compact(member);
        assertCountAfterRestart(member, 3);
    }

    @Test
    @Tag("slow")
    void scrubberHasACorruptSharedFileReplacedByAnIdlePeerAndTheStateRebuilt() throws Exception {
        Member leader = start(options("a"));
        add(leader, 3);
        CountDownLatch opened = new CountDownLatch(2); // at the start, and after the repair
        RaftOptions countingOpens = options("b", context -> {
            opened.countDown();
            return new FileCounter(context);
        });
        Member replica = join(countingOpens.scrubBytesPerSecond(1L << 30), leader);
        assertThat(count(replica)).isEqualTo(3);
        compact(replica);

        corrupt(workingFiles("b", "segment-0").get(0), "9");

        opened.await();
        assertThat(count(replica)).isEqualTo(3);
        add(replica, 1);
        compact(replica);
        assertThat(count(replica)).isEqualTo(4);
    }

    @Test
    @Tag("slow")
    void haltCausedByACorruptFileEndsWithItsRepair() throws IOException {
        Member leader = startWithCheckpoint("a", 3);
        Member replica = join(options("b").scrubBytesPerSecond(0), leader);
        assertThat(count(replica)).isEqualTo(3);
        CompletableFuture<?> repaired = nextEvent(replica, MemberEvent.Kind.MENDED);

        corrupt(workingFiles("b", "segment-0").get(0), "x");
        add(leader, 1);

        repaired.join();
        assertThat(count(replica)).isEqualTo(4);
    }

    @Test
    void closingAfterALongLogTakesALastCheckpoint() throws IOException {
        Member member = start(options("a").segmentBytes(1 << 20));
        for (int i = 0; i < 5; i++) {
            submit(member, "x".repeat(1_000_000));
        }

        member.close();

        // Five segments and the mutable file.
        assertThat(snapshotFiles("a", ".file")).hasSize(6);
    }

    @Test
    void ephemeralMemberUsesATemporaryDirectory() {
        CompletableFuture<Path> directory = new CompletableFuture<>();
        Member member = start(TestOptions.realClock().ephemeral().machineInDirectory(FileCounter.TYPE, context -> {
            directory.complete(context.directory());
            return new FileCounter(context);
        }));
        add(member, 2);
        compact(member);
        long failedIndex = halt(member);
        member.skip(failedIndex);
        assertThat(count(member)).isEqualTo(2);

        member.close();

        assertThat(directory.join().getParent()).doesNotExist();
    }

    @Test
    @Tag("slow")
    void hostRunsGroupsOnItsStorePoolAndLimitsTheirCheckpoints() throws Exception {
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Semaphore begun = new Semaphore(0);
        RaftOptions group = Raft.options()
                .compaction(situation -> true)
                .machineInDirectory(FileCounter.TYPE, context -> new FileCounter(context) {
                    @Override
                    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                        boolean isOnStorePool = Thread.currentThread().getName().contains("-stores-");
                        calls.add(context.group().orElseThrow() + " " + isOnStorePool);
                        begun.release();
                        Callable<Set<Path>> task = super.checkpoint(empty);
                        return () -> {
                            mayEnd.get();
                            return task.call();
                        };
                    }
                });
        try (Host host = TestOptions.realClock().dataDir(root).host(LISTEN, name -> group)) {
            for (String name : List.of("a", "b", "c", "d")) {
                add(host.start(name), 2);
                begun.acquire();
            }
            Member fifth = host.start("e");
            add(fifth, 2);
            assertThat(count(fifth)).isEqualTo(2);
            // Only four checkpoints run at once, so that of "e" has to wait.
            assertThat(calls).containsExactly("a true", "b true", "c true", "d true");

            mayEnd.complete(true);
            compact(fifth);
        }
        try (Host host = TestOptions.realClock().dataDir(root).host(LISTEN, name -> group)) {
            assertThat(count(host.member("e").orElseThrow())).isEqualTo(2);
        }
    }
}
