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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Takes, transfers and repairs checkpoints, and reports a state machine's mistakes. */
final class CheckpointTest extends OnDiskFixture {

    @Test
    void immutableFilesAreLinkedAndDoNotCountForThePolicy() throws IOException {
        AtomicLong counted = new AtomicLong();
        Member member = start(options("a").compaction(situation -> {
            counted.set(situation.snapshotBytes());
            return false;
        }));
        compact(add(member, 2));
        Path stored = files("a", ".file").get(1);

        assertThat(count(add(restart(compact(add(member, 1))), 2))).isEqualTo(5);

        assertThat(Files.isSameFile(stored, files("a", "segment-0").get(0))).isTrue();
        assertThat(files("a", ".file")).hasSize(4);
        assertThat(counted).hasValue(Files.size(files("a", ".snapshot").get(0)) + 1);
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
        Member member = add(
                start(options("a", context -> new FileCounter(context) {
                    @Override
                    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                        return isFirst.getAndSet(false)
                                ? mistaken(mistake, directory.resolve("lock"), empty)
                                : super.checkpoint(empty);
                    }
                })),
                2);

        assertThatThrownBy(() -> compact(member))
                .cause()
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll("counter", message);

        assertThat(files("a", ".file")).isEmpty();
        assertThat(files("a", "checkpoint")).isEmpty();
        assertThat(count(restart(compact(add(member, 1))))).isEqualTo(3);
    }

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
        Member member = add(compact(add(start(options("a")), 2)), 1);
        Files.writeString(files("a", "segment-0").get(0), "0", StandardOpenOption.APPEND);

        assertThatThrownBy(() -> compact(member))
                .hasMessageContaining("declares 'segment-0' immutable, but the file has changed");
        assertThat(count(restart(member))).isEqualTo(3);
    }

    @Test
    void overwrittenImmutableFileIsNeverCoveredByALocalSnapshot() throws IOException {
        Member member = add(compact(add(start(options("a")), 2)), 1);
        Path live = files("a", "segment-0").get(0);
        Files.setLastModifiedTime(Files.writeString(live, "7"), FileTime.fromMillis(1));
        assertThatThrownBy(() -> compact(member)).hasMessageContainingAll("'segment-0'", "declared immutable");

        Files.delete(live); // as a compaction would, after it has read the wrong data
        Files.writeString(live, "17");

        assertThatThrownBy(() -> compact(member)).hasMessageContaining("takes no snapshot until");
    }

    @Test
    void fullDiskInMidCheckpointLeavesNothingBehind() throws IOException {
        AtomicInteger created = new AtomicInteger();
        Member member = add(
                start(options("a").disk(new ForwardingDisk(new FileDisk()) {
                    @Override
                    public File create(Path path) throws IOException {
                        if (path.toString().endsWith(".file") && created.incrementAndGet() == 2) {
                            throw new DiskFullException("No space left");
                        }
                        return super.create(path);
                    }
                })),
                2);

        assertThatThrownBy(() -> compact(member)).hasMessageContaining("Not enough disk space for a snapshot");

        assertThat(files("a", ".file")).isEmpty();
        assertThat(count(restart(compact(add(member, 1))))).isEqualTo(3);
    }

    @Test
    @Tag("slow")
    void scrubberHasACorruptSharedFileReplacedByAnIdlePeerAndTheStateRebuilt() throws Exception {
        Member leader = add(start(options("a")), 3);
        CountDownLatch opened = new CountDownLatch(2);
        Member replica = join(
                options("b", context -> {
                            opened.countDown();
                            return new FileCounter(context);
                        })
                        .scrubBytesPerSecond(1L << 30),
                leader);
        assertThat(count(replica)).isEqualTo(3);
        compact(replica);

        corrupt(files("b", "segment-0").get(0), "9");

        opened.await();
        assertThat(count(replica)).isEqualTo(3);
        assertThat(count(compact(add(replica, 1)))).isEqualTo(4);
    }

    @Test
    @Tag("slow")
    void haltCausedByACorruptFileEndsWithItsRepair() throws IOException {
        Member leader = compact(add(start(options("a")), 3));
        Member replica = join(options("b").scrubBytesPerSecond(0), leader);
        assertThat(count(replica)).isEqualTo(3);
        CompletableFuture<?> repaired = next(replica, MemberEvent.Kind.MENDED);

        corrupt(files("b", "segment-0").get(0), "x");
        add(leader, 1);

        repaired.join();
        assertThat(count(replica)).isEqualTo(4);
    }

    @Test
    void streamSnapshotBelowLevelThreeIsImportedAfterTheUpgrade() throws IOException {
        compact(add(start(options("a").maxProtocolLevel(2)), 2)).close();
        assertThat(files("a", ".file")).isEmpty();

        Member upgraded = keep(options("a").resume(LISTEN));
        long total = submit(upgraded, "add");
        assertThat(total).isEqualTo(3);
        while (upgraded.committedProtocolLevel() < 3) {
            total = submit(upgraded, "add");
        }

        assertThat(count(restart(compact(add(upgraded, 1))))).isEqualTo(total + 1);
        assertThat(files("a", ".file")).isNotEmpty();
    }

    @Test
    void closingAfterALongLogTakesALastCheckpoint() throws IOException {
        Member member = start(options("a").segmentBytes(1 << 20));
        for (int i = 0; i < 5; i++) {
            submit(member, "x".repeat(1_000_000));
        }

        member.close();

        assertThat(files("a", ".file")).hasSize(6);
    }

    @Test
    void ephemeralMemberUsesATemporaryDirectory() {
        CompletableFuture<Path> directory = new CompletableFuture<>();
        Member member = start(TestOptions.realClock().ephemeral().machineInDirectory(FileCounter.TYPE, context -> {
            directory.complete(context.directory());
            return new FileCounter(context);
        }));
        member.skip(halt(compact(add(member, 2))));
        assertThat(count(member)).isEqualTo(2);

        member.close();

        assertThat(directory.join().getParent()).doesNotExist();
    }

    @Test
    @Tag("slow")
    void hostRunsGroupsOnItsBlockingPoolAndLimitsTheirCheckpoints() throws Exception {
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        RaftOptions group = Raft.options()
                .compaction(situation -> true)
                .machineInDirectory(FileCounter.TYPE, context -> new FileCounter(context) {
                    @Override
                    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                        calls.add(context.group().orElseThrow() + " "
                                + Thread.currentThread().getName().contains("-blocking-"));
                        Callable<Set<Path>> task = super.checkpoint(empty);
                        return () -> {
                            mayEnd.get();
                            return task.call();
                        };
                    }
                });
        try (Host host = TestOptions.realClock().dataDir(root).host(LISTEN, name -> group)) {
            for (String name : List.of("a", "b", "c", "d", "e")) {
                assertThat(count(add(host.start(name), 2))).isEqualTo(2);
            }
            assertThat(calls).containsExactly("a true", "b true", "c true", "d true");

            mayEnd.complete(true);
            compact(host.member("e").orElseThrow());
        }
        try (Host host = TestOptions.realClock().dataDir(root).host(LISTEN, name -> group)) {
            assertThat(count(host.member("e").orElseThrow())).isEqualTo(2);
        }
    }
}
