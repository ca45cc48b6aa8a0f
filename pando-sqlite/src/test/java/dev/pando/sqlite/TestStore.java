package dev.pando.sqlite;

import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.service.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;

/** A store on real files, without a member. */
public final class TestStore implements MachineContext, AutoCloseable {
    public final Store<Connection, Connection> store;
    public final List<CorruptStoreException> corruptions = new CopyOnWriteArrayList<>();
    private final Path directory;
    private int level = 5;

    record Context(long index, long timeMs, int version, int protocolLevel, RandomGenerator random)
            implements CommandContext {}

    private Context contextAt(int version) {
        return new Context(1, 0, version, level, new SplittableRandom(7));
    }

    public TestStore atLevel(int protocolLevel) {
        level = protocolLevel;
        return this;
    }

    public TestStore(Path directory, Sqlite database) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.store = database.apply(this);
    }

    public TestStore at(int version) {
        store.migrate(contextAt(version));
        return this;
    }

    public <T> T update(Store.Work<Connection, T> work) throws Exception {
        return store.update(contextAt(0), work);
    }

    /** A handler without a result. */
    public interface Action {
        void run(Connection connection) throws Exception;
    }

    public void run(Action action) throws Exception {
        update(connection -> {
            action.run(connection);
            return true;
        });
    }

    /** Runs statements as one command, and returns the rows of the last. */
    public String command(String... statements) throws Exception {
        return update(connection -> rows(connection, statements));
    }

    public String query(String sql) throws Exception {
        try (ConcurrentQueryable.Read<String> read = store.beginRead(connection -> rows(connection, sql))) {
            return read.run();
        }
    }

    public static String rows(Connection connection, String... statements) throws SQLException {
        Statement statement = connection.createStatement();
        List<String> rows = new ArrayList<>();
        for (String sql : statements) {
            rows.clear();
            statement.execute(sql);
            ResultSet result = statement.getResultSet();
            while (result != null && result.next()) {
                List<String> row = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.add(result.getString(i));
                }
                rows.add(String.join("|", row));
            }
        }
        return String.join(" ", rows);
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
    public void reportCorruption(CorruptStoreException corruption) {
        corruptions.add(corruption);
    }

    @Override
    public void close() {
        store.close();
    }
}
