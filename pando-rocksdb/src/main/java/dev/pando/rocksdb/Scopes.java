package dev.pando.rocksdb;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open {@link Scope}s of a database: any number of queries, and at most one {@link CommandScope}. It rejects
 * a scope that would disturb a command, and closes all scopes before the database frees its native objects.
 * Thread-safe.
 */
final class Scopes {
    private static final ScopedValue<Boolean> IN_QUERY = ScopedValue.newInstance();

    private final Path directory;
    private final Set<PinnedRead> reads = new HashSet<>();
    private @Nullable CommandScope transaction;

    /** The failure that left only some of a command's writes in the database; null if there was none. */
    private @Nullable Throwable brokenBy;

    private volatile boolean isClosed;

    Scopes(Path directory) {
        this.directory = directory;
    }

    /** Runs a query, and keeps it from using a transaction, so that it cannot disturb a command. */
    static <T extends @Nullable Object> T runQuery(Supplier<T> query) {
        return ScopedValue.where(IN_QUERY, true).call(query::get);
    }

    static void checkNotInQuery() {
        if (IN_QUERY.isBound()) {
            throw new IllegalStateException("A query cannot use a batch, inspect() or another method of"
                    + " RocksStateMachine. In a query, use only the reader that it receives.");
        }
    }

    /**
     * Registers a transaction. If another thread has one that is not a command, as in {@link
     * RocksStateMachine#inspect}, this method waits, because that thread must not make a command fail. Any other
     * overlap is the application's mistake, and throws.
     */
    synchronized void begin(CommandScope next) {
        checkNotInQuery();
        while (transaction != null) {
            if (transaction.isCommand || transaction.thread.equals(next.thread)) {
                throw new IllegalStateException("The database is in use by a command or inspect()."
                        + " In a command or query, use only the batch or reader that it receives.");
            }
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CancellationException("The thread was interrupted while another one was in inspect().");
            }
        }
        checkOpen();
        transaction = next;
    }

    synchronized void end() {
        transaction = null;
        notifyAll();
    }

    /** Rejects all further scopes. */
    synchronized void markBroken(Throwable cause) {
        brokenBy = cause;
    }

    synchronized void register(PinnedRead read) {
        checkOpen();
        reads.add(read);
    }

    synchronized void unregister(PinnedRead read) {
        reads.remove(read);
    }

    boolean isClosed() {
        return isClosed;
    }

    private void checkOpen() {
        if (isClosed) {
            throw new IllegalStateException("The state machine in " + directory + " is closed.");
        }
        if (brokenBy != null) {
            throw new IllegalStateException(
                    "The database in " + directory + " holds a part of a command that failed: " + brokenBy, brokenBy);
        }
    }

    void close() {
        List<Scope> open = new ArrayList<>();
        synchronized (this) {
            isClosed = true;
            if (transaction != null) {
                open.add(transaction); // first, because it may be creating a read
            }
            open.addAll(reads);
        }
        open.forEach(Scope::close);
    }
}
