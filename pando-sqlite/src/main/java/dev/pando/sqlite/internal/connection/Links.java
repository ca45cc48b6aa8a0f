package dev.pando.sqlite.internal.connection;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.sqlite.internal.jdbc.TrackingConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/** Opens the connections of one database, closes those that remain, and reports their failures. Thread-safe. */
public final class Links implements AutoCloseable {
    private final MachineContext context;
    private final Set<Link> open = ConcurrentHashMap.newKeySet();

    /** The latest corruption or I/O error; null if there was none. */
    private volatile @Nullable UncheckedIOException breakdown;

    public Links(MachineContext context) {
        NativeLibrary.require();
        this.context = context;
    }

    public Link openForWriting(Path file) {
        return open(file.toUri().toASCIIString(), /* isReadOnly= */ false);
    }

    /** Like {@link #openForWriting}, but the driver runs no extra query after each insert. */
    public Link openWithoutGeneratedKeys(Path file) {
        Properties properties = new Properties();
        properties.setProperty("jdbc.get_generated_keys", "false"); // older drivers have no setter
        return open(file.toUri().toASCIIString(), new SQLiteConfig(properties));
    }

    public Link openForReading(Path file) {
        return open(file.toUri().toASCIIString(), /* isReadOnly= */ true);
    }

    /** Opens a file that nothing writes, without creating SQLite's companion files. */
    public Link openCopy(Path file) {
        return open(file.toUri().toASCIIString() + "?immutable=1", /* isReadOnly= */ true);
    }

    public Link openInMemory() {
        return open(":memory:", /* isReadOnly= */ false);
    }

    public Link open(String location, boolean isReadOnly) {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(isReadOnly);
        return open(location, config);
    }

    private Link open(String location, SQLiteConfig config) {
        config.enforceForeignKeys(true);
        try {
            TrackingConnection connection = new TrackingConnection(location, config.toProperties());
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
    public UncheckedIOException failure(SQLException cause) {
        if (Fault.of(cause) == Fault.CORRUPTION) {
            return corruption(cause);
        }
        UncheckedIOException failure = new UncheckedIOException(
                "SQLite failed in " + context.directory() + ": " + cause.getMessage(), new IOException(cause));
        if (Fault.isIoError(cause)) {
            breakdown = failure;
        }
        return failure;
    }

    /** Throws if a connection has had corruption or an I/O error. */
    public void requireIntact() {
        UncheckedIOException failure = breakdown;
        if (failure != null) {
            throw failure;
        }
    }

    public CorruptStoreException corruption(SQLException cause) {
        CorruptStoreException corruption = new CorruptStoreException(
                "The SQLite database in " + context.directory() + " is corrupt: " + cause.getMessage(), cause);
        breakdown = corruption;
        context.reportCorruption(corruption);
        return corruption;
    }

    @Override
    public void close() {
        List.copyOf(open).forEach(Link::close);
    }
}
