package dev.pando.jdbc.internal.connection;

import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.internal.service.AppliedBarrier;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.jdbc.internal.store.PlainFiles;
import dev.pando.jdbc.internal.store.Snapshot;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.Connections;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.jdbc.TrackingConnection;
import dev.pando.sqlite.internal.transactional.Recording;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** What the connections of one member share. Thread-safe. */
public final class Database {
    /**
     * The client info with which a connection keeps the write lock between its transactions. Such a connection waits for
     * other holders without a timeout.
     */
    public static final String KEEP_LOCK = "pando.keep-lock";

    private static final int MAX_IDLE_SQL_CHARS = 64 << 10;

    /** The most that a command and its effect add to a transaction's changes. */
    private static final int OVERHEAD_BYTES = 4 << 10;

    final PendingCommits pending;
    final LockQueue queue;

    /** A command has the changes in Base64. */
    final int maxChangeBytes;

    private final Member member;
    private final ServiceClient client;
    private final MemberLock lock;
    private final Supplier<DriverStore> stores;
    private final DatabaseOptions options;

    private final Barriers byQuorum;
    private final Barriers byLease;

    /** The last store that has passed a barrier. One that has replaced it may lack commits that the member had. */
    private volatile DriverStore caughtUp;

    /** Guarded by this. */
    private int openConnections;

    /** @param stores returns the store that the member has opened last */
    public Database(
            Member member, Supplier<DriverStore> stores, DatabaseOptions options, int maxEntryBytes, Duration lease) {
        this.member = member;
        this.stores = stores;
        this.options = options;
        this.client = stores.get().service.of(member);
        this.maxChangeBytes = (maxEntryBytes - OVERHEAD_BYTES) / 4 * 3;
        String run = Long.toHexString(new SecureRandom().nextLong());
        this.pending = new PendingCommits(client);
        this.lock = new MemberLock(
                client, pending, member.self().address() + " " + run, lease, stores, () -> member.readiness()
                        .isReady());
        this.queue = new LockQueue(lock, pending);
        this.byQuorum = new Barriers(() -> startBarrier(Consistency.LINEARIZABLE));
        this.byLease = new Barriers(() -> startBarrier(Consistency.LEASE));
        this.caughtUp = stores.get();
    }

    private CompletableFuture<?> startBarrier(Consistency consistency) {
        return ((AppliedBarrier) member)
                .awaitApplied(consistency == Consistency.LEASE)
                .thenCompose(isHealthy -> isHealthy
                        ? CompletableFuture.completedFuture("")
                        : client.readAsync(new DriverService.Holder(), consistency));
    }

    private void awaitQuery(Duration timeout) throws SQLException {
        try {
            String unused = client.read(new DriverService.Holder(), Consistency.LINEARIZABLE, timeout);
        } catch (RaftException e) {
            throw Errors.unavailable(e);
        }
    }

    /** Returns the open store. While the member replaces it, this waits. It fails if the member has stopped or halted. */
    DriverStore store(Duration timeout) throws SQLException {
        DriverStore latest = stores.get();
        while (!latest.equals(caughtUp) || latest.writer.isClosed()) {
            awaitQuery(timeout);
            caughtUp = latest;
            latest = stores.get();
        }
        return latest;
    }

    /** Returns once the local store has every commit that was acknowledged before the call, unless it is local. */
    void barrier(Consistency consistency, Duration timeout) throws SQLException {
        if (consistency != Consistency.LOCAL) {
            Waits.await((consistency == Consistency.LEASE ? byLease : byQuorum).join(), timeout);
        }
    }

    /** See {@link DriverStore#onLockChange}. */
    public void onLockChange() {
        lock.onChange();
        queue.onLockChange();
    }

    /** Called before the member stops, so that other members need not wait for its lease. */
    public void releaseLock() {
        lock.release();
    }

    /** Pins the applied state. See {@link Snapshots#take}. */
    Snapshot takeSnapshot(Recording.State connection, BooleanSupplier shouldStop, Duration timeout)
            throws SQLException {
        while (true) {
            DriverStore current = store(timeout);
            Snapshot snapshot;
            try {
                snapshot = current.snapshots.take(connection, shouldStop);
            } catch (RuntimeException e) {
                throw Errors.unavailable(e);
            }
            if (snapshot != null) {
                return snapshot;
            }
        }
    }

    /** Writes the latest state to a new, plain SQLite file. */
    public void export(Path file, Duration timeout) throws SQLException {
        barrier(Consistency.LINEARIZABLE, timeout);
        Snapshot snapshot = takeSnapshot(new Recording.State(false, 0, 0, 0), () -> false, timeout);
        try {
            PlainFiles.export(snapshot, file);
        } catch (IOException e) {
            throw new SQLException("Could not export to " + file + ". " + e, "58030", e);
        } finally {
            snapshot.removeUser();
        }
    }

    boolean canServe() {
        return member.readiness().isReady();
    }

    public Connection connect(ConnectionOptions connection) throws SQLException {
        TrackingConnection own =
                new TrackingConnection(":memory:", options.newConfig(Map.of()).toProperties());
        try (Statement statement = own.createStatement()) {
            statement.execute("CREATE TABLE stand_in (unused)");
        }
        StatementPool pool = new StatementPool(own, SqlClassifier::classify, MAX_IDLE_SQL_CHARS);
        synchronized (this) {
            openConnections++;
        }
        return Connections.openAlone(new DriverBackend(this, connection, () -> closed(own)), pool);
    }

    private void closed(TrackingConnection own) {
        Link.closeQuietly(own);
        synchronized (this) {
            openConnections--;
            notifyAll();
        }
    }

    /** Waits until the application has closed all connections, or the timeout has passed. */
    public synchronized void awaitUnused(Duration timeout) throws InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (openConnections > 0 && endNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
        }
    }
}
