package dev.pando.jdbc.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.internal.service.Attendance;
import dev.pando.service.Command;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.SharedStore;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks how the store's first record of the cluster's date settings affects transactions that are in progress. The
 * test plays the leader and its log.
 */
@Tag("extended")
final class DriverStoreTest {
    /** The first protocol level at which a leader records its date settings. */
    private static final int DATES_LEVEL = 7;

    private DriverStore store;

    private record Leader(Path directory, int protocolLevel) implements MachineContext, Attempt {
        @Override
        public Optional<String> group() {
            return Optional.empty();
        }

        @Override
        public void reportCorruption(CorruptStoreException corruption) {
            throw corruption;
        }

        @Override
        public long dateMs() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(1);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void checkLimits(long changeBytes) {}
    }

    @TempDir
    Path dir;

    @BeforeEach
    void open() {
        store = new DriverStore(
                new Leader(dir, DATES_LEVEL), DriverService.SERVICE, DatabaseOptions.DEFAULT, () -> DATES_LEVEL);
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** Evaluates and applies a batch with one request, and returns its result. */
    private Object run(int protocolLevel, Command<?> request) {
        List<byte[]> upkeep = store.upkeep(Integer.MAX_VALUE, protocolLevel);
        assertThat(store.beginEvaluation(new Attendance(Map.of("a", Attendance.Presence.RESPONSIVE)), 0))
                .isEmpty();
        SharedStore.Evaluated evaluated = store.evaluateOwn(new Leader(dir, protocolLevel), request, 0);
        store.rollBack();
        upkeep.forEach(changes -> store.apply(changes, 0));
        if (evaluated.changes().length > 0) {
            store.apply(evaluated.changes(), 0);
        }
        store.endBatch();
        return evaluated.result();
    }

    private static DriverService.Commit commitOn(Head base) {
        return new DriverService.Commit("a 1", base, 1, 0, new byte[0], 0, DriverService.Afterwards.RELEASE, 1_000);
    }

    @Test
    void transactionFromBeforeTheRecordIsNotAccepted() {
        Head before = store.head();

        assertThat(run(DATES_LEVEL, commitOn(before)))
                .as("in the record's batch")
                .isEqualTo(false);
        assertThat(run(DATES_LEVEL, commitOn(before))).as("in a later batch").isEqualTo(false);
        assertThat(run(DATES_LEVEL, commitOn(store.head()))).isEqualTo(true);
    }

    @Test
    void firstRecordWaitsForTheHolderOfTheLock() {
        run(DATES_LEVEL - 1, new DriverService.Lock("a 1", 1_000));

        assertThat(run(DATES_LEVEL, commitOn(store.head()))).isEqualTo(true);

        assertThat(store.dates.hasRecord()).isFalse();
        run(DATES_LEVEL, new DriverService.Unlock("a 1"));
        assertThat(store.dates.hasRecord()).isTrue();
    }
}
