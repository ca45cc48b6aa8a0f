package dev.pando.service.tables;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.KeyShape;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.StoredKey;
import dev.pando.service.rows.TableCodec;
import dev.pando.service.tools.ExactJson;
import dev.pando.service.values.FieldHistory;
import dev.pando.service.values.LostParts;
import dev.pando.service.values.RowJson;
import dev.pando.service.values.RowLayout;
import dev.pando.service.values.RowShape;
import dev.pando.service.values.ShapeChanges;
import dev.pando.service.values.UndecodableException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this release of the application can use one table's rows, which another release may have written. It
 * compares the declared <i>shape</i>, the form of keys and values, with the {@link RecordedShape}. If a change is
 * ambiguous, or a stored row proves it wrong, an <i>objection</i> says why. Used on the state machine thread.
 */
final class TableFit<K, V> {
    /** Bounds the search for a row that fails to decode. Any later one still fails the calls that read it. */
    private static final int MAX_SEARCHED_ROWS = 200_000;

    private final TableCodec<K, V> declared;
    private final ObjectMapper mapper;
    private final RowLayout layout;
    private final RowShape valueShape;
    private final byte[] shapeKey;

    /** Null if the table has no recorded shape. */
    private @Nullable RecordedShape recorded;

    private KeyShape.Bound<K> keys;

    // These follow from the recorded history and this release. They protect each read, whatever a search has found.
    private FieldHistory history = FieldHistory.NONE;
    private RowJson<V> values;
    private Map<RowJson.Field, String> renamed = Map.of();

    /** Null unless this release is new to a table with a recorded shape. */
    private @Nullable ShapeChanges changes;

    /** Whether the rows that exist have been searched since the recorded shape has changed. */
    private boolean isSearched;

    /** The row that proves the objection; null if there is none, or if it needs no proof. */
    private byte @Nullable [] witness;

    private @Nullable String objection;
    private boolean isEmpty = true;

    TableFit(TableCodec<K, V> declared, ObjectMapper mapper) {
        this.declared = declared;
        this.mapper = mapper;
        this.values = declared.values();
        this.layout = values.layout();
        this.valueShape = layout.shape();
        this.shapeKey = KeyShape.TABLE.encode(declared.table().name());
        this.keys = KeyShape.bind(declared.keys(), mapper, null);
    }

    /** Returns the codec for the handlers, which fails their calls if there is an objection. */
    TableCodec<K, V> codec() {
        return new TableCodec<>(declared.table(), keys.codec(), declared.valueType(), values, renamed, objection);
    }

    String name() {
        return declared.table().name();
    }

    @Nullable String objection() {
        return objection;
    }

    boolean isRecorded() {
        return recorded != null;
    }

    /** Returns whether the recorded shape is this release's, so that no row can raise an objection. */
    boolean isSettled() {
        return recorded != null
                && recorded.key().equals(keys.shape())
                && recorded.value().equals(valueShape)
                && history.equals(recorded.history());
    }

    /** Reads the recorded shape. {@link #check} must follow. */
    void load(Rows rows) {
        byte[] stored = rows.get(shapeKey);
        RecordedShape latest = stored == null ? null : RecordedShape.decode(stored);
        if (latest == null || latest.equals(recorded)) {
            return;
        }
        recorded = latest;
        keys = KeyShape.bind(declared.keys(), mapper, latest.key());
        history = latest.historyWith(layout);
        values = values.requiring(layout.nullablePrimitivesIn(history));
        renamed = layout.renamedIn(history);
        changes = changesSince(latest);
        isSearched = false;
        witness = null;
        objection = null;
    }

    private @Nullable ShapeChanges changesSince(RecordedShape latest) {
        Set<String> newPrimitives = latest.history() == null ? Set.of() : layout.newPrimitivesAfter(latest.history());
        if (!latest.hasHad(keys.shape(), valueShape)) {
            return new ShapeChanges(latest.value(), valueShape, newPrimitives);
        }
        return newPrimitives.isEmpty() ? null : new ShapeChanges(valueShape, valueShape, newPrimitives);
    }

    /**
     * @param written the rows that were written since the last call, of any table
     * @param dropped a table with rows that this release does not declare; null if there is none
     */
    void check(Rows rows, List<Row> written, @Nullable String dropped) {
        Iterator<Row> stored = scan(rows);
        Row first = stored.hasNext() ? stored.next() : null;
        isEmpty = first == null;
        if (dropped != null && isEmpty && !isRecorded()) {
            objection = unclearRenameOf(dropped);
            return;
        }
        String reason = first == null ? null : findConflict(first);
        if (first != null && reason == null) {
            reason = search(
                    rows,
                    written.stream()
                            .filter(row -> !row.isDeletion() && keys.codec().includes(row.key()))
                            .toList());
        }
        objection = reason == null ? null : "This release cannot use the rows of " + declared.table() + ". " + reason;
    }

    private String unclearRenameOf(String dropped) {
        return "This release drops table '" + dropped + "', which has rows, and adds " + declared.table()
                + ". If that is a rename, keep the name '" + dropped
                + "' in Table.of(). Otherwise keep declaring table '"
                + dropped + "' until its rows are removed.";
    }

    private Iterator<Row> scan(Rows rows) {
        byte[] start = declared.keys().start();
        return range(rows, start, KeyCodec.endOf(start))
                .limit(MAX_SEARCHED_ROWS)
                .iterator();
    }

    /** Scans from the {@link #witness} and wraps around, because a rewrite in key order has fixed the earlier rows. */
    private Iterator<Row> scanAll(Rows rows) {
        byte[] start = declared.keys().start();
        byte[] middle = witness == null ? start : witness;
        return Stream.concat(range(rows, middle, KeyCodec.endOf(start)), range(rows, start, middle))
                .iterator();
    }

    private static Stream<Row> range(Rows rows, byte[] lowest, byte[] end) {
        Iterable<Row> all = () -> rows.scan(lowest, end, /* isDescending= */ false);
        return StreamSupport.stream(all.spliterator(), false);
    }

    /** Finds a change that would give any row another meaning. */
    private @Nullable String findConflict(Row first) {
        String ofKeys = recorded == null ? null : keys.shape().conflictWith(recorded.key());
        if (ofKeys != null) {
            return ofKeys + " Restore the key, or declare a table with a new name and copy the rows to it.";
        }
        try {
            declared.keys().checkParts(first.key());
        } catch (IllegalStateException e) {
            return e.getMessage();
        }
        return changes == null || changes.unclearRenames().isEmpty()
                ? null
                : changes.unclearRenames().get(0);
    }

    private @Nullable String search(Rows rows, List<Row> written) {
        if (recorded == null) {
            findTextsOfOldRows(rows, written);
            return null;
        }
        if (changes == null || !hasSuspects(changes, recorded)) {
            return null;
        }
        byte[] value = witness == null ? null : rows.get(witness);
        String known = witness == null || value == null ? null : misfitOf(new Row(witness, value), changes);
        if (known != null) {
            return known;
        }
        Iterator<Row> candidates = candidates(rows, written, changes);
        isSearched = true;
        witness = null;
        while (candidates.hasNext()) {
            Row row = candidates.next();
            String misfit = misfitOf(row, changes);
            if (misfit != null) {
                witness = row.key();
                return misfit;
            }
        }
        return null;
    }

    private Iterator<Row> candidates(Rows rows, List<Row> written, ShapeChanges found) {
        if (isSearched && witness == null) {
            // A written row may have been replaced later in its batch.
            return written.stream()
                    .filter(row -> Arrays.equals(rows.get(row.key()), row.value()))
                    .iterator();
        }
        return found.mayLoseData() ? scanAll(rows) : scan(rows);
    }

    private boolean hasSuspects(ShapeChanges found, RecordedShape old) {
        return !found.suspectPaths().isEmpty()
                || !found.droppedAliases().isEmpty()
                || keys.shape().isNarrowerThan(old.key());
    }

    private void findTextsOfOldRows(Rows rows, List<Row> written) {
        boolean hasNews =
                !isSearched || written.stream().anyMatch(row -> !keys.codec().decodes(row.key()));
        if (hasNews && KeyShape.hasRenamedConstants(declared.keys(), mapper)) {
            keys = KeyShape.bind(declared.keys(), mapper, KeyShape.ofRows(declared.keys(), mapper, scan(rows)));
        }
        isSearched = true;
    }

    /** Returns why a row does not fit; null if it fits, or if this release's changes are not the cause. */
    private @Nullable String misfitOf(Row row, ShapeChanges found) {
        String subject = "The row " + StoredKey.decode(row.key()).value();
        if (keys.shape().isNarrowerThan(Objects.requireNonNull(recorded).key())
                && !keys.codec().decodes(row.key())) {
            return subject + " has a key that it cannot decode. Give a renamed constant its old name in @JsonProperty,"
                    + " or first remove such rows with the previous release.";
        }
        try {
            RowJson.Decoded<V> decoded = values.decode(row.value());
            String lost = lostPartOf(row, decoded.value(), found);
            if (lost != null) {
                return subject + " would lose data in "
                        + declared.valueType().getSimpleName() + lost
                        + ". Restore that field's type, or add a field with a new name.";
            }
            return decoded.unknownFields().stream()
                    .map(RowJson.Field::name)
                    .filter(found.droppedAliases()::contains)
                    .findFirst()
                    .map(name -> subject + " still has the field " + name
                            + ". Keep that name in @JsonAlias until all rows are rewritten.")
                    .orElse(null);
        } catch (UndecodableException e) {
            boolean isNew = found.suspectPaths().stream()
                    .anyMatch(path -> e.path().endsWith(path) || (e.isMissing() && path.endsWith(e.path())));
            if (isNew && e.isMissing()) {
                return subject + " does not fit. " + e.getMessage();
            }
            return isNew
                    ? subject + " does not fit. " + e.getMessage()
                            + " Give a renamed constant or case its old name in @JsonProperty or @JsonTypeName."
                    : null;
        }
    }

    private @Nullable String lostPartOf(Row row, V value, ShapeChanges found) {
        if (found.retypedPaths().isEmpty()) {
            return null;
        }
        byte[] rewritten = values.encodeKnown(value);
        return new LostParts(found.retypedPaths()).find(ExactJson.parse(row.value()), ExactJson.parse(rewritten));
    }

    /** Returns the row with which a leader records this release's shape; null if there is nothing to record. */
    @Nullable Row toRecord() {
        if (isSettled() || objection != null) {
            return null;
        }
        // After a change that only an empty table allows, no earlier release can read the rows to come.
        boolean startsOver = recorded == null
                || (isEmpty
                        && (keys.shape().conflictWith(recorded.key()) != null
                                || !new ShapeChanges(recorded.value(), valueShape)
                                        .unclearRenames()
                                        .isEmpty()));
        RecordedShape next = startsOver
                ? RecordedShape.first(keys.shape(), layout)
                : Objects.requireNonNull(recorded)
                        .followedBy(keys.shape(), layout, changes == null ? Map.of() : changes.newNames());
        return new Row(shapeKey, next.encode());
    }
}
