package dev.pando.sqlite.internal.connection;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.sqlite.internal.jdbc.TrackingConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteOpenMode;

/** Opens the connections of one database, closes those that remain, and reports their failures. Thread-safe. */
public final class Links implements AutoCloseable {
    /** SQLite reports such a function as a malformed schema, with the code of corruption. */
    private static final String NOT_DETERMINISTIC = "non-deterministic functions prohibited";

    private final MachineContext context;
    private final DatabaseOptions options;
    private final Set<Link> open = ConcurrentHashMap.newKeySet();

    /** The latest corruption or I/O error; null if there was none. */
    private volatile @Nullable UncheckedIOException breakdown;

    public Links(MachineContext context) {
        this(context, DatabaseOptions.DEFAULT);
    }

    public Links(MachineContext context, DatabaseOptions options) {
        NativeLibrary.require();
        this.context = context;
        this.options = options;
    }

    public Link openForWriting(Path file) {
        return extended(open(file.toUri().toASCIIString(), /* isReadOnly= */ false));
    }

    /** Like {@link #openForWriting}, without the {@link Extensions} and the driver's extra query after each insert. */
    public Link openWithoutGeneratedKeys(Path file) {
        Map<String, String> properties = Map.of("jdbc.get_generated_keys", "false"); // older drivers have no setter
        return open(file.toUri().toASCIIString(), options.newConfig(properties));
    }

    public Link openForReading(Path file) {
        return extended(open(file.toUri().toASCIIString(), /* isReadOnly= */ true));
    }

    /** Opens a file that nothing writes, without creating SQLite's companion files. */
    public Link openCopy(Path file) {
        return extended(open(file.toUri().toASCIIString() + "?immutable=1", /* isReadOnly= */ true));
    }

    /** Opens an empty database, without the {@link Extensions}. */
    public Link openInMemory() {
        return open(":memory:", /* isReadOnly= */ false);
    }

    public Link open(String location, boolean isReadOnly) {
        SQLiteConfig config = options.newConfig(Map.of());
        config.setReadOnly(isReadOnly);
        return open(location, config);
    }

    private Link extended(Link link) {
        try {
            options.extensions().defineOn(link);
            return link;
        } catch (RuntimeException | Error e) {
            Link.closeQuietly(link);
            throw e;
        }
    }

    private Link open(String location, SQLiteConfig config) {
        boolean isReadOnly = (config.getOpenModeFlags() & SQLiteOpenMode.READONLY.flag) != 0;
        config.enforceForeignKeys(!isReadOnly || options.enforcesForeignKeys()); // a query may read the setting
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
        if (Fault.of(cause) == Fault.CORRUPTION
                && String.valueOf(cause.getMessage()).contains(NOT_DETERMINISTIC)) {
            String message = "An index or a generated column calls a function that is declared with function(). Declare"
                    + " it with deterministicFunction().";
            return new UncheckedIOException(message, new IOException(cause));
        }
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
