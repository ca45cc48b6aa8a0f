package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.transactional.Recording;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;

/**
 * One state of the database, which a transaction and its open results read beside later commits. One application
 * connection uses it, but the state machine thread may {@linkplain #end end} it at any time.
 */
public final class Snapshot implements Backend {
    public final Head head;

    private final Snapshots owner;
    private final SnapshotReader reader;

    /** The transaction and the open results that use this snapshot. */
    private int users = 1;

    private volatile long usedNanos = System.nanoTime();

    /** Why the store has ended this snapshot; null if it has not. */
    private volatile @Nullable String endReason;

    /** Whether the reader has gone back to the owner. Guarded by this. */
    private boolean isReturned;

    Snapshot(Snapshots owner, SnapshotReader reader, Recording.State state, BooleanSupplier shouldStop) {
        this.owner = owner;
        this.reader = reader;
        this.head = reader.head();
        reader.lendTo(state, () -> {
            usedNanos = System.nanoTime();
            return endReason != null || shouldStop.getAsBoolean();
        });
    }

    public StatementPool pool() {
        return reader.pool;
    }

    public Extensions extensions() {
        return reader.link.links.extensions();
    }

    /** Throws if another program has written to the database's files. */
    void requireOwnContent() {
        reader.link.links.requireOwnContent();
    }

    SQLiteConnection connection() {
        return reader.link.connection;
    }

    @Override
    public List<String> split(String script) {
        return SqlClassifier.split(script);
    }

    /** @throws SQLTransactionRollbackException if the snapshot has ended */
    @Override
    public <T> T read(Call<T> call) throws SQLException {
        touch();
        requireOpen();
        try {
            T result = call.run();
            reader.link.checkCollations();
            requireOpen(); // the driver reports no further row on a closed connection
            return result;
        } catch (SQLException e) {
            requireOpen();
            if (Fault.of(e) == Fault.CORRUPTION) {
                e.addSuppressed(reader.link.links.failure(e)); // starts the member's repair
            }
            throw e;
        }
    }

    public void touch() {
        usedNanos = System.nanoTime();
    }

    private void requireOpen() throws SQLException {
        String reason = endReason;
        if (reason != null || owner.isClosed()) {
            String cause = Objects.requireNonNullElse(reason, "the member has closed its database");
            throw new SQLTransactionRollbackException(
                    "The transaction's snapshot has ended, because " + cause + ". Run the transaction again.", "40001");
        }
    }

    @Override
    public synchronized void setCounters(Counters counters) {
        if (!isReturned) {
            reader.setCounters(counters);
        }
    }

    /** Makes a statement fail that handles a longer text or blob. 0 means SQLite's own limit. */
    public synchronized void limitValues(int maxBytes) {
        if (!isReturned) {
            reader.link.limitValues(maxBytes);
        }
    }

    public void addUser() {
        users++;
    }

    public void removeUser() {
        users--;
        if (users == 0) {
            giveBack(/* isEnded= */ false);
        }
    }

    long idleNanos(long nowNanos) {
        return nowNanos - usedNanos;
    }

    /** Returns whether a further user may read this snapshot. */
    public boolean isOpen() {
        return users > 0 && endReason == null && !owner.isClosed();
    }

    /** Makes the running read and all later ones fail. */
    public void end(String reason) {
        endReason = reason;
        giveBack(/* isEnded= */ true);
    }

    private synchronized void giveBack(boolean isEnded) {
        if (!isReturned) {
            isReturned = true;
            if (!isEnded) { // otherwise a running statement must still stop, or closing would wait for it
                reader.endLoan();
            }
            owner.giveBack(this, reader, /* isReusable= */ !isEnded);
        }
    }
}
