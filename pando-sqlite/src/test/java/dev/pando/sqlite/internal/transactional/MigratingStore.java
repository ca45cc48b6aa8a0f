package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ConcurrentQueryable;
import dev.pando.MachineContext;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.EffectStore;
import dev.pando.sqlite.Sqlite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;

/** A transactional service's store on real files. The test takes the role of the leader and its log. */
final class MigratingStore implements MachineContext, Attempt, AutoCloseable {
    final EffectStore<Connection, Connection> store;

    /** The changes that this instance has applied. */
    final List<byte[]> log = new ArrayList<>();

    int protocolLevel = 7;

    private final Path directory;
    private final int lastMigration;
    private final RandomGenerator random;

    MigratingStore(Path directory, Sqlite database) throws IOException {
        this(directory, (RecordedStore.Provider) database.provider());
    }

    MigratingStore(Path directory, RecordedStore.Provider provider) throws IOException {
        this.directory = Files.createDirectories(directory);
        random = new SplittableRandom(directory.getFileName().toString().hashCode());
        lastMigration = provider.lastMigration();
        store = provider.open(this);
    }

    /** Evaluates and applies one log entry of the next migration. */
    byte[] step() throws Exception {
        return commit(() -> store.evaluateMigration(this, lastMigration));
    }

    MigratingStore migrate() throws Exception {
        while (store.nextMigration().isPresent()) {
            step();
        }
        return this;
    }

    void command(String... statements) throws Exception {
        commit(() -> store.evaluate(this, connection -> rows(connection, statements)));
    }

    private byte[] commit(Callable<byte[]> evaluation) throws Exception {
        byte[] changes;
        try {
            changes = evaluation.call();
        } finally {
            store.rollBack();
        }
        apply(changes);
        return changes;
    }

    void apply(byte[] changes) {
        if (changes.length > 0) {
            store.apply(changes, dateMs());
        }
        store.endBatch();
        log.add(changes);
    }

    String query(String sql) throws Exception {
        try (ConcurrentQueryable.Read<String> read = store.beginRead(connection -> rows(connection, sql))) {
            return read.run();
        }
    }

    @Override
    public int protocolLevel() {
        return protocolLevel;
    }

    @Override
    public long dateMs() {
        return Instant.parse("2030-01-02T03:04:05Z").toEpochMilli();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void checkLimits(long changeBytes) {
        assertThat(changeBytes).isLessThan(64 << 10);
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public Optional<String> group() {
        return Optional.empty();
    }

    @Override
    public void close() {
        store.close();
    }
}
