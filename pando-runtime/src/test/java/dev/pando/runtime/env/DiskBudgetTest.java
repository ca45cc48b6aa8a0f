package dev.pando.runtime.env;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.FakeReplica;
import dev.pando.storage.Disk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Which logs a shortage of disk space compacts. The logs may use a quarter of the sum of their own size and the free
 * space. Beyond half, compaction is urgent, and a log that awaits it accepts no entries. Sizes are in MiB.
 */
final class DiskBudgetTest {
    /** The requested compactions, each written as the size of its log: "40", or "40 urgent". */
    private final List<String> compactions = new ArrayList<>();

    private long free;
    private long nowNanos;
    private final DiskBudget budget = new DiskBudget(
            FakeReplica.fake(Disk.class, (proxy, method, args) -> free << 20), Path.of("data"), () -> nowNanos);

    private final class FakeLog implements DiskBudget.Compactable {
        final DiskBudget.Account account = budget.open(this);
        final long snapshot;
        long size;

        FakeLog(long size, long snapshot) {
            this.size = size;
            this.snapshot = snapshot;
        }

        @Override
        public long reclaimableBytes() {
            return size << 20;
        }

        @Override
        public long snapshotBytes() {
            return snapshot << 20;
        }

        @Override
        public boolean canCompact() {
            return true;
        }

        @Override
        public void compact(boolean isUrgent) {
            compactions.add(size + (isUrgent ? " urgent" : ""));
        }
    }

    private List<FakeLog> logs(long snapshot, int... sizes) {
        return IntStream.of(sizes).mapToObj(size -> new FakeLog(size, snapshot)).toList();
    }

    private void checkWithFreeSpace(long freeNow) {
        free = freeNow;
        budget.check();
    }

    @Test
    void theLargestLogsAreCompactedUntilTheRestFits() {
        logs(/* snapshot= */ 1, 30, 40, 29, 1);
        checkWithFreeSpace(300); // the logs' 100 MiB are exactly a quarter
        checkWithFreeSpace(-1); // the free space is unknown
        assertThat(compactions).isEmpty();

        checkWithFreeSpace(120);
        checkWithFreeSpace(120);
        assertThat(compactions).containsExactly("40", "30");
    }

    @Test
    void aLogIsPausedOnlyWhileItAwaitsAnUrgentCompaction() {
        List<FakeLog> logs = logs(/* snapshot= */ 1, 100, 1);
        checkWithFreeSpace(200);
        assertThat(logs).noneMatch(log -> log.account.isPaused());

        checkWithFreeSpace(50);
        assertThat(logs).extracting(log -> log.account.isPaused()).containsExactly(true, false);

        logs.get(0).size = 0;
        logs.get(0).account.finished(true);
        assertThat(logs).noneMatch(log -> log.account.isPaused());
    }

    @Test
    void noSnapshotIsTakenThatDoesNotFitOrFreesLittle() {
        List<FakeLog> logs = new ArrayList<>(logs(/* snapshot= */ 90, 20, 20, 20, 20));
        logs.addAll(logs(/* snapshot= */ 110, 50));

        checkWithFreeSpace(100);

        assertThat(compactions).isEmpty();
        assertThat(logs).noneMatch(log -> log.account.isPaused());
    }

    @Test
    void aCompactionThatFreedNothingIsRetriedOnlyAfterGrowthOrWhenUrgent() {
        FakeLog log = new FakeLog(100, 1);
        checkWithFreeSpace(200);
        log.account.finished(false);
        // The log has to grow by a quarter, to 125 MiB.
        log.size = 124;
        checkWithFreeSpace(200);
        log.size = 125;
        checkWithFreeSpace(200);
        log.account.finished(false);
        checkWithFreeSpace(100);
        log.account.finished(false);

        assertThat(compactions).containsExactly("100", "125", "125 urgent");
        assertThat(log.account.isPaused()).isFalse();
    }

    @Test
    void fourCompactionsRunAtOnceUnlessTheyHang() {
        logs(/* snapshot= */ 1, 10, 10, 10, 10, 10, 10, 10, 10);
        checkWithFreeSpace(10);
        assertThat(compactions).hasSize(4);

        nowNanos += TimeUnit.SECONDS.toNanos(5);
        checkWithFreeSpace(10);
        assertThat(compactions).hasSize(8);
    }
}
