package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.Link;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteUpdateListener;

/**
 * Collects which rows the running statement changes, also through triggers and cascades. Nothing here depends on the
 * order of the changes, because another version of SQLite may choose another plan. Runs on the state machine thread.
 */
public final class ChangedRows implements SQLiteUpdateListener {
    /** The most rows of one statement whose values a checksum covers. */
    static final int MAX_SAMPLE = 1_000;

    /** The shadow tables with a row for each row of their virtual table. The bytes in the others may differ. */
    private static final Set<String> CHECKED_SUFFIXES = Set.of("_CONTENT", "_ROWID");

    private final Link link;
    private final Map<String, Table> tables = new HashMap<>();

    /** The keys with the lowest hashes, which are a uniform sample. */
    private final NavigableMap<Long, Key> sample = new TreeMap<>();

    /** The highest hash that may still enter the sample. */
    private long maxHash;

    private long sumOfHashes;
    private long count;

    /** Whether the statement has changed more rows than the {@link #sample} holds. */
    private boolean isSampled;

    private boolean hasKeys;
    private boolean isListening;

    /** The id of the row that the statement has inserted last; null if it has inserted none that has an id. */
    private @Nullable Long lastInsertedRowId;

    /** The schema before the running statement; null while no statement is being tracked. */
    private @Nullable SchemaFacts schema;

    record Key(String table, List<@Nullable Object> values) {}

    /** What a statement has done to one table. */
    public static final class Table {
        public final String name;
        public final Set<SQLiteUpdateListener.Type> changes = EnumSet.noneOf(SQLiteUpdateListener.Type.class);

        /** The ids of the inserted and updated rows. */
        public final LongSummaryStatistics rowIds = new LongSummaryStatistics();

        private final boolean isChecked;
        private final long hash;

        private Table(String name, SchemaFacts schema) {
            String suffix = schema.hasVirtualTables() ? schema.shadowSuffixOf(name.toUpperCase(Locale.ROOT)) : null;
            this.name = name;
            this.isChecked = suffix == null ? !name.startsWith("sqlite_") : CHECKED_SUFFIXES.contains(suffix);
            this.hash = Hashes.add(0, name);
        }
    }

    ChangedRows(Link link) {
        this.link = link;
    }

    /** Forgets the last statement, and tracks the next if wanted. Tracking makes a write several times slower. */
    void begin(SchemaFacts facts, boolean isWanted) {
        tables.clear();
        clearHashes();
        count = 0;
        hasKeys = false;
        lastInsertedRowId = null;
        schema = isWanted ? facts : null;
        if (isWanted && !isListening) {
            link.connection.addUpdateListener(this);
        } else if (!isWanted && isListening) {
            link.connection.removeUpdateListener(this);
        }
        isListening = isWanted;
    }

    private void clearHashes() {
        sample.clear();
        maxHash = Long.MAX_VALUE;
        sumOfHashes = 0;
        isSampled = false;
    }

    void end() {
        schema = null;
    }

    boolean isTracking() {
        return schema != null;
    }

    @Override
    public void onUpdate(SQLiteUpdateListener.Type change, String database, String name, long rowId) {
        if (schema == null) {
            return;
        }
        Table table = note(change, name, schema);
        if (change == SQLiteUpdateListener.Type.INSERT) {
            lastInsertedRowId = rowId;
        }
        if (change != SQLiteUpdateListener.Type.DELETE) {
            table.rowIds.accept(rowId);
        }
        if (table.isChecked && database.equals("main")) {
            addRowId(table, rowId);
        }
    }

    /** Like {@link #onUpdate}, for a table without row ids. */
    void onKey(SQLiteUpdateListener.Type change, String name, List<@Nullable Object> key) {
        Table table = note(change, name, Objects.requireNonNull(schema));
        hasKeys = true;
        long hash = table.hash;
        for (Object value : key) {
            hash = Hashes.add(hash, value);
        }
        sumOfHashes += hash;
        addToSample(hash, new Key(name, key));
    }

    /** Replaces what was collected by the rows of a new table, whose ids count from 1. */
    void replaceWith(String name, long rows, SchemaFacts facts) {
        clearHashes();
        Table table = new Table(name, facts);
        for (long rowId = 1; rowId <= rows; rowId++) {
            addRowId(table, rowId);
        }
    }

    private Table note(SQLiteUpdateListener.Type change, String name, SchemaFacts facts) {
        Table table = tables.get(name);
        if (table == null) {
            table = new Table(name, facts);
            tables.put(name, table);
        }
        table.changes.add(change);
        count++;
        return table;
    }

    private void addRowId(Table table, long rowId) {
        long hash = Hashes.addInteger(table.hash, rowId);
        sumOfHashes += hash;
        if (hash <= maxHash) {
            addToSample(hash, new Key(table.name, Collections.<@Nullable Object>singletonList(rowId)));
        }
    }

    private void addToSample(long hash, Key key) {
        if (hash > maxHash) {
            return;
        }
        sample.put(hash, key);
        if (sample.size() > MAX_SAMPLE) {
            sample.pollLastEntry();
            maxHash = sample.lastKey();
            isSampled = true;
        }
    }

    public Collection<Table> tables() {
        return tables.values();
    }

    /** Returns whether the statement has inserted a row that has a row id. */
    public boolean hasInsertedRowId() {
        return lastInsertedRowId != null;
    }

    public @Nullable Long lastInsertedRowIdOr(@Nullable Long earlier) {
        return lastInsertedRowId != null ? lastInsertedRowId : earlier;
    }

    /** Returns the number of reported changes. SQLite reports none for a {@code DELETE} that empties a table at once. */
    public long count() {
        return count;
    }

    NavigableMap<Long, Key> sample() {
        return sample;
    }

    boolean isSampled() {
        return isSampled;
    }

    /** Returns whether the statement has changed a table without row ids. */
    boolean hasKeys() {
        return hasKeys;
    }

    long sumOfHashes() {
        return sumOfHashes;
    }
}
