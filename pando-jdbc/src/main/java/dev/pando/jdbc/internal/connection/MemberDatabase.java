package dev.pando.jdbc.internal.connection;

import dev.pando.Consistency;
import dev.pando.CorruptStoreException;
import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.Readiness;
import dev.pando.internal.service.AppliedBarrier;
import dev.pando.internal.service.OutsideEditException;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.jdbc.internal.store.PlainFiles;
import dev.pando.jdbc.internal.store.PrivateReader;
import dev.pando.jdbc.internal.store.Snapshot;
import dev.pando.jdbc.internal.transaction.Deadlines;
import dev.pando.jdbc.internal.transaction.Failure;
import dev.pando.jdbc.internal.transaction.TransactionCore;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.Connections;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.jdbc.TrackingConnection;
import dev.pando.sqlite.internal.transactional.Recording;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the JDBC connections of one member, which share its store, write lock and {@link Barriers}. Thread-safe. */
public final class MemberDatabase {
    private static final Logger log = LoggerFactory.getLogger(MemberDatabase.class);

    /**
     * The client info with which a connection keeps the write lock between its transactions. See {@link
     * dev.pando.jdbc.internal.transaction.MigrationLock}.
     */
    public static final String KEEP_LOCK = "pando.keep-lock";

    private static final int POLLS_PER_LEASE = 6;

    /** The most that a command and its effect add to a transaction's changes. */
    private static final int OVERHEAD_BYTES = 4 << 10;

    public final DriverEnvironment environment;
    public final long leaseNanos;

    /** The options of the URL that has started the member. */
    public final DatabaseOptions options;

    final TransactionRunner transactions;

    /** Names this run of the member in the replicated lock. */
    final String owner;

    final ServiceClient client;
    final Heartbeat heartbeat;

    /** Where temporary files go: the data directory, and not the store's, whose files enter checkpoints. */
    final Path directory;

    /** The most changes that fit into one command. Below protocol level 7, it carries them in Base64. */
    final int maxChangeBytes;

    private final LocalView view;
    private final Barriers byQuorum = new Barriers(() -> startBarrier(Consistency.LINEARIZABLE));
    private final Barriers byLease = new Barriers(() -> startBarrier(Consistency.LEASE));
    private final Barriers byQuery = new Barriers(() -> startQuery(Consistency.LINEARIZABLE));

    /** The tags of a member's commits are consecutive from a random start, so they differ from those of other members. */
    private final AtomicLong tags;

    /** The last store that has passed a barrier. One that has replaced it may lack commits that the member had. */
    private volatile DriverStore caughtUp;

    /** Guarded by this. */
    private int openConnections;

    /** @param stores returns the store that the member has opened last */
    public MemberDatabase(
            Member member,
            Path directory,
            Supplier<DriverStore> stores,
            DatabaseOptions options,
            int maxEntryBytes,
            Duration lease) {
        this(member, directory, stores, options, maxEntryBytes, lease, new RealEnvironment(member.closed()));
    }

    public MemberDatabase(
            Member member,
            Path directory,
            Supplier<DriverStore> stores,
            DatabaseOptions options,
            int maxEntryBytes,
            Duration lease,
            DriverEnvironment environment) {
        this.environment = environment;
        this.directory = directory;
        this.view = new LocalView(member, stores);
        this.options = options;
        this.client = stores.get().service.of(member);
        this.maxChangeBytes = (maxEntryBytes - OVERHEAD_BYTES) / 4 * 3;
        this.leaseNanos = CallLimits.nanosOf(lease);
        this.heartbeat = new Heartbeat(environment, leaseNanos);
        this.tags = new AtomicLong(environment.randomLong());
        this.owner = member.self().address() + " " + Long.toHexString(environment.randomLong());
        TransactionCore core = new TransactionCore(owner, leaseNanos, view);
        this.transactions = new TransactionRunner(core, client, view, environment);
        this.caughtUp = stores.get();
    }

    long nextTag() {
        return tags.incrementAndGet();
    }

    /** After an unknown outcome, an application reads to find out more. A barrier therefore waits for that commit. */
    private CompletableFuture<?> startBarrier(Consistency consistency) {
        CompletableFuture<?> abandoned = transactions.abandonedCommits();
        if (!abandoned.isDone()) {
            return abandoned.handle((result, failure) -> true).thenCompose(decided -> startBarrier(consistency));
        }
        return ((AppliedBarrier) view.member())
                .awaitApplied(consistency == Consistency.LEASE)
                .thenCompose(isHealthy -> isHealthy ? CompletableFuture.completedFuture("") : startQuery(consistency));
    }

    private CompletableFuture<String> startQuery(Consistency consistency) {
        return client.readAsync(new DriverService.Holder(), consistency);
    }

    /**
     * Returns the open store. While the member replaces it, this waits. It fails if the member has stopped or halted, or
     * if the cluster stores dates in another form than the connections.
     */
    DriverStore store(CallLimits limits) throws SQLException {
        DriverStore latest = view.stores().get();
        while (!latest.equals(caughtUp) || latest.writer.isClosed()) {
            await(byQuery, limits);
            caughtUp = latest;
            latest = view.stores().get();
        }
        String objection = latest.dates.objectionTo(options.dates());
        if (objection != null) {
            throw new SQLException(objection, "55000");
        }
        return latest;
    }

    /**
     * Checks the date settings when the member starts, so that a mistake does not wait for the first statement.
     *
     * @throws IllegalArgumentException if the cluster has recorded other ones
     */
    public void requireClusterDates() {
        awaitRecordedDates();
        String objection = view.stores().get().dates.objectionTo(options.dates());
        if (objection != null) {
            throw new IllegalArgumentException(objection);
        }
    }

    /** Lets the leader record its date settings, if that is due. */
    private void awaitRecordedDates() {
        int level = view.member().committedProtocolLevel();
        if (view.stores().get().dates.changesAt(level).isEmpty()) {
            return;
        }
        try {
            client.submit(new DriverService.Unlock("no owner")); // any command makes the leader evaluate a batch
            String unusedHolder = client.read(new DriverService.Holder());
        } catch (RaftException e) {
            log.debug("Could not wait for the cluster's date settings. Each statement checks them.", e);
        }
    }

    /** Returns once the local store has every commit that was acknowledged before the call, unless it is local. */
    void barrier(Consistency consistency, CallLimits limits) throws SQLException {
        if (consistency != Consistency.LOCAL) {
            await(consistency == Consistency.LEASE ? byLease : byQuorum, limits);
        }
    }

    /** A wait that may share its round trip with a barrier. */
    interface OtherWait {
        void run() throws SQLException;
    }

    /** Starts a linearizable barrier, waits for something else, and then for that barrier. */
    void barrierBeside(OtherWait first, CallLimits limits) throws SQLException {
        await(byQuorum, first, limits);
    }

    private void await(Barriers barriers, CallLimits limits) throws SQLException {
        await(barriers, () -> {}, limits);
    }

    private void await(Barriers barriers, OtherWait first, CallLimits limits) throws SQLException {
        CompletableFuture<Boolean> barrier = barriers.join();
        try {
            first.run();
            boolean _ = await(barrier, limits, () -> {});
        } catch (SQLException e) {
            barriers.leave(barrier);
            throw e;
        }
    }

    /**
     * Waits for a round trip that changes nothing in the database.
     *
     * @param meanwhile runs several times in each lease
     */
    <T> T await(CompletableFuture<T> call, CallLimits limits, Runnable meanwhile) throws SQLException {
        if (call.isDone()) {
            meanwhile.run();
        } else {
            awaitDone(call, limits, meanwhile);
        }
        try {
            return call.join();
        } catch (CompletionException e) {
            throw errorOf(Errors.causeOf(e));
        }
    }

    private void awaitDone(CompletableFuture<?> call, CallLimits limits, Runnable meanwhile) throws SQLException {
        Thread thread = Thread.currentThread();
        Deadlines deadlines = Deadlines.of(limits.caller(), environment.nowNanos());
        CompletableFuture<?> _ = call.whenComplete((value, failure) -> environment.unpark(thread));
        limits.await(stop -> {
            meanwhile.run();
            if (call.isDone()) {
                return 0;
            }
            long nowNanos = environment.nowNanos();
            Failure failure = deadlines.check(Deadlines.Wait.BARRIER, stop, view.health(), nowNanos);
            if (failure != null) {
                throw Errors.of(failure, /* cause= */ null, limits, view);
            }
            return Math.min(deadlines.nanosUntilCheck(stop, nowNanos), Math.max(1, leaseNanos / POLLS_PER_LEASE));
        });
    }

    /** After another program has edited the database, the member rebuilds it at once. Any other failure is thrown. */
    void awaitRebuild(RuntimeException failure, CallLimits limits) throws SQLException {
        if (!OutsideEditException.hasCaused(failure)) {
            throw errorOf(failure);
        }
        await(byQuery, limits);
    }

    /** Returns the error for an exception of the member or its store, in a call that has changed nothing. */
    private SQLException errorOf(Throwable failure) {
        return Errors.ofMember(failure, view.readiness());
    }

    /** See {@link DriverStore#onLockChange}. */
    public void onLockChange() {
        transactions.onApplied();
        view.stores().get().staging.takeReport().ifPresent(this::reportPrepared);
    }

    /** If the report is lost, the leader only waits a little longer. */
    private void reportPrepared(long tag) {
        CompletableFuture<?> _ = client.submitAsync(
                new DriverService.Prepared(tag, view.member().self().address()));
    }

    /** Called before the member stops, so that other members need not wait for its lease. */
    public void releaseLock() {
        transactions.releaseLock();
    }

    /** Pins the applied state. See {@link dev.pando.jdbc.internal.store.Snapshots#take}. */
    Snapshot takeSnapshot(Recording.State connection, BooleanSupplier shouldStop, CallLimits limits)
            throws SQLException {
        while (true) {
            DriverStore current = store(limits);
            Snapshot snapshot;
            try {
                snapshot = current.snapshots.take(connection, shouldStop);
            } catch (RuntimeException e) {
                awaitRebuild(e, limits);
                continue;
            }
            if (snapshot != null) {
                return snapshot;
            }
        }
    }

    /** See {@link dev.pando.jdbc.internal.store.Snapshots#openPrivate}. */
    PrivateReader openPrivateReader(BooleanSupplier shouldStop, CallLimits limits) throws SQLException {
        while (true) {
            DriverStore current = store(limits);
            try {
                PrivateReader reader = current.snapshots.openPrivate(shouldStop);
                reader.limitValues(limits.maxValueBytes());
                return reader;
            } catch (RuntimeException e) {
                if (!current.writer.isClosed()) {
                    awaitRebuild(e, limits);
                }
            }
        }
    }

    /** Writes the latest state to a new, plain SQLite file. */
    public void export(Path file, Duration busyTimeout) throws SQLException {
        export(file, new CallLimits(environment, busyTimeout));
    }

    void export(Path file, CallLimits limits) throws SQLException {
        barrier(Consistency.LINEARIZABLE, limits);
        while (true) {
            Snapshot snapshot = takeSnapshot(new Recording.State(false, 0, 0, 0), () -> false, limits);
            try {
                writeCopy(snapshot, file, limits);
                return;
            } catch (CorruptStoreException e) {
                awaitRebuild(e, limits);
            } finally {
                snapshot.removeUser();
            }
        }
    }

    /** Writes the state that a transaction reads. */
    void export(Snapshot snapshot, Path file, CallLimits limits) throws SQLException {
        try {
            writeCopy(snapshot, file, limits);
        } catch (CorruptStoreException e) {
            awaitRebuild(e, limits);
            throw Errors.conflict("The member has replaced its database.");
        }
    }

    private static void writeCopy(Snapshot snapshot, Path file, CallLimits limits) throws SQLException {
        try {
            PlainFiles.export(snapshot, file);
        } catch (IOException e) {
            throw new SQLException("Could not export to " + file + ". " + e, "58030", e);
        }
        limits.requireNotStopped();
    }

    boolean canServe() {
        return view.readiness().isReady();
    }

    /** A pool lends out only valid connections, and a member whose disk is full can still read. */
    public boolean isValid() {
        Readiness readiness = view.readiness();
        return readiness.isReady() || readiness.state() == Readiness.State.DISK_UNWRITABLE;
    }

    public String describeReadiness() {
        return view.readiness().reason();
    }

    public Connection connect(ConnectionOptions connection) throws SQLException {
        return connect(connection, () -> {});
    }

    /** @param onClose runs last when the connection closes */
    public Connection connect(ConnectionOptions connection, Runnable onClose) throws SQLException {
        TrackingConnection own = StandInBackend.openEmptyDatabase(options);
        StatementPool pool = StandInBackend.poolOn(own);
        synchronized (this) {
            openConnections++;
        }
        return Connections.openAlone(new DriverBackend(this, connection, () -> closed(own, onClose)), pool);
    }

    /** Opens a connection for a client's session. Unlike those of this process, it does not delay the JVM's exit. */
    public DriverBackend openForClient(ConnectionOptions connection) {
        return new DriverBackend(this, connection, () -> {});
    }

    /** Returns how many commits the member's database has. */
    public long appliedCommits() {
        return view.head().number();
    }

    private void closed(TrackingConnection own, Runnable onClose) {
        Link.closeQuietly(own);
        synchronized (this) {
            openConnections--;
            notifyAll();
        }
        onClose.run();
    }

    /** Waits until the application has closed all connections, or the timeout has passed. */
    public synchronized void awaitUnused(Duration timeout) throws InterruptedException {
        long endNanos = environment.nowNanos() + timeout.toNanos();
        while (openConnections > 0 && endNanos - environment.nowNanos() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - environment.nowNanos());
        }
    }
}
