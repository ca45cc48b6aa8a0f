package dev.pando.service;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pando.service.tables.KeyCodec;
import dev.pando.service.tables.KeyShape;
import dev.pando.service.tables.Rows;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How far an index is built. It is a row of a table that no application can declare. An index without that row has no
 * entries.
 *
 * @param filledThrough the last key of the table that a {@link Phase#FILLING} index has, in Base64; empty at first
 * @param key the form of the entries' index keys; null while {@link Phase#CLEARING}
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record IndexState(
        Phase phase,
        String filledThrough,
        @JsonProperty("unique") boolean isUnique,
        @Nullable KeyShape key) {
    /** By the stored name of the index. */
    static final KeyCodec<String> TABLE = new KeyCodec<>("@indexes", String.class);

    static final IndexState OUTDATED = new IndexState(Phase.CLEARING, "", /* isUnique= */ false, null);

    enum Phase {
        /** The entries are outdated, and are being removed. Writes leave them alone. */
        CLEARING,
        /** Writes maintain the entries, while those of the older rows are being added. */
        FILLING,
        COMPLETE
    }

    byte[] encode() {
        return OwnRows.encode(this);
    }

    /** Returns the states of all indexes, including those of other releases. */
    static Map<String, IndexState> allIn(Rows rows) {
        Map<String, IndexState> states = new TreeMap<>();
        rows.scan(TABLE.start(), KeyCodec.endOf(TABLE.start()), /* isDescending= */ false)
                .forEachRemaining(
                        row -> states.put(TABLE.decode(row.key()), OwnRows.decode(row.value(), IndexState.class)));
        return states;
    }
}
