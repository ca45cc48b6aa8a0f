package dev.pando.service.indexes;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.Table;
import dev.pando.service.rows.HeapBudget;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.RowStore;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.TableCodec;
import dev.pando.service.support.Unchecked;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps the {@link Indexes} of a store's applied rows up to date, with an {@link IndexChecker} for each table that has
 * any. Used on the state machine thread.
 */
public final class AppliedIndexes {
    private final List<IndexDefinition<?, ?>> declared;
    private final ObjectMapper mapper;
    private final HeapBudget budget;

    /** By the names of their tables. */
    private final Map<String, IndexChecker<?, ?>> checkers = new LinkedHashMap<>();

    private Indexes current = Indexes.NONE;

    /** The codecs on which {@link #current} rests. */
    private Map<String, TableCodec<?, ?>> codecs = Map.of();

    private boolean hasStateChanged = true;

    /** @param budget limits the memory of the findings */
    public AppliedIndexes(List<IndexDefinition<?, ?>> declared, ObjectMapper mapper, HeapBudget budget) {
        this.declared = declared;
        this.mapper = mapper;
        this.budget = budget;
    }

    /**
     * Checks changes that the store is about to write.
     *
     * @param isOwn whether this member has evaluated them on the same rows, so that they add no difference
     */
    public void beforeWrite(RowStore store, List<Row> changes, boolean isOwn) {
        for (Row change : changes) {
            hasStateChanged |= IndexState.TABLE.includes(change.key());
        }
        for (IndexChecker<?, ?> checker : checkers.values()) {
            boolean staysRight = isOwn && checker.hasNoDifference();
            if (!staysRight && checker.isAffectedBy(changes)) {
                Unchecked.call(() -> store.inspect(rows -> {
                    checker.follow(rows, changes);
                    return true;
                }));
            }
        }
    }

    /** Returns the indexes of the rows that the store has now. The first call reads all indexed tables. */
    public Indexes update(RowStore store, Map<String, TableCodec<?, ?>> latestCodecs) {
        boolean hasChanged = hasStateChanged
                || !codecs.equals(latestCodecs)
                || checkers.values().stream().anyMatch(IndexChecker::hasNews);
        if (hasChanged) {
            codecs = latestCodecs;
            current = Unchecked.call(() -> store.inspect(this::load));
            hasStateChanged = false;
        }
        return current;
    }

    private Indexes load(Rows rows) {
        Map<String, IndexState> states = IndexState.allIn(rows);
        List<OpenIndex<?, ?>> open = new ArrayList<>();
        for (String table :
                declared.stream().map(index -> index.table().name()).distinct().toList()) {
            open.addAll(load(Objects.requireNonNull(codecs.get(table)), states, rows));
        }
        return new Indexes(open, states);
    }

    private <K, V> List<OpenIndex<K, V>> load(TableCodec<K, V> codec, Map<String, IndexState> states, Rows rows) {
        List<IndexEntries<K, V>> indexes = indexesOf(codec.table()).stream()
                .map(index -> IndexEntries.of(index, states.get(index.storedName()), mapper))
                .toList();
        List<IndexFindings> findings = findingsOf(codec, indexes, rows);
        List<OpenIndex<K, V>> open = new ArrayList<>();
        for (int i = 0; i < indexes.size(); i++) {
            IndexEntries<K, V> entries = indexes.get(i);
            open.add(OpenIndex.of(entries, states.get(entries.index().storedName()), findings.get(i)));
        }
        return open;
    }

    @SuppressWarnings("unchecked") // the indexes of a table have its type arguments
    private <K, V> List<IndexDefinition<K, V>> indexesOf(Table<K, V> table) {
        return declared.stream()
                .filter(index -> index.table().equals(table))
                .map(index -> (IndexDefinition<K, V>) index)
                .toList();
    }

    private <K, V> List<IndexFindings> findingsOf(TableCodec<K, V> codec, List<IndexEntries<K, V>> indexes, Rows rows) {
        String table = codec.table().name();
        IndexChecker<?, ?> earlier = checkers.get(table);
        if (earlier != null && earlier.holdsFor(codec, indexes)) {
            return earlier.settle(rows);
        }
        if (earlier != null) {
            checkers.remove(table);
            earlier.close();
        }
        if (codec.objection() != null) {
            return indexes.stream().map(index -> IndexFindings.UNCHECKED).toList();
        }
        IndexChecker<K, V> checker = new IndexChecker<>(codec, indexes, budget);
        checkers.put(table, checker);
        checker.checkAll(rows);
        return checker.settle(rows);
    }

    /** Releases the memory of the findings. */
    public void close() {
        checkers.values().forEach(IndexChecker::close);
    }
}
