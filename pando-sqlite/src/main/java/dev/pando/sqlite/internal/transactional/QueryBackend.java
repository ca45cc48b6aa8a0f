package dev.pando.sqlite.internal.transactional;

import dev.pando.service.store.EffectStore;
import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Connections;
import dev.pando.sqlite.internal.query.Reader;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.sqlite.core.Codes;

/** The database of a transactional handler that only reads. Runs on the handler's thread. */
public class QueryBackend implements Backend {
    private final Link link;

    QueryBackend(Link link) {
        this.link = link;
    }

    /** Runs a query on a read-only connection. */
    public static <T> T run(Reader reader, EffectStore.Lookup<Connection, T> query) throws Exception {
        return HandlerScope.run(new Connections(new QueryBackend(reader.link), reader.statements), query);
    }

    @Override
    public final List<String> split(String script) {
        return SqlClassifier.split(script);
    }

    @Override
    public <T> T read(Backend.Call<T> call) throws SQLException {
        try {
            T result = call.run();
            link.checkCollations();
            return result;
        } catch (SQLException e) {
            link.takeCollationFailure();
            requireCatchable(e);
            throw e;
        }
    }

    /** Fails the handler if an error comes from a limit or from this member, and not from the SQL or the data. */
    final void requireCatchable(SQLException error) {
        if (error.getErrorCode() == Codes.SQLITE_INTERRUPT) {
            checkLimits();
        }
        boolean isEndedByRollback = error.getErrorCode() == Codes.SQLITE_ABORT;
        if (Fault.of(error).isOfMember() && !isEndedByRollback) {
            throw link.links.failure(error);
        }
    }
}
