package dev.pando.service;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.tables.Row;
import dev.pando.service.tables.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The indexes of a store in one state. Thread-safe. */
final class Indexes {
    private final List<Index<?, ?>> declared;
    private final ObjectMapper mapper;

    /** By the stored names, including those of other releases. */
    private final Map<String, IndexState> stored;

    private final List<OpenIndex<?, ?>> open;
    private final boolean hasWork;

    /** For each declared index, see {@link OpenIndex#knownLarge}. It lasts until the index is complete. */
    private final Map<String, AtomicBoolean> knownLarge;

    Indexes(List<Index<?, ?>> declared, ObjectMapper mapper) {
        this(declared, mapper, Map.of(), new ConcurrentHashMap<>());
    }

    private Indexes(
            List<Index<?, ?>> declared,
            ObjectMapper mapper,
            Map<String, IndexState> stored,
            Map<String, AtomicBoolean> knownLarge) {
        this.knownLarge = knownLarge;
        this.declared = declared;
        this.mapper = mapper;
        this.stored = stored;
        this.open = declared.stream()
                .<OpenIndex<?, ?>>map(index -> OpenIndex.of(
                        index,
                        stored.get(index.storedName),
                        mapper,
                        knownLarge.computeIfAbsent(index.storedName, name -> new AtomicBoolean())))
                .toList();
        open.stream()
                .filter(OpenIndex::isComplete)
                .forEach(index -> index.knownLarge().set(false));
        this.hasWork = stored.size() > declared.size()
                || !open.stream().allMatch(OpenIndex::isComplete)
                || !upkeep().isEmpty();
    }

    /** Returns the same declarations in the state of some rows. */
    Indexes in(Rows rows) {
        return new Indexes(declared, mapper, IndexState.allIn(rows), knownLarge);
    }

    static boolean areChangedBy(List<Row> changes) {
        for (Row change : changes) {
            if (IndexState.TABLE.includes(change.key())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an index must be filled or cleared. */
    boolean hasWork() {
        return hasWork;
    }

    List<OpenIndex<?, ?>> all() {
        return open;
    }

    @SuppressWarnings("unchecked") // the indexes of a table have its type arguments
    <K, V> List<OpenIndex<K, V>> of(Table<K, V> table) {
        List<OpenIndex<K, V>> found = List.of();
        for (OpenIndex<?, ?> index : open) {
            if (index.index().table.equals(table)) {
                found = found.isEmpty() ? new ArrayList<>() : found;
                found.add((OpenIndex<K, V>) index);
            }
        }
        return found;
    }

    <K, V> OpenIndex<K, V> find(Index<K, V> index) {
        return of(index.table).stream()
                .filter(known -> known.index().equals(index))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("The service does not have this " + index
                        + ". Keep the Index in one constant, and pass it to Tables.indexes()."));
    }

    /** Returns the stored name of an index whose entries must be removed; empty if there is none. */
    Optional<String> toClear() {
        return stored.entrySet().stream()
                .filter(state -> state.getValue().phase() == IndexState.Phase.CLEARING)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * Returns what a leader must record before it writes. It marks each index that it would not maintain as outdated, and
     * records its own constants in the others.
     */
    List<Row> upkeep() {
        List<Row> rows = new ArrayList<>();
        stored.forEach((name, state) -> {
            IndexState own = open.stream()
                    .filter(index -> index.index().storedName.equals(name) && index.isMaintained())
                    .map(index -> index.in(state.phase(), state.filledThrough()))
                    .findAny()
                    .orElse(IndexState.OUTDATED);
            if (!own.equals(state)) {
                rows.add(new Row(IndexState.TABLE.encode(name), own.encode()));
            }
        });
        return rows;
    }
}
