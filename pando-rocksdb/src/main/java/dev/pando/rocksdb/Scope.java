package dev.pando.rocksdb;

import dev.pando.CorruptStoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/**
 * The period in which one command ({@link CommandScope}) or query ({@link PinnedRead}) may use the database. This class
 * implements the readers and scans that the application receives.
 *
 * <p>The application may keep a reader too long, and RocksDB crashes the JVM if a freed object is used. Each use
 * therefore goes through {@link #access}, which holds this scope's monitor and checks that the scope is open. The
 * database closes all scopes before it frees anything. Thread-safe.
 */
abstract class Scope {
    /** RocksDB holds all values of one multi-get outside the heap. */
    private static final int MAX_MULTI_GET_KEYS = 32;

    final OpenDatabase database;
    final OpenCursors cursors = new OpenCursors();

    private boolean isClosed;

    Scope(OpenDatabase database) {
        this.database = database;
    }

    abstract ColumnFamilyHandle handle(int family);

    abstract ReadOptions readOptions();

    /**
     * Looks for a write that is still on the heap. Returns its value, {@link WriteSet#DELETED} for a deletion, or null
     * if there is no such write.
     */
    byte @Nullable [] unwritten(int family, byte[] key) {
        return null;
    }

    /** Returns a pinned version that includes every write that this scope can see now. */
    abstract Version beginScan() throws RocksDBException, IOException;

    void endScan(Version version) {}

    /** Frees what the subclass holds. Called once. */
    abstract void release();

    /** Throws unless the scope may be used. */
    void check() {
        if (isClosed) {
            throw new IllegalStateException("This reader, batch or scan was used after its command or query ended."
                    + " Copy what you need before returning, for example with toList().");
        }
    }

    /** Called before a failure is thrown that only this member has: an I/O error, corruption or an interrupt. */
    void onLocalFailure(RuntimeException failure) {}

    interface Access<T> {
        T run() throws RocksDBException, IOException;
    }

    /** Uses the database if this scope is open. */
    final synchronized <T> T access(Access<T> access) {
        check();
        RuntimeException failure;
        try {
            return access.run();
        } catch (RocksDBException | IOException e) {
            failure = database.failure(e);
        } catch (CancellationException | CorruptStoreException e) {
            failure = e;
        }
        onLocalFailure(failure);
        throw failure;
    }

    static void checkInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new CancellationException("The thread was interrupted while it read from RocksDB.");
        }
    }

    final Cursor cursor(int family, Version version, KeyRange range, boolean isAscending) {
        return database.cursor(family, handle(family), version, range, isAscending);
    }

    final RocksReader reader() {
        return new Reader(Families.DEFAULT);
    }

    final synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            cursors.closeAll();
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
            return access(() -> Optional.ofNullable(lookUp(key))).orElse(null);
        }

        @SuppressWarnings("ReferenceEquality")
        private byte @Nullable [] lookUp(byte[] key) throws RocksDBException {
            byte[] value = unwritten(family, key);
            if (value == null) {
                return database.get(handle(family), readOptions(), key);
            }
            return value == WriteSet.DELETED ? null : value.clone();
        }

        @Override
        public List<byte @Nullable []> multiGet(List<byte[]> keys) {
            List<byte[]> all = new ArrayList<>(Objects.requireNonNull(keys, "keys"));
            all.forEach(key -> Objects.requireNonNull(key, "key"));
            return access(() -> lookUpAll(all));
        }

        private List<byte @Nullable []> lookUpAll(List<byte[]> keys) throws RocksDBException {
            List<byte @Nullable []> values = new ArrayList<>(keys.size());
            for (int start = 0; start < keys.size(); start += MAX_MULTI_GET_KEYS) {
                checkInterrupt();
                List<byte[]> chunk = keys.subList(start, Math.min(start + MAX_MULTI_GET_KEYS, keys.size()));
                List<byte[]> stored = database.multiGet(handle(family), readOptions(), chunk);
                for (int i = 0; i < chunk.size(); i++) {
                    // RocksDB's multi-get returns null for a key that it cannot read, so a get must confirm each null.
                    boolean isFinal = stored.get(i) != null && unwritten(family, chunk.get(i)) == null;
                    if (isFinal) {
                        values.add(stored.get(i));
                    } else {
                        values.add(lookUp(chunk.get(i)));
                    }
                }
            }
            return values;
        }

        @Override
        public Stream<Map.Entry<byte[], byte[]>> scan(byte @Nullable [] from, byte @Nullable [] to) {
            return stream(KeyRange.copyOf(from, to), /* isAscending= */ true);
        }

        @Override
        public Stream<Map.Entry<byte[], byte[]>> scanDescending(byte @Nullable [] from, byte @Nullable [] to) {
            return stream(KeyRange.copyOf(from, to), /* isAscending= */ false);
        }

        private Stream<Map.Entry<byte[], byte[]>> stream(KeyRange range, boolean isAscending) {
            Scan scan = access(() -> {
                Version version = beginScan();
                return new Scan(version, cursor(family, version, range, isAscending));
            });
            return StreamSupport.stream(scan, false).onClose(scan::end);
        }

        @Override
        public RocksReader family(String name) {
            return new Reader(database.families.declared(name));
        }
    }

    /** The source of a stream. */
    private final class Scan extends Spliterators.AbstractSpliterator<Map.Entry<byte[], byte[]>> {
        private final Version version;
        private final Cursor cursor;
        private boolean hasEnded;

        Scan(Version version, Cursor cursor) {
            super(Long.MAX_VALUE, ORDERED | NONNULL);
            this.version = version;
            this.cursor = cursor;
        }

        @Override
        public boolean tryAdvance(Consumer<? super Map.Entry<byte[], byte[]>> action) {
            Optional<Map.Entry<byte[], byte[]>> entry = access(this::next);
            if (entry.isEmpty()) {
                end();
                return false;
            }
            action.accept(entry.get());
            return true;
        }

        private Optional<Map.Entry<byte[], byte[]>> next() throws RocksDBException {
            if (hasEnded) {
                return Optional.empty();
            }
            checkInterrupt();
            cursors.closeIfFlushed(database.flushes());
            cursors.use(cursor);
            return Optional.ofNullable(cursor.next());
        }

        /** Never splits, because a parallel stream would copy ever larger parts of the range to the heap. */
        @Override
        public @Nullable Spliterator<Map.Entry<byte[], byte[]>> trySplit() {
            return null;
        }

        void end() {
            synchronized (Scope.this) {
                if (!hasEnded && !isClosed) {
                    hasEnded = true;
                    cursors.close(cursor);
                    endScan(version);
                }
            }
        }
    }
}
