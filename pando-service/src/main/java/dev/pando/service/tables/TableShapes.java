package dev.pando.service.tables;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.KeyShape;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.TableCodec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link TableFit} for each table of one store up to date. Used on the state machine thread. */
public final class TableShapes {
    private final List<TableFit<?, ?>> fits;

    /** The rows that the running batch has written. Collected only while {@link #unsettled} has a table. */
    private final List<Row> written = new ArrayList<>();

    private List<TableFit<?, ?>> unsettled = List.of();

    /** The names of the tables that have a recorded shape, but that this release does not declare. */
    private List<String> undeclared = List.of();

    private boolean hasNewShape = true;
    private Map<String, TableCodec<?, ?>> codecs = Map.of();

    /** Any thread may read it. */
    private volatile @Nullable String objection;

    public TableShapes(Collection<TableCodec<?, ?>> declared, ObjectMapper mapper) {
        fits = declared.stream()
                .sorted(Comparator.comparing(codec -> codec.table().name()))
                .<TableFit<?, ?>>map(codec -> new TableFit<>(codec, mapper))
                .toList();
    }

    /** Returns the codecs for the applied rows, by the names of their tables. The result never changes. */
    Map<String, TableCodec<?, ?>> codecs() {
        return codecs;
    }

    @Nullable String objection() {
        return objection;
    }

    void onApplied(List<Row> changes) {
        for (Row change : changes) {
            hasNewShape |= KeyShape.TABLE.includes(change.key());
        }
        if (!unsettled.isEmpty()) {
            written.addAll(changes);
        }
    }

    boolean needsUpdate() {
        return hasNewShape || !written.isEmpty();
    }

    void update(Rows rows) {
        if (hasNewShape) {
            fits.forEach(fit -> fit.load(rows));
            unsettled = fits.stream().filter(fit -> !fit.isSettled()).toList();
            undeclared = findUndeclared(rows);
        }
        boolean addsTable = unsettled.stream().anyMatch(fit -> !fit.isRecorded());
        String dropped = addsTable ? firstUndeclaredWithRows(rows) : null;
        unsettled.forEach(fit -> fit.check(rows, written, dropped));
        written.clear();
        hasNewShape = false;
        codecs = fits.stream()
                .map(TableFit::codec)
                .collect(Collectors.toMap(codec -> codec.table().name(), codec -> codec));
        objection = unsettled.stream()
                .map(TableFit::objection)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private List<String> findUndeclared(Rows rows) {
        List<String> names = new ArrayList<>();
        scan(rows, KeyShape.TABLE.start()).forEachRemaining(shape -> names.add(KeyShape.TABLE.decode(shape.key())));
        names.removeAll(fits.stream().map(TableFit::name).toList());
        return names;
    }

    private @Nullable String firstUndeclaredWithRows(Rows rows) {
        return undeclared.stream()
                .filter(name -> scan(rows, KeyCodec.startOf(name)).hasNext())
                .findFirst()
                .orElse(null);
    }

    private static Iterator<Row> scan(Rows rows, byte[] prefix) {
        return rows.scan(prefix, KeyCodec.endOf(prefix), /* isDescending= */ false);
    }

    /** Returns the rows that a leader has yet to record. */
    List<Row> toRecord() {
        return unsettled.stream()
                .map(TableFit::toRecord)
                .filter(Objects::nonNull)
                .toList();
    }
}
