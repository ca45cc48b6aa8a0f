package dev.pando.service.indexes;

import dev.pando.service.Index;
import dev.pando.service.Table;
import dev.pando.service.rows.Changes;
import dev.pando.service.rows.Overlay;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A snapshot of a store's indexes: those that this release declares, and others that are stored. Thread-safe. */
public final class Indexes {
    public static final Indexes NONE = new Indexes(List.of(), Map.of());

    private final List<OpenIndex<?, ?>> open;

    /** By the stored names, including those of other releases. */
    private final Map<String, IndexState> stored;

    /** The stored names of the indexes that this release lacks. */
    private final List<String> undeclared;

    /** The states that differ from the stored ones once this release leads, by the stored names. */
    private final Map<String, IndexState> unrecorded = new TreeMap<>();

    private final boolean hasWork;

    Indexes(List<OpenIndex<?, ?>> open, Map<String, IndexState> stored) {
        this.open = open;
        this.stored = stored;
        List<String> declared =
                open.stream().map(index -> index.index().storedName()).toList();
        this.undeclared = stored.keySet().stream()
                .filter(name -> !declared.contains(name))
                .toList();
        this.hasWork = !undeclared.isEmpty() || open.stream().anyMatch(OpenIndex::hasWork);
        undeclared.forEach(name -> unrecorded.put(name, IndexState.OUTDATED));
        open.forEach(index -> unrecorded.put(index.index().storedName(), index.state()));
        unrecorded.entrySet().removeIf(own -> own.getValue().equals(stored.get(own.getKey())));
    }

    /** Returns the same indexes with the states that a batch has written to some rows. */
    public Indexes in(Rows rows) {
        Map<String, IndexState> states = IndexState.allIn(rows);
        return new Indexes(
                open.stream()
                        .<OpenIndex<?, ?>>map(
                                index -> index.in(states.get(index.index().storedName())))
                        .toList(),
                states);
    }

    /** Returns the applied rows with the entries that this release's functions give them. */
    public Rows corrected(Rows applied) {
        Rows rows = applied;
        for (OpenIndex<?, ?> index : open) {
            if (index.hasCorrections()) {
                rows = new Overlay(rows, index.findings().corrections());
            }
        }
        return rows;
    }

    /** Returns whether an index must be built or removed. */
    public boolean hasWork() {
        return hasWork;
    }

    public List<OpenIndex<?, ?>> all() {
        return open;
    }

    @SuppressWarnings("unchecked") // the indexes of a table have its type arguments
    public <K, V> List<OpenIndex<K, V>> of(Table<K, V> table) {
        List<OpenIndex<K, V>> found = List.of();
        for (OpenIndex<?, ?> index : open) {
            if (index.index().table().equals(table)) {
                found = found.isEmpty() ? new ArrayList<>() : found;
                found.add((OpenIndex<K, V>) index);
            }
        }
        return found;
    }

    @SuppressWarnings("unchecked") // the open index is that of the same declaration
    public <K, V> OpenIndex<K, V> find(Index<K, V> index) {
        return (OpenIndex<K, V>) open.stream()
                .filter(known -> known.index().declared().equals(index))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("The service does not have this " + index
                        + ". Keep the Index in one constant, and pass it to Tables.indexes()."));
    }

    /** Returns the stored name of an index whose entries must be removed; empty if there is none. */
    public Optional<String> toClear() {
        return undeclared.stream().findFirst();
    }

    /**
     * Returns what a leader must record before it writes, each row within a size. It marks each index that it lacks as
     * outdated, and records its own constants in the others.
     */
    public List<Row> upkeep(int maxChangeBytes) {
        List<Row> rows = new ArrayList<>();
        unrecorded.forEach((name, state) -> {
            Row row = new Row(IndexState.TABLE.encode(name), state.encode());
            if (Changes.encode(List.of(row)).length <= maxChangeBytes) {
                rows.add(row);
            } else if (!IndexState.OUTDATED.equals(stored.get(name))) {
                rows.add(new Row(row.key(), IndexState.OUTDATED.encode()));
            }
        });
        return rows;
    }
}
