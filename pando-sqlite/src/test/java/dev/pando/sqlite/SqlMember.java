package dev.pando.sqlite;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.sql.Connection;

/** A cluster of one, whose service runs any SQL on a database with the table {@code t}. */
final class SqlMember implements AutoCloseable {
    record Run(String sql) implements Command<String> {}

    record Select(String sql) implements Query<String> {}

    private static final Service SERVICE =
            Service.named("sql").command("run", Run.class).query("select", Select.class);

    private final RaftOptions options;

    Member member;

    SqlMember(Path directory, boolean isTransactional) {
        Sqlite database = Sqlite.schema("CREATE TABLE t (v)");
        Handlers<Connection, Connection> handlers =
                isTransactional ? SERVICE.transactional(database) : SERVICE.onStore(database);
        options = handlers.onCommand(Run.class, (db, run) -> TestStore.rows(db, run.sql()))
                .onQuery(Select.class, (db, select) -> TestStore.rows(db, select.sql()))
                .register(Raft.options().segmentBytes(256 << 10).appendTimeout(RealClock.TIMEOUT))
                .dataDir(directory);
        member = options.start("127.0.0.1:0");
    }

    void resume() {
        member = options.resume("127.0.0.1:0");
    }

    String run(String sql) {
        return SERVICE.of(member).submit(new Run(sql));
    }

    String select(String sql) {
        return SERVICE.of(member).read(new Select(sql));
    }

    @Override
    public void close() {
        member.close();
    }
}
