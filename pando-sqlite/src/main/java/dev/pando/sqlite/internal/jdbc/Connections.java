package dev.pando.sqlite.internal.jdbc;

import dev.pando.internal.service.AbandonableRun;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The logical connections of one run of a handler, which share one connection of the driver; or one connection of Pando's own driver. */
public final class Connections {
    /** The message for a call on a connection or a statement whose handler has returned. */
    public static final String HANDLER_RETURNED = "The handler that received this connection has returned. Do not keep"
            + " the connection or its statements: prepare them in each call.";

    final Backend backend;
    final StatementPool pool;
    final List<Statement> metadataStatements = new ArrayList<>();

    /** The savepoints of all connections, by depth. */
    final List<LogicalTransaction.Frame> frames = new ArrayList<>();

    /** What has ended a call halfway, so that the database and the recorded writes may disagree; otherwise null. */
    @Nullable Throwable failure;

    /** The driver's connection serves other handlers once this run is abandoned, so each call must hold that off. */
    final AbandonableRun run = AbandonableRun.current();

    /** Makes the threads that use a connection of Pando's driver take turns; null for a handler. */
    final @Nullable Lock turns;

    private final Thread thread = Thread.currentThread();
    private volatile boolean isEnded;

    /** The one connection, if it is one of Pando's driver; null for a handler. */
    private @Nullable ConnectionProxy alone;

    public Connections(Backend backend, StatementPool pool) {
        this(backend, pool, null);
    }

    private Connections(Backend backend, StatementPool pool, @Nullable Lock turns) {
        this.backend = backend;
        this.pool = pool;
        this.turns = turns;
    }

    /** Returns a connection that belongs to no handler, and that any thread may use until it is closed. */
    public static Connection openAlone(Backend backend, StatementPool pool) throws SQLException {
        Connections connections = new Connections(backend, pool, new ReentrantLock());
        ConnectionProxy connection = new ConnectionProxy(connections, /* survivesClose= */ false);
        connections.alone = connection;
        connection.exposed = new DriverConnection(connection.proxy, backend);
        return connection.exposed;
    }

    /**
     * Closes a connection of Pando's driver after an abort or a failure. If another thread is in a call, that thread
     * does so when its call ends.
     */
    void closeIfRequired() throws SQLException {
        if (backend.closedBy() == null) {
            return;
        }
        Lock lock = Objects.requireNonNull(turns);
        boolean hasTurn = lock.tryLock();
        if (!hasTurn) {
            return;
        }
        try {
            ConnectionProxy connection = Objects.requireNonNull(alone);
            if (!connection.isClosed()) {
                connection.close();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns the handler's argument. It stays usable after {@code close}, because libraries close what they get. */
    public Connection openFirst() {
        return new ConnectionProxy(this, /* survivesClose= */ true).proxy;
    }

    /** Opens a further logical connection, in auto-commit mode. */
    public Connection open() throws SQLException {
        requireUsable();
        return inStore(() -> new ConnectionProxy(this, /* survivesClose= */ false).proxy);
    }

    /** Makes a call of the handler, during which its run is not abandoned. */
    <T extends @Nullable Object> T inStore(AbandonableRun.Code<T, SQLException> call) throws SQLException {
        boolean wasInApplication = run.enterStore();
        try {
            return call.run();
        } finally {
            run.exitStore(wasInApplication);
        }
    }

    boolean isEnded() {
        return isEnded;
    }

    boolean isAccessible() {
        return !isEnded && (turns != null || thread.equals(Thread.currentThread()));
    }

    void requireUsable() throws SQLException {
        if (run.isRevoked() && thread.equals(Thread.currentThread())) {
            backend.checkLimits();
            run.requireNotRevoked();
        }
        if (isEnded) {
            throw new SQLException(HANDLER_RETURNED);
        }
        if (!isAccessible()) {
            throw new SQLException("Only the handler's own thread can use its connection and its statements.");
        }
        backend.checkLimits();
        if (failure != null) {
            throw new SQLException("The handler cannot continue after " + failure, failure);
        }
    }

    public boolean hasFailed() {
        return failure != null;
    }

    /** Returns whether the handler began a transaction, wrote in it, and neither committed nor rolled back. */
    public boolean hasUndecidedWrites() {
        return frames.stream().anyMatch(LogicalTransaction.Frame::hasUndecidedWrites);
    }

    /** Closes everything, and throws any failure that the handler may have caught. */
    public void end() {
        isEnded = true;
        metadataStatements.forEach(StatementPool::closeQuietly);
        if (failure != null) {
            pool.clear();
        }
        pool.releaseAll();
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure instanceof RuntimeException exception) {
            throw exception;
        }
    }
}
