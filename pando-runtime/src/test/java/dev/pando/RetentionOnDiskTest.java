package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.testing.MemoryLogStore;
import dev.pando.testsupport.RealClock;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retention and compaction on request with real files, threads and sockets. */
@Tag("real-clock")
@Tag("extended")
final class RetentionOnDiskTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final int RETAINED_BYTES = 256 << 10;

    @TempDir
    Path dir;

    private RaftOptions options() {
        return TestOptions.realClock().dataDir(dir);
    }

    private static long append(Member member, int bytes) {
        List<Appended> where = member.log().appendAll(Collections.nCopies(bytes / 4_096, new byte[4_096]));
        return where.get(where.size() - 1).index();
    }

    /** Waits for a snapshot that reaches the index. */
    private static void awaitSnapshot(Member member, long index) throws InterruptedException {
        Semaphore events = new Semaphore(0);
        Member.Subscription subscription = member.onEvent(event -> events.release());
        while (snapshotIndex(member) < index) {
            assertThat(events.tryAcquire(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                    .isTrue();
        }
        subscription.close();
    }

    private static long snapshotIndex(Member member) {
        Optional<Snapshot> snapshot = member.log().snapshot();
        snapshot.ifPresent(Snapshot::close);
        return snapshot.map(Snapshot::index).orElse(0L);
    }

    /** Returns the size of the directory's files. A file that is deleted meanwhile counts as empty. */
    private static long bytesIn(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children)
                        .mapToLong(RetentionOnDiskTest::bytesIn)
                        .sum();
    }

    @Test
    void diskUseIsBoundedAndAClientBehindLearnsTheFirstIndex() throws Exception {
        try (Member member = options().retainBytes(RETAINED_BYTES).start(LISTEN)) {
            append(member, RETAINED_BYTES);
            for (int round = 0; round < 16; round++) {
                long last = append(member, RETAINED_BYTES);
                awaitSnapshot(member, last - RETAINED_BYTES * 5 / 4 / 4_096);
                // The snapshot precedes deletion, so this round's entries may still be there.
                assertThat(bytesIn(dir.toFile())).isLessThan(6L * RETAINED_BYTES);
            }
        }
        try (Member member = options().resume(LISTEN);
                PandoClient client = PandoClient.connect(member.self().address())) {
            long first = member.log().firstIndex();
            assertThatThrownBy(() -> client.tail(1, false).next())
                    .isInstanceOfSatisfying(
                            CompactedException.class,
                            e -> assertThat(e.firstIndex()).isEqualTo(first))
                    .hasMessageStartingWith("Entry 1 was compacted: the first available index is " + first + ".");
            assertThat(client.tail(first, false))
                    .filteredOn(entry -> entry.payload().length == 4_096)
                    .hasSizeGreaterThan(RETAINED_BYTES * 3 / 4 / 4_096);
        }
    }

    @Test
    @Tag("slow")
    void anIdleLogExpires() throws Exception {
        try (Member member = options()
                .segmentBytes(64 << 10)
                .retainAge(Duration.ofSeconds(1))
                .start(LISTEN)) {
            awaitSnapshot(member, append(member, 4_096));
        }
    }

    @Test
    void aCustomStoreIsTrimmedToo() throws Exception {
        MemoryLogStore store = new MemoryLogStore();
        try (Member member =
                options().logStore(store).retainBytes(RETAINED_BYTES).start(LISTEN)) {
            long last = append(member, 4 * RETAINED_BYTES);
            awaitSnapshot(member, last - RETAINED_BYTES * 5 / 4 / 4_096);
            assertThat(snapshotIndex(member)).isLessThan(last - RETAINED_BYTES * 7 / 8 / 4_096);
        }
    }

    @Test
    void aRequestDeletesWholeSegmentsIncludingTheActiveOne() {
        long last;
        try (Member member = options().segmentBytes(64 << 10).start(LISTEN);
                PandoClient client = PandoClient.connect(member.self().address())) {
            long index = append(member, 8_192);
            last = index;
            assertThatThrownBy(() -> client.compact(member.self()))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("needs the last index to delete");
            assertThatThrownBy(() -> client.compact(member.self(), 0)).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> client.compact(member.self(), index + 1))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("committed entries end at " + index);

            assertThat(client.compact(member.self(), index - 1).firstIndex()).isEqualTo(1);
            assertThatThrownBy(() -> client.compact(member.self(), index + 1)).isInstanceOf(NotDoneException.class);
            assertThat(client.compact(member.self(), index)).isEqualTo(new Compaction(index + 1, index, 4_096));
        }
        try (Member member = options().resume(LISTEN)) {
            assertThat(member.log().firstIndex()).isEqualTo(last + 1);
            assertThat(member.log().append(new byte[1]).index()).isGreaterThan(last);
        }
    }
}
