package dev.pando.sqlite.internal.connection;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.internal.service.OutsideEditException;
import dev.pando.sqlite.internal.connection.EditGuard.Scope;
import dev.pando.sqlite.internal.jdbc.TrackingConnection;
import dev.pando.storage.DiskFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteOpenMode;

/** Opens the connections of one database, closes those that remain, and reports their failures. Thread-safe. */
public final class Links implements AutoCloseable {
    /** SQLite reports such a function as a malformed schema, with the code of corruption. */
    private static final String NOT_DETERMINISTIC = "non-deterministic functions prohibited";

    public final DiskSpace space;

    private final MachineContext context;
    private final DatabaseOptions options;
    private final Set<Link> open = ConcurrentHashMap.newKeySet();

    /** Null until the database is {@linkplain #protect protected}. */
    private volatile @Nullable EditGuard guard;

    /** The instance from which {@link #forReaders} has made this one; null if there is none. */
    private final @Nullable Links parent;

    /** The latest corruption or I/O error; null if there was none. */
    private volatile @Nullable UncheckedIOException breakdown;

    public Links(MachineContext context) {
        this(context, DatabaseOptions.DEFAULT);
    }

    public Links(MachineContext context, DatabaseOptions options) {
        this(context, options, /* parent= */ null);
    }

    private Links(MachineContext context, DatabaseOptions options, @Nullable Links parent) {
        NativeLibrary.require();
        this.parent = parent;
        this.guard = parent == null ? null : parent.guard;
        this.context = context;
        this.options = options;
        this.space = new DiskSpace(context.directory());
    }

    /**
     * Keeps other programs from changing a database in WAL mode until {@link #close}. See {@link EditGuard}.
     *
     * @param writer the only connection that commits to the file, between two transactions. From now on, it moves the
     *     write-ahead log only within {@link #whileMovingLog}.
     */
    public void protect(Path file, Link writer) {
        writer.run("SELECT 1 FROM sqlite_schema LIMIT 1"); // creates the WAL index
        writer.set("wal_autocheckpoint = 0");
        guard = new EditGuard(file, () -> edited("changed", file));
        writer.onCommit(writer::beginCommit);
    }

    /** Returns an instance for further connections, whose I/O errors leave this one intact. Close it before this one. */
    public Links forReaders() {
        return new Links(context, options, this);
    }

    public Link openForWriting(Path file) {
        requireOwnFiles();
        Supplier<Link> opener = () -> open(file.toUri().toASCIIString(), /* isReadOnly= */ false);
        EditGuard current = guard;
        return extended(current == null ? opener.get() : current.whileWritable(() -> withOpenLog(opener.get())));
    }

    private static Link withOpenLog(Link link) {
        return link.setUp(opened -> opened.run("PRAGMA schema_version"));
    }

    /** Like {@link #openForWriting}, without the {@link Extensions} and the driver's extra query after each insert. */
    public Link openWithoutGeneratedKeys(Path file) {
        Map<String, String> properties = Map.of("jdbc.get_generated_keys", "false"); // older drivers have no setter
        return open(file.toUri().toASCIIString(), options.newConfig(properties));
    }

    public Link openForReading(Path file) {
        requireOwnFiles(); // SQLite would combine a replaced file with the WAL index of the open connections
        return extended(open(file.toUri().toASCIIString(), /* isReadOnly= */ true));
    }

    /** Opens a file that nothing writes, without creating SQLite's companion files. */
    public Link openCopy(Path file) {
        return extended(open(file.toUri().toASCIIString() + "?immutable=1", /* isReadOnly= */ true));
    }

    /** Opens a file that no other connection has open. */
    public Link openCopyForWriting(Path file) {
        return extended(open(file.toUri().toASCIIString(), /* isReadOnly= */ false));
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

    public Extensions extensions() {
        return options.extensions();
    }

    private Link extended(Link link) {
        return link.setUp(options.extensions()::defineOn);
    }

    private Link open(String location, SQLiteConfig config) {
        boolean isReadOnly = (config.getOpenModeFlags() & SQLiteOpenMode.READONLY.flag) != 0;
        config.enforceForeignKeys(!isReadOnly || options.enforcesForeignKeys()); // a query may read the setting
        try {
            TrackingConnection connection = new TrackingConnection(location, config.toProperties());
            connection.getConnectionConfig().setAutoCommit(false); // unlike JDBC's method, this begins no transaction
            Link link = new Link(connection, this, isReadOnly);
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
        EditGuard current = guard;
        if (current != null && current.isEdited(Scope.ALL)) { // an edit can cause any error, even a bad schema
            return edited("changed", current.file);
        }
        if (current != null && Fault.isLockedOut(cause)) {
            return edited("locked", current.file);
        }
        if (Fault.of(cause) == Fault.CORRUPTION
                && String.valueOf(cause.getMessage()).contains(NOT_DETERMINISTIC)) {
            String message = "An index or a generated column calls a function that is declared with function(). Declare"
                    + " it with deterministicFunction().";
            return new UncheckedIOException(message, new IOException(cause));
        }
        if (Fault.of(cause) == Fault.CORRUPTION) {
            return corruption(cause);
        }
        String message = "SQLite failed in " + context.directory() + ": " + cause.getMessage();
        if (space.hasCaused(cause)) {
            return new UncheckedIOException(message, new DiskFullException("The disk is full.", cause));
        }
        UncheckedIOException failure = new UncheckedIOException(message, new IOException(cause));
        if (Fault.isIoError(cause)) {
            breakdown = failure;
        }
        return failure;
    }

    void beforeCommit() {
        Objects.requireNonNull(guard).beforeCommit();
    }

    void afterCommit() {
        Objects.requireNonNull(guard).afterCommit();
    }

    /** Returns the number of pages in a protected database's write-ahead log, or 0 if all of them have been moved. */
    public int framesToMove() {
        return Objects.requireNonNull(guard).framesToMove();
    }

    /** Returns the size of the pages in a protected database's write-ahead log that have not been moved. */
    public long unmovedBytes() {
        return Objects.requireNonNull(guard).unmovedBytes();
    }

    /** Returns how much of a protected database's write-ahead log follows the last commit. */
    public long unusedLogBytes() {
        return Objects.requireNonNull(guard).unusedLogBytes();
    }

    /** Runs a WAL checkpoint on a protected database, so that its writes do not count as an edit. */
    public <T> T whileMovingLog(Supplier<T> move) {
        EditGuard current = Objects.requireNonNull(guard);
        current.beforeMove();
        try {
            return move.get();
        } finally {
            current.afterMove();
        }
    }

    /** Throws if another program has committed to the database, and makes the member rebuild it. */
    public void requireUnedited() {
        requireUnedited(Scope.COMMITS);
    }

    /** Like {@link #requireUnedited()}, and also notices a write that has bypassed SQLite. */
    public void requireOwnContent() {
        requireUnedited(Scope.CONTENT);
    }

    /** Like {@link #requireOwnContent}, and also notices that a companion file was deleted or replaced. */
    public void requireOwnFiles() {
        requireUnedited(Scope.ALL);
    }

    private void requireUnedited(Scope scope) {
        EditGuard current = guard;
        if (current != null && current.isEdited(scope)) {
            throw edited("changed", current.file);
        }
    }

    private CorruptStoreException edited(String action, Path file) {
        String message = "Another program has " + action + " " + file + ". Change the data only through Pando.";
        return report(new CorruptStoreException(message, new OutsideEditException(message)));
    }

    /** Throws if a connection has had corruption or an I/O error, or if an edit has been noticed. */
    public void requireIntact() {
        UncheckedIOException failure = breakdown;
        if (failure != null) {
            throw failure;
        }
    }

    public CorruptStoreException corruption(SQLException cause) {
        return report(new CorruptStoreException(
                "The SQLite database in " + context.directory() + " is corrupt: " + cause.getMessage(), cause));
    }

    private CorruptStoreException report(CorruptStoreException corruption) {
        breakdown = corruption;
        context.reportCorruption(corruption);
        return corruption;
    }

    @Override
    public void close() {
        Runnable closeConnections = () -> List.copyOf(open).forEach(Link::close);
        EditGuard current = guard;
        if (current != null && parent == null) {
            current.closeAfter(closeConnections);
        } else {
            closeConnections.run();
        }
    }
}
