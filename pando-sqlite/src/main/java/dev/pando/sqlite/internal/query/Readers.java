package dev.pando.sqlite.internal.query;

import dev.pando.Cancellation;
import dev.pando.ConcurrentQueryable;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.internal.service.QueryThreads;
import dev.pando.service.Store;
import dev.pando.service.store.Browse;
import dev.pando.service.store.RowPage;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Deque;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs queries on read-only connections, which SQLite's write-ahead log isolates from later commands.
 *
 * <p>Hundreds of queries may have begun, but only a few threads run them. All queries that begin between two commits
 * therefore share one {@link Version}, which needs only a connection for each thread. Called on the state machine
 * thread; any thread may run and close the reads, and end a version.
 */
public final class Readers {
    private static final int MAX_IDLE = 32;

    /** The state machine thread runs waiting queries, and must never wait for a worker's connection. */
    static final int MAX_PER_VERSION = QueryThreads.MAX_WORKERS + 1;

    private final Links links;
    private final Path file;
    private final Link writer;
    private final Function<String, ParsedSql> parser;
    private final Deque<Reader> idle = new LinkedBlockingDeque<>(MAX_IDLE);

    /** Null if no query has begun since the last commit. Guarded by this. */
    private @Nullable Version current;

    /** @param writer the only connection that changes the file */
    public Readers(Links links, Path file, Link writer, Function<String, ParsedSql> parser) {
        this.links = links;
        this.file = file;
        this.writer = writer;
        this.parser = parser;
        writer.onCommit(this::endVersion);
    }

    public synchronized <T> ConcurrentQueryable.Read<T> begin(Store.Work<Reader, T> work) {
        if (current == null) {
            current = new Version();
        }
        Version version = current;
        version.addRead();
        return new PinnedRead<>(work, version.free, version::release);
    }

    /** Uses a connection of its own, because it lowers that connection's limits. */
    public ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request) {
        Reader own = pinned(open());
        BlockingDeque<Reader> only = new LinkedBlockingDeque<>();
        only.add(own);
        return new PinnedRead<>(reader -> new SqlBrowser(reader.link).browse(request), only, own.link::close);
    }

    /** Gives later queries a new version, and stops holding the write-ahead log once the earlier ones have ended. */
    public synchronized void endVersion() {
        Version ended = current;
        current = null;
        if (ended != null) {
            ended.release();
        }
    }

    private Reader open() {
        return new Reader(links.openForReading(file), parser, writer.schemaReloads());
    }

    /** Closes the idle connections that may have outdated statistics, and returns one that has not. */
    private Reader takeOrOpen() {
        for (Reader pooled = idle.pollFirst(); pooled != null; pooled = idle.pollFirst()) {
            if (pooled.openedAtReloads == writer.schemaReloads()) {
                return pooled;
            }
            Link.closeQuietly(pooled.link);
        }
        return open();
    }

    private static Reader pinned(Reader reader) {
        try {
            reader.pin();
            return reader;
        } catch (RuntimeException e) {
            reader.link.close();
            throw e;
        }
    }

    private void keepOrClose(Reader reader) {
        boolean isKept = reader.unpin();
        if (isKept) {
            isKept = idle.offerFirst(reader);
        }
        if (!isKept) {
            Link.closeQuietly(reader.link); // closing also ends the transaction
        }
    }

    /** The connections that are pinned to the state after one commit. */
    private final class Version {
        /** Those that run no query at the moment. */
        final BlockingDeque<Reader> free = new LinkedBlockingDeque<>();

        /** The open reads, plus one while this version is current. */
        private final AtomicInteger holders = new AtomicInteger(1);

        private int readerCount;

        void addRead() {
            int readsWithNewOne = holders.get();
            if (readerCount < Math.min(readsWithNewOne, MAX_PER_VERSION)) {
                free.addLast(pinned(takeOrOpen()));
                readerCount++;
            }
            holders.incrementAndGet();
        }

        /** Called by any thread. */
        void release() {
            int remaining = holders.decrementAndGet();
            if (remaining == 0) {
                free.forEach(Readers.this::keepOrClose);
            }
        }
    }

    /** A read that borrows one of its version's connections while it runs. */
    private static final class PinnedRead<T> implements ConcurrentQueryable.Read<T> {
        private final Store.Work<Reader, T> work;
        private final BlockingDeque<Reader> free;
        private final Runnable onClose;
        private final AtomicBoolean isClosed = new AtomicBoolean();

        /** Null unless the query is running, so that a late cancellation hits no other query. Guarded by this. */
        private @Nullable Reader borrowed;

        PinnedRead(Store.Work<Reader, T> work, BlockingDeque<Reader> free, Runnable onClose) {
            this.work = work;
            this.free = free;
            this.onClose = onClose;
        }

        @Override
        public T run() throws Exception {
            Reader reader = free.takeFirst();
            return AbandonableRun.current().withCleanup(() -> runOn(reader), () -> {
                setBorrowed(null);
                free.addFirst(reader);
            });
        }

        private T runOn(Reader reader) throws Exception {
            reader.pin(); // if an earlier query's I/O error has ended the transaction, this one sees a later commit
            setBorrowed(reader);
            Cancellation.current().onCancel(this::interrupt);
            return work.run(reader);
        }

        private synchronized void setBorrowed(@Nullable Reader reader) {
            borrowed = reader;
        }

        private synchronized void interrupt() throws SQLException {
            if (borrowed != null) {
                borrowed.link.connection.getDatabase().interrupt();
            }
        }

        @Override
        public void close() {
            boolean wasClosed = isClosed.getAndSet(true);
            if (!wasClosed) {
                onClose.run();
            }
        }
    }
}
