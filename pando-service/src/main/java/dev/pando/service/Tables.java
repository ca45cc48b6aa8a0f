package dev.pando.service;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.MachineContext;
import dev.pando.QuotaExceededException;
import dev.pando.service.indexes.AppliedIndexes;
import dev.pando.service.indexes.IndexDefinition;
import dev.pando.service.rocks.RocksRows;
import dev.pando.service.rows.HeapBudget;
import dev.pando.service.rows.HeapRows;
import dev.pando.service.rows.RowStore;
import dev.pando.service.rows.TableCodec;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.StoreProvider;
import dev.pando.service.tables.TableShapes;
import dev.pando.service.tables.TableStore;
import dev.pando.service.values.JsonType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Keeps the state of a {@linkplain Service#transactional transactional} service in {@link Table}s, on the heap or in
 * RocksDB. The handlers are the same for both. Immutable.
 *
 * <pre>{@code
 * Handlers<Transaction, ReadTransaction> handlers = service.transactional(Tables.onHeap(CARDS, RECEIPTS));
 * }</pre>
 *
 * <p>A release may add tables. The rows of a table that a release does not declare are kept. During a rollout, a result
 * from the old release lacks the new fields, even if the row has them.
 *
 * @apiNote Application API.
 */
public final class Tables implements TransactionalStore<Transaction, ReadTransaction> {
    private final List<Table<?, ?>> tables;
    private final List<Index<?, ?>> indexes;
    private final boolean isOnHeap;
    private final OptionalLong maxBytes;

    private Tables(List<Table<?, ?>> tables, List<Index<?, ?>> indexes, boolean isOnHeap, OptionalLong maxBytes) {
        this.indexes = indexes;
        this.tables = tables;
        this.isOnHeap = isOnHeap;
        this.maxBytes = maxBytes;
    }

    /**
     * Keeps tables on the heap, within a {@linkplain #maxBytes budget}. The log and its snapshots make them durable.
     *
     * @throws IllegalArgumentException if two tables have the same name
     */
    public static Tables onHeap(Table<?, ?>... tables) {
        return new Tables(checked(tables), List.of(), /* isOnHeap= */ true, OptionalLong.empty());
    }

    /**
     * Keeps tables on disk, which needs the dependency {@code dev.pando:pando-rocksdb}. A member that had these tables
     * {@linkplain #onHeap on the heap} converts them when it starts. It cannot convert them back.
     *
     * @throws IllegalArgumentException if two tables have the same name
     * @throws IllegalStateException if the dependency is missing
     */
    public static Tables inRocksDb(Table<?, ?>... tables) {
        try {
            Class.forName("dev.pando.rocksdb.RocksReader", false, Tables.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("Tables.inRocksDb() needs the dependency dev.pando:pando-rocksdb.", e);
        }
        return new Tables(checked(tables), List.of(), /* isOnHeap= */ false, OptionalLong.empty());
    }

    private static List<Table<?, ?>> checked(Table<?, ?>... tables) {
        Set<String> names = new HashSet<>();
        for (Table<?, ?> table : tables) {
            Objects.requireNonNull(table, "A table is null. Define its constant above the handlers that use it.");
            boolean isNew = names.add(table.name());
            if (!isNew) {
                throw new IllegalArgumentException(
                        "Two tables have the name '" + table.name() + "'. Give each its own name, and list it once.");
            }
        }
        return List.of(tables);
    }

    /**
     * Adds indexes of these tables. A release may add, change or remove an index, and can use it as soon as its member
     * is ready.
     *
     * @throws IllegalArgumentException if an index's table is not among these, or has two indexes of one name
     */
    public Tables indexes(Index<?, ?>... added) {
        List<Index<?, ?>> all = new ArrayList<>(indexes);
        for (Index<?, ?> index : added) {
            Objects.requireNonNull(index, "An index is null. Define its constant above the handlers that use it.");
            if (!tables.contains(index.table)) {
                throw TableCodec.notDeclared(index.table);
            }
            if (all.stream().anyMatch(other -> other.storedName.equals(index.storedName))) {
                throw new IllegalArgumentException(
                        "The " + index + " is declared twice. Give each index its own name.");
            }
            all.add(index);
        }
        return new Tables(tables, List.copyOf(all), isOnHeap, maxBytes);
    }

    /**
     * Sets the budget of tables on the heap, as the size of their encoded keys and values. Beyond it, a command that
     * makes the tables larger fails with {@link QuotaExceededException}, and other commands still work. By default, all
     * services of a process share a quarter of its heap.
     *
     * @throws IllegalStateException if the tables are in RocksDB
     */
    public Tables maxBytes(long bytes) {
        if (bytes <= 0) {
            throw new IllegalArgumentException("The budget must be positive, but was " + bytes + ".");
        }
        if (!isOnHeap) {
            throw new IllegalStateException("Only tables on the heap have a budget. Remove the call of maxBytes().");
        }
        return new Tables(tables, indexes, isOnHeap, OptionalLong.of(bytes));
    }

    @Override
    public Object provider() {
        return new Provider(Map.of(), JsonType.newMapper());
    }

    private RowStore openRows(MachineContext context) {
        if (!isOnHeap) {
            return RocksRows.open(context);
        }
        HeapBudget budget = maxBytes.isPresent() ? HeapBudget.of(maxBytes.getAsLong()) : HeapBudget.DEFAULT_ROWS;
        return HeapRows.open(context.directory(), budget, HeapBudget.REQUEST_KEYS);
    }

    /** @throws IllegalArgumentException if the mapper cannot write or read the values of a table */
    static Map<String, TableCodec<?, ?>> codecsOf(List<Table<?, ?>> tables, ObjectMapper mapper) {
        Map<String, TableCodec<?, ?>> codecs = new HashMap<>();
        tables.forEach(table -> codecs.put(table.name(), codecOf(table, mapper)));
        return codecs;
    }

    private static <K, V> TableCodec<K, V> codecOf(Table<K, V> table, ObjectMapper mapper) {
        return TableCodec.of(table, table.keys(), table.valueType(), mapper);
    }

    final class Provider implements StoreProvider<Transaction, ReadTransaction> {
        /** Empty until {@link #withMapper}. */
        private final Map<String, TableCodec<?, ?>> codecs;

        private final ObjectMapper mapper;

        Provider(Map<String, TableCodec<?, ?>> codecs, ObjectMapper mapper) {
            this.mapper = mapper;
            this.codecs = codecs;
        }

        boolean has(Table<?, ?> table) {
            return tables.contains(table);
        }

        @Override
        public StoreProvider<Transaction, ReadTransaction> withMapper(ObjectMapper chosen) {
            return new Provider(codecsOf(tables, chosen), chosen);
        }

        @Override
        public int lastMigration() {
            return 0;
        }

        @Override
        public EffectStore<Transaction, ReadTransaction> open(MachineContext context) {
            return open(context, HeapBudget.INDEX_FINDINGS);
        }

        TableStore open(MachineContext context, HeapBudget findingsBudget) {
            RowStore rows = openRows(context);
            context.closeIfFactoryFails(rows);
            List<IndexDefinition<?, ?>> definitions = indexes.stream()
                    .<IndexDefinition<?, ?>>map(Index::definition)
                    .toList();
            AppliedIndexes checked = new AppliedIndexes(definitions, mapper, findingsBudget);
            context.closeIfFactoryFails(checked::close);
            return new TableStore(new TableShapes(codecs.values(), mapper), checked, rows);
        }
    }
}
