package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running member whose data directory is deleted, moved or replaced, on real files. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot move a directory with open files")
@Tag("real-clock")
@Tag("slow")
final class LostDirectoryTest {
    private static final String LOOPBACK = "127.0.0.1:0";
    private static final String LOG = "a/groups/0000000000000000/log";

    @TempDir
    private Path root;

    private RaftOptions options(String name) {
        return TestOptions.realClock().dataDir(root.resolve(name)).segmentBytes(64 << 10);
    }

    private static void assertStops(Member member) {
        assertThatThrownBy(() -> member.closed().get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                .cause()
                .isInstanceOf(StorageFailedException.class)
                .hasMessageContaining("was deleted, moved or replaced while it was in use")
                .hasMessageContaining("replace the member");
        assertThatThrownBy(() -> member.log().append(new byte[1])).isInstanceOf(RaftException.class);
    }

    /** Moves the path first, so that the member cannot create files in it while it is being deleted. */
    private void delete(String name) throws IOException {
        try (Stream<Path> paths = Files.walk(Files.move(root.resolve(name), root.resolve("deleted")))) {
            paths.sorted(Comparator.reverseOrder())
                    .forEach(path -> path.toFile().delete());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", LOG, LOG + "/0000000000000001.log", "a/identity", "a/groups/0000000000000000/vote"})
    void anIdleLeaderStopsWhenItsDataIsDeleted(String name) throws IOException {
        try (Member member = options("a").start(LOOPBACK)) {
            member.log().append(new byte[1]);
            delete(name);
            assertStops(member);
        }
    }

    @Test
    void aMemberStopsWhenACopyReplacesItsDirectory() throws IOException {
        options("a").start(LOOPBACK).close();
        try (Stream<Path> paths = Files.walk(root.resolve("a"))) {
            for (Path path : paths.toList()) {
                Files.copy(path, root.resolve("copy").resolve(root.resolve("a").relativize(path)));
            }
        }
        try (Member member = options("a").resume(LOOPBACK)) {
            Files.move(root.resolve("a"), root.resolve("original"));
            Files.move(root.resolve("copy"), root.resolve("a"));
            assertStops(member);
        }
    }

    @Test
    void aLoadedLeaderStopsWhenItsDirectoryIsMovedAndLosesNothing() throws Exception {
        long acknowledged;
        try (Member member = options("a").start(LOOPBACK)) {
            member.log().append(new byte[1]);
            CompletableFuture<Long> load = CompletableFuture.supplyAsync(() -> appendUntilFailure(member));
            Files.move(root.resolve("a"), root.resolve("moved"));
            assertStops(member);
            acknowledged = load.get();
        }
        try (Recovery data = options("moved").recovery()) {
            assertThat(data.lastIndex()).isGreaterThanOrEqualTo(acknowledged);
        }
    }

    private static long appendUntilFailure(Member member) {
        long last = 0;
        try {
            while (true) {
                last = member.log().append(new byte[10_000]).index();
            }
        } catch (RaftException e) {
            return last;
        }
    }

    @Test
    void aFollowerStopsAndTheOthersContinue() throws IOException {
        try (Member leader = options("b").start(LOOPBACK);
                Member follower =
                        options("a").join(LOOPBACK, List.of(leader.self().address()));
                Member third = options("c").join(LOOPBACK, List.of(leader.self().address()))) {
            leader.log().append(new byte[1]);
            delete("a");
            assertStops(follower);
            third.log().append(new byte[1]);
        }
    }

    @Test
    void aMemberRestoresItsLockFileAndContinues() throws Exception {
        Path lock = root.resolve("a/lock");
        try (Member member = options("a").start(LOOPBACK);
                WatchService watch = FileSystems.getDefault().newWatchService()) {
            root.resolve("a").register(watch, StandardWatchEventKinds.ENTRY_CREATE);
            for (int i = 0; i < 2; i++) {
                Files.delete(lock);
                while (!Files.exists(lock)) {
                    var key = watch.take();
                    key.pollEvents();
                    key.reset();
                }
            }
            member.log().append(new byte[1]);
        }
    }
}
