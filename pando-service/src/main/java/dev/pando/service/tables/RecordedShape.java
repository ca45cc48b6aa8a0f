package dev.pando.service.tables;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.pando.service.rows.KeyShape;
import dev.pando.service.rows.OwnRows;
import dev.pando.service.values.FieldHistory;
import dev.pando.service.values.Fingerprint;
import dev.pando.service.values.RowLayout;
import dev.pando.service.values.RowShape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a service has recorded about one table's rows. It is a row itself, of a table that no application can declare,
 * so that any release replicates it.
 *
 * @param key the form of the keys in the release that has led last
 * @param value the form of the values in that release
 * @param releases the checksums of that release's forms and of earlier ones, to which a rollback may return
 * @param newNames the earlier name of each field that a release has begun to write under a name that its predecessor
 *     could not read. Only release 0.7 depends on it
 * @param history null if release 0.7 has recorded the shape
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record RecordedShape(
        KeyShape key,
        RowShape value,
        List<Long> releases,
        SortedMap<String, String> newNames,
        @Nullable FieldHistory history) {
    private static final int MAX_RELEASES = 32;

    static RecordedShape first(KeyShape key, RowLayout layout) {
        RowShape value = layout.shape();
        return new RecordedShape(
                key, value, List.of(checksumOf(key, value)), new TreeMap<>(), FieldHistory.NONE.followedBy(layout));
    }

    /** Returns the history of the fields once a release with this layout has led. */
    FieldHistory historyWith(RowLayout layout) {
        FieldHistory past = history == null ? FieldHistory.of(value, newNames) : history;
        return past.followedBy(layout);
    }

    RecordedShape followedBy(KeyShape nextKey, RowLayout layout, Map<String, String> renamed) {
        RowShape nextValue = layout.shape();
        List<Long> all = new ArrayList<>(releases);
        Long checksum = checksumOf(nextKey, nextValue);
        all.remove(checksum);
        all.add(checksum);
        SortedMap<String, String> names = new TreeMap<>(newNames);
        names.putAll(renamed);
        return new RecordedShape(
                nextKey,
                nextValue,
                all.subList(Math.max(0, all.size() - MAX_RELEASES), all.size()),
                names,
                historyWith(layout));
    }

    boolean hasHad(KeyShape someKey, RowShape someValue) {
        return releases.contains(checksumOf(someKey, someValue));
    }

    /** Leaves out the texts of other releases' constants, which grow after a release has led. */
    private static long checksumOf(KeyShape key, RowShape value) {
        List<?> constants = key.parts().stream().map(KeyShape.Part::constants).toList();
        return Fingerprint.ofBytes(OwnRows.encode(List.of(key.toString(), constants, value)));
    }

    byte[] encode() {
        return OwnRows.encode(this);
    }

    static RecordedShape decode(byte[] encoded) {
        return OwnRows.decode(encoded, RecordedShape.class);
    }
}
