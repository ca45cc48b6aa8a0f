package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.jdbc.internal.store.DriverProvider;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import java.sql.Connection;

/** Declares a command and a query that run any SQL on the driver's database. */
final class SqlService {
    record Run(String sql) implements Command<String> {}

    record Read(String sql) implements Query<String> {}

    static final Service SERVICE =
            PandoDriver.service().command("run", Run.class).query("read", Read.class);

    private SqlService() {}

    static Handlers<Connection, Connection> handlers(String url) {
        return handlers((DriverProvider) PandoDriver.database(url));
    }

    static Handlers<Connection, Connection> handlers(DriverProvider database) {
        return SERVICE.transactional(database)
                .onCommand(Run.class, (db, run) -> rows(db, run.sql()))
                .onQuery(Read.class, (db, read) -> rows(db, read.sql()));
    }

    static RaftOptions options(String url) {
        return handlers(url).register(Raft.options());
    }
}
