package dev.pando.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.StorageFailedException;
import dev.pando.storage.FileDisk;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs checkpoints with unusual files, a crash's leftovers, and disks that are slow or fail. */
@Tag("extended")
final class FileSystemConditionsTest extends OnDiskFixture {

    /** A real disk whose methods a test can override, and which supports hard links. */
    private static class LinkingDisk extends ForwardingDisk {
        LinkingDisk() {
            super(new FileDisk());
        }

        @Override
        public boolean link(Path existing, Path link) {
            return new FileDisk().link(existing, link);
        }
    }

    @Test
    void failedFsyncOfALinkedFileStopsTheMember() {
        Member member = start(options("a").disk(new LinkingDisk() {
            @Override
            public File open(Path path) throws IOException {
                File file = super.open(path);
                if (!path.toString().endsWith(".file")) {
                    return file;
                }
                return new ForwardingFile(file) {
                    @Override
                    public void sync() throws IOException {
                        throw new IOException("Input/output error");
                    }
                };
            }
        }));

        add(member, 2);
        member.compactAsync();

        assertThat(member.closed())
                .failsWithin(RealClock.TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(StorageFailedException.class);
        Member resumed = closedLater(options("a").resume(LISTEN));
        assertThat(count(resumed)).isEqualTo(2);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void immutableFileMayBecomeReadOnlyBeforeOrAfterItsCheckpoint() throws IOException {
        Member member = startWithCheckpoint("a", 1);
        add(member, 1);
        assertThat(workingFiles("a", "segment-0").get(0).toFile().setReadOnly()).isTrue();
        Path second = workingFiles("a", "segment-1").get(0);
        assertThat(second.toFile().setReadOnly()).isTrue();

        compact(member);
        Object links = Files.getAttribute(second, "unix:nlink");

        assertCountAfterRestart(member, 2);
        // The checkpoint has linked the file instead of copying it.
        assertThat(links).isEqualTo(2);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void checkpointMayReturnRealPathsBehindASymbolicDataDirectory() throws IOException {
        Files.createSymbolicLink(root.resolve("a"), Files.createDirectory(root.resolve("volume")));
        Member member = start(options("a", context -> new FileCounter(context) {
            @Override
            public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                return super.checkpoint(empty.toRealPath());
            }
        }));

        add(member, 2);
        compact(member);

        assertCountAfterRestart(member, 2);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fileNameThatCannotBeRestoredFailsTheCheckpoint() {
        Member member = start(options("a", context -> new FileCounter(context) {
            @Override
            public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                Files.createFile(Path.of(URI.create(empty.toUri() + "table-%FF")));
                return super.checkpoint(empty);
            }
        }));

        add(member, 1);
        CompletableFuture<?> compaction = member.compactAsync();

        assertThatThrownBy(compaction::join).hasMessageContainingAll("table-", "encoding");
    }

    @Test
    void restoreCanBeRepeatedAfterACrashDuringItsReplay() throws IOException {
        Member member = start(options("a"));
        add(member, 2);
        try (PandoClient client = PandoClient.connect(List.of(member.self().address()));
                OutputStream out = Files.newOutputStream(root.resolve("backup"))) {
            client.backup(out);
        }
        Path leftover = leaveDirectoryIn("b");

        Member restored = closedLater(options("b").restore(LISTEN, root.resolve("backup"), 100));

        assertThat(count(restored)).isEqualTo(2);
        assertThat(leftover).doesNotExist();
    }

    @Test
    void directoryLeftByACrashIsDeletedAlthoughItsStateMachineIsRetired() throws IOException {
        Member member = start(options("a"));
        add(member, 1);
        member.retire("counter");
        assertThatThrownBy(() -> count(member)).hasMessageContaining("retired");
        compact(member);
        member.close();
        Path leftover = leaveDirectoryIn("a");

        Member resumed = restart(member);

        assertThatThrownBy(() -> count(resumed)).hasMessageContaining("retired");
        assertThat(leftover).doesNotExist();
    }

    private Path leaveDirectoryIn(String member) throws IOException {
        Path directory = root.resolve(member).resolve("state-machines/counter-%08x".formatted(FileCounter.TYPE.id()));
        return Files.createFile(Files.createDirectories(directory).resolve("leftover"));
    }

    @Test
    @Tag("slow")
    void throttledRepairSurvivesADiskThatIsSlowerThanItsChunks() throws IOException {
        int fileBytes = 190_000;
        RaftOptions withLargeFile = options("a", context -> new FileCounter(context) {
            @Override
            public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                Files.write(empty.resolve("large"), new byte[fileBytes]);
                return super.checkpoint(empty);
            }
        });
        Member leader = start(withLargeFile.snapshotBytesPerSecond(1 << 20));
        AtomicBoolean isSlow = new AtomicBoolean();
        CompletableFuture<Boolean> allSent = new CompletableFuture<>();
        LinkingDisk disk = new LinkingDisk() {
            @Override
            public File create(Path path) throws IOException {
                return new ForwardingFile(super.create(path)) {
                    @Override
                    public void sync() throws IOException {
                        if (isSlow.get() && path.getParent().endsWith("snapshots")) {
                            allSent.join();
                        }
                        super.sync();
                    }
                };
            }
        };
        add(leader, 1);
        Member replica = join(options("b").disk(disk), leader);
        assertThat(count(replica)).isEqualTo(1);
        compact(replica);
        CompletableFuture<?> repaired = nextEvent(replica, MemberEvent.Kind.MENDED);
        // The next command finds the corruption. The replica's disk then stalls until the large file has arrived.
        isSlow.set(true);

        corrupt(workingFiles("b", "segment-0").get(0), "x");
        add(leader, 1);
        while (replica.status().vitals().network().receivedBytes() < fileBytes) {
            Thread.onSpinWait();
        }
        allSent.complete(true);

        repaired.join();
        assertThat(count(replica)).isEqualTo(2);
        add(replica, 1);
        compact(replica);
        assertThat(count(replica)).isEqualTo(3);
    }
}
