package dev.pando.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.PandoClient;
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
final class FileSystemConditionsTest extends OnDiskFixture {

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
                return !path.toString().endsWith(".file")
                        ? file
                        : new ForwardingFile(file) {
                            @Override
                            public void sync() throws IOException {
                                throw new IOException("Input/output error");
                            }
                        };
            }
        }));

        add(member, 2).compactAsync();

        assertThat(member.closed())
                .failsWithin(RealClock.TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(StorageFailedException.class);
        assertThat(count(keep(options("a").resume(LISTEN)))).isEqualTo(2);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void immutableFileMayBecomeReadOnlyBeforeOrAfterItsCheckpoint() throws IOException {
        Member member = add(compact(add(start(options("a")), 1)), 1);
        assertThat(files("a", "segment-0").get(0).toFile().setReadOnly()).isTrue();
        Path second = files("a", "segment-1").get(0);
        assertThat(second.toFile().setReadOnly()).isTrue();

        compact(member);
        Object links = Files.getAttribute(second, "unix:nlink");

        assertThat(count(restart(member))).isEqualTo(2);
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

        assertThat(count(restart(compact(add(member, 2))))).isEqualTo(2);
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

        CompletableFuture<?> compaction = add(member, 1).compactAsync();

        assertThatThrownBy(compaction::join).hasMessageContainingAll("table-", "encoding");
    }

    @Test
    void restoreCanBeRepeatedAfterACrashDuringItsReplay() throws IOException {
        Member member = add(start(options("a")), 2);
        try (PandoClient client = PandoClient.connect(List.of(member.self().address()));
                OutputStream out = Files.newOutputStream(root.resolve("backup"))) {
            client.backup(out);
        }
        Path leftover = leaveDirectoryIn("b");

        assertThat(count(keep(options("b").restore(LISTEN, root.resolve("backup"), 100))))
                .isEqualTo(2);
        assertThat(leftover).doesNotExist();
    }

    @Test
    void directoryLeftByACrashIsDeletedAlthoughItsStateMachineIsRetired() throws IOException {
        Member member = add(start(options("a")), 1);
        member.retire("counter");
        assertThatThrownBy(() -> count(member)).hasMessageContaining("retired");
        compact(member).close();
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
        Member leader = start(options("a", context -> new FileCounter(context) {
                    @Override
                    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                        Files.write(empty.resolve("large"), new byte[fileBytes]);
                        return super.checkpoint(empty);
                    }
                })
                .snapshotBytesPerSecond(1 << 20));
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
        Member replica = join(options("b").disk(disk), add(leader, 1));
        assertThat(count(replica)).isEqualTo(1);
        CompletableFuture<?> repaired = next(compact(replica), MemberEvent.Kind.MENDED);
        isSlow.set(true);

        corrupt(files("b", "segment-0").get(0), "x");
        add(leader, 1);
        while (replica.status().vitals().network().receivedBytes() < fileBytes) {
            Thread.onSpinWait();
        }
        allSent.complete(true);

        repaired.join();
        assertThat(count(replica)).isEqualTo(2);
        assertThat(count(compact(add(replica, 1)))).isEqualTo(3);
    }
}
