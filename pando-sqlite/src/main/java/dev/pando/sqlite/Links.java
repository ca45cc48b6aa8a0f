package dev.pando.sqlite;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;

/** Opens the connections of one database, closes those that remain, and reports their failures. Thread-safe. */
final class Links implements AutoCloseable {
    private final MachineContext context;
    private final Set<Link> open = ConcurrentHashMap.newKeySet();

    Links(MachineContext context) {
        this.context = context;
    }

    Link openForWriting(Path file) {
        return open(file.toUri().toASCIIString(), /* isReadOnly= */ false);
    }

    Link openForReading(Path file) {
        return open(file.toUri().toASCIIString(), /* isReadOnly= */ true);
    }

    /** Opens a file that nothing writes, without creating SQLite's companion files. */
    Link openCopy(Path file) {
        return open(file.toUri().toASCIIString() + "?immutable=1", /* isReadOnly= */ true);
    }

    Link openInMemory() {
        return open(":memory:", /* isReadOnly= */ false);
    }

    private Link open(String location, boolean isReadOnly) {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(isReadOnly);
        config.enforceForeignKeys(true);
        try {
            SQLiteConnection connection = (SQLiteConnection) config.createConnection("jdbc:sqlite:" + location);
            connection.getConnectionConfig().setAutoCommit(false); // unlike JDBC's method, this begins no transaction
            Link link = new Link(connection, this);
            open.add(link);
            return link;
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    void closed(Link link) {
        open.remove(link);
    }

    /** Returns the exception for a failure of this member's database, and reports corruption to the member. */
    UncheckedIOException failure(SQLException cause) {
        if (Fault.of(cause) == Fault.CORRUPTION) {
            return corruption(cause);
        }
        return new UncheckedIOException(
                "SQLite failed in " + context.directory() + ": " + cause.getMessage(), new IOException(cause));
    }

    CorruptStoreException corruption(SQLException cause) {
        CorruptStoreException corruption = new CorruptStoreException(
                "The SQLite database in " + context.directory() + " is corrupt: " + cause.getMessage(), cause);
        context.reportCorruption(corruption);
        return corruption;
    }

    @Override
    public void close() {
        List.copyOf(open).forEach(Link::close);
    }
}
