package dev.pando.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The column families of an open database, by number. The <i>declared</i> families, which the state machine named in
 * its constructor, come first. Then come those that only exist in the files.
 *
 * <p>A command may drop a family while a query still reads it. Each drop therefore starts a new generation of {@link
 * Handles}. A query acquires the current generation, and releases it when it ends. The dropped family's handle is
 * destroyed once no generation that contains it is in use. Thread-safe.
 */
final class Families {
    static final int DEFAULT = 0;

    private final RocksDB db;
    private final List<String> declared;
    private final List<ColumnFamilyDescriptor> descriptors;

    /** The dropped families whose handles are not destroyed yet, oldest first. */
    private final Deque<Dropped> dropped = new ArrayDeque<>();

    private volatile Handles current;

    /** One generation: the handles of all families that exist between two drops. */
    static final class Handles {
        private final Map<Integer, ColumnFamilyHandle> byNumber = new TreeMap<>();
        private int users;

        ColumnFamilyHandle get(int family) {
            return Objects.requireNonNull(byNumber.get(family));
        }

        List<ColumnFamilyHandle> all() {
            return List.copyOf(byNumber.values());
        }
    }

    /** A dropped family, and the last generation that contains its handle. */
    private record Dropped(Handles handles, int family) {}

    Families(
            RocksDB db,
            List<String> declared,
            List<ColumnFamilyDescriptor> descriptors,
            List<ColumnFamilyHandle> handles) {
        this.db = db;
        this.declared = declared;
        this.descriptors = descriptors;
        this.current = new Handles();
        for (int family = 0; family < handles.size(); family++) {
            current.byNumber.put(family, handles.get(family));
        }
    }

    /** Returns the number of a declared family, and throws for any other name. */
    int declared(String name) {
        int family = declared.indexOf(Objects.requireNonNull(name, "name"));
        if (family < 0) {
            throw new IllegalArgumentException("The column family '" + name + "' is not one of " + declared
                    + ". Pass its name to the constructor of RocksStateMachine.");
        }
        return family;
    }

    /** Returns the number of a family if it exists, whether or not it is declared. */
    Optional<Integer> droppable(String name) {
        if (name.equals(name(DEFAULT))) {
            throw new IllegalArgumentException(
                    "The column family 'default' cannot be dropped. Use deleteRange(null, null) to empty it.");
        }
        return existing().stream().filter(family -> name(family).equals(name)).findFirst();
    }

    String name(int family) {
        return new String(descriptors.get(family).getName(), UTF_8);
    }

    Set<Integer> existing() {
        return current.byNumber.keySet();
    }

    /** The handle is valid until the next drop. */
    ColumnFamilyHandle handle(int family) {
        return current.get(family);
    }

    /** The handles are valid until the next drop. */
    List<ColumnFamilyHandle> handles() {
        return current.all();
    }

    /** The handles are valid until they are released. */
    synchronized Handles acquire() {
        Handles handles = current;
        handles.users++;
        return handles;
    }

    synchronized void release(Handles handles) {
        handles.users--;
        destroyUnused();
    }

    /** Drops a family, and creates it again if it is declared. Called by a transaction. */
    void drop(int family) throws RocksDBException {
        Handles next = new Handles();
        next.byNumber.putAll(current.byNumber);
        next.byNumber.remove(family);
        db.dropColumnFamily(handle(family));
        boolean isDeclared = family < declared.size();
        if (isDeclared) {
            synchronized (this) { // RocksDB's list of handles is not thread-safe
                ColumnFamilyHandle recreated = db.createColumnFamily(descriptors.get(family));
                next.byNumber.put(family, recreated);
            }
        }
        synchronized (this) {
            dropped.add(new Dropped(current, family));
            current = next;
            destroyUnused();
        }
    }

    /**
     * Stops at the first generation in use, because it may also contain the handles of families that were dropped
     * later.
     */
    private void destroyUnused() {
        while (!dropped.isEmpty() && dropped.element().handles.users == 0) {
            Dropped oldest = dropped.remove();
            db.destroyColumnFamilyHandle(oldest.handles.get(oldest.family));
        }
    }
}
