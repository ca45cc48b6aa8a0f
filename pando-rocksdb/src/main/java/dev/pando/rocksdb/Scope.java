package dev.pando.rocksdb;

import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * The access of one command or query to the database. RocksDB crashes the JVM if a freed object is used, so each use
 * holds this scope's monitor and checks that it is open, and the database closes its scopes first. Thread-safe.
 */
abstract class Scope implements AutoCloseable {
    final Database database;

    private final Set<Cursor> cursors = new HashSet<>();
    private boolean isClosed;

    Scope(Database database) {
        this.database = database;
    }

    abstract byte @Nullable [] lookUp(int family, byte[] key) throws RocksDBException;

    /** Makes this scope's version of the state visible to an iterator with these options. */
    abstract void prepareScan(ReadOptions options) throws RocksDBException;

    /** Frees what the subclass holds. Called once. */
    abstract void release();

    /** Throws unless the scope may be used. */
    void check() {
        if (isClosed) {
            throw new IllegalStateException("This reader, batch or scan was used after its command or query ended."
                    + " Copy what you need before returning, for example with toList().");
        }
    }

    UncheckedIOException failed(RocksDBException cause) {
        return database.failure(cause);
    }

    final RocksReader reader() {
        return new Reader(Database.DEFAULT_FAMILY);
    }

    @Override
    public final synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            if (!cursors.isEmpty()) {
                List.copyOf(cursors).forEach(Cursor::close);
            }
            release();
        }
    }

    class Reader implements RocksReader {
        final int family;

        Reader(int family) {
            this.family = family;
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            Objects.requireNonNull(key, "key");
            synchronized (Scope.this) {
                check();
                try {
                    return lookUp(family, key);
                } catch (RocksDBException e) {
                    throw failed(e);
                }
            }
        }

        @Override
        public Stream<Map.Entry<byte[], byte[]>> scan(byte @Nullable [] from, byte @Nullable [] to) {
            return stream(family, from, to, true);
        }

        @Override
        public Stream<Map.Entry<byte[], byte[]>> scanDescending(byte @Nullable [] from, byte @Nullable [] to) {
            return stream(family, from, to, false);
        }

        @Override
        public RocksReader family(String name) {
            return new Reader(database.family(name));
        }
    }

    private synchronized Stream<Map.Entry<byte[], byte[]>> stream(
            int family, byte @Nullable [] from, byte @Nullable [] to, boolean isAscending) {
        check();
        if (from != null && to != null && Arrays.compareUnsigned(from, to) >= 0) {
            return Stream.empty();
        }
        ReadOptions options = new ReadOptions().setTotalOrderSeek(true);
        try {
            prepareScan(options);
        } catch (RocksDBException e) {
            options.close();
            throw failed(e);
        }
        Cursor cursor = new Cursor(family, options, from, to, isAscending);
        cursors.add(cursor);
        return StreamSupport.stream(cursor, false).onClose(cursor::close);
    }

    /** A native iterator, which is freed when it is exhausted or closed, or its scope ends. */
    private final class Cursor extends Spliterators.AbstractSpliterator<Map.Entry<byte[], byte[]>> {
        private final Resources resources = new Resources();
        private final RocksIterator iterator;
        private final boolean isAscending;
        private boolean isStarted;
        private boolean isDone;

        Cursor(int family, ReadOptions options, byte @Nullable [] from, byte @Nullable [] to, boolean isAscending) {
            super(Long.MAX_VALUE, ORDERED | NONNULL);
            resources.add(options);
            if (from != null) {
                options.setIterateLowerBound(resources.add(new Slice(from)));
            }
            if (to != null) {
                options.setIterateUpperBound(resources.add(new Slice(to)));
            }
            this.iterator = resources.add(database.iterator(family, options));
            this.isAscending = isAscending;
        }

        @Override
        public boolean tryAdvance(Consumer<? super Map.Entry<byte[], byte[]>> action) {
            Map.Entry<byte[], byte[]> entry;
            synchronized (Scope.this) {
                check();
                if (isDone || !advance()) {
                    close();
                    return false;
                }
                entry = Map.entry(iterator.key(), iterator.value());
            }
            action.accept(entry);
            return true;
        }

        private boolean advance() {
            if (isAscending) {
                if (isStarted) {
                    iterator.next();
                } else {
                    iterator.seekToFirst();
                }
            } else if (isStarted) {
                iterator.prev();
            } else {
                iterator.seekToLast();
            }
            isStarted = true;
            if (iterator.isValid()) {
                return true;
            }
            try {
                iterator.status();
                return false;
            } catch (RocksDBException e) {
                close();
                throw failed(e);
            }
        }

        void close() {
            synchronized (Scope.this) {
                isDone = true;
                cursors.remove(this);
                resources.close();
            }
        }
    }
}
