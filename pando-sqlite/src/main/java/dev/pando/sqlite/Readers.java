package dev.pando.sqlite;

import dev.pando.Cancellation;
import dev.pando.ConcurrentQueryable;
import dev.pando.service.Store;
import dev.pando.service.store.Browse;
import dev.pando.service.store.RowPage;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Deque;
import java.util.concurrent.LinkedBlockingDeque;

/** Runs queries on read-only connections, which SQLite's write-ahead log isolates from later commands. Thread-safe. */
final class Readers {
    private static final int MAX_IDLE = 32;

    private final Links links;
    private final Path file;
    private final Deque<Link> idle = new LinkedBlockingDeque<>(MAX_IDLE);

    Readers(Links links, Path file) {
        this.links = links;
        this.file = file;
    }

    <T> ConcurrentQueryable.Read<T> begin(Store.Work<Connection, T> work) {
        return beginOnLink(
                link -> new Session(link, SqlRules.QUERY, Edition.CURRENT, /* restart= */ () -> {}).run(work));
    }

    <T> ConcurrentQueryable.Read<T> beginOnLink(Store.Work<Link, T> work) {
        Link pooled = idle.pollFirst();
        Link link = pooled == null ? links.openForReading(file) : pooled;
        return pinned(link, work, () -> release(link));
    }

    private static <T> ConcurrentQueryable.Read<T> pinned(Link link, Store.Work<Link, T> work, Runnable release) {
        try {
            link.pin();
        } catch (RuntimeException e) {
            link.close();
            throw e;
        }
        return new ConcurrentQueryable.Read<>() {
            @Override
            public T run() throws Exception {
                Cancellation.current().onCancel(link.connection.getDatabase()::interrupt);
                return work.run(link);
            }

            @Override
            public void close() {
                release.run();
            }
        };
    }

    /** Uses a connection of its own, because it lowers that connection's limits. */
    ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request) {
        Link link = links.openForReading(file);
        return pinned(link, own -> new SqlBrowser(own).browse(request), link::close);
    }

    private void release(Link link) {
        boolean isKept;
        try {
            link.execute("ROLLBACK");
            isKept = idle.offerFirst(link);
        } catch (SQLException e) {
            isKept = false; // closing also ends the transaction
        }
        if (!isKept) {
            link.close();
        }
    }
}
