package dev.pando.service.indexes;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.KeyShape;
import dev.pando.service.rows.OwnRows;
import dev.pando.service.rows.Rows;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How far an index is built. It is a row of a table that no application can declare. Release 0.7 trusts this state when
 * it reads the entries. This release relies on its own {@link IndexFindings} instead.
 *
 * @param filledThrough only release 0.7 uses it: the last key of the table that a {@link Phase#FILLING} index has
 * @param isUnique whether the rows were verified to have no duplicate, and every leader since has rejected duplicates
 * @param key the form of the entries' index keys; null if the last leader did not declare the index
 * @param pass null unless a leader has begun a pass
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record IndexState(
        Phase phase,
        String filledThrough,
        @JsonProperty("unique") boolean isUnique,
        @Nullable KeyShape key,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Pass pass) {
    /** By the stored name of the index. */
    public static final KeyCodec<String> TABLE = new KeyCodec<>("@indexes", String.class);

    static final IndexState OUTDATED = unbuilt(null);

    enum Phase {
        /** Entries may be missing or outdated. A leader of release 0.7 removes them all before it fills the index. */
        CLEARING,
        /** A leader of release 0.7 has added the entries of some rows. */
        FILLING,
        /** The index was built, and every leader since has maintained it with its own function. */
        COMPLETE
    }

    /** What a pass does. The first two steps replace the corrections if those do not fit in memory. */
    public enum Step {
        /** Removes the entries that no row has. */
        PRUNE,
        /** Adds each row's entry. */
        FILL,
        /** Finds the rows that cannot be indexed. */
        VERIFY,
        /** Like {@link #VERIFY}, and also finds duplicates. */
        VERIFY_UNIQUE
    }

    /**
     * A leader's walk over all rows or entries, which the next leader continues.
     *
     * @param last the last key that the pass has handled, in Base64; empty at first
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Pass(Step step, String last) {
        public static Pass startOf(Step step) {
            return new Pass(step, "");
        }

        public Pass after(byte[] key) {
            return new Pass(step, Base64.getEncoder().encodeToString(key));
        }

        /** Returns the lowest key that the pass has yet to handle, among those with a prefix. */
        public byte[] resumeIn(byte[] prefix) {
            if (last.isEmpty()) {
                return prefix;
            }
            byte[] key = Base64.getDecoder().decode(last);
            return Arrays.copyOf(key, key.length + 1);
        }
    }

    static IndexState unbuilt(@Nullable KeyShape key) {
        return new IndexState(Phase.CLEARING, "", /* isUnique= */ false, key, null);
    }

    public IndexState with(Pass next) {
        return new IndexState(phase, filledThrough, isUnique, key, next);
    }

    /** Returns the state once a leader has taken over whose index has this form of keys, and may admit duplicates. */
    IndexState takenOverBy(KeyShape shape, boolean rejectsDuplicates) {
        Pass continued = pass != null && pass.step == Step.VERIFY_UNIQUE && !rejectsDuplicates
                ? new Pass(Step.VERIFY, pass.last)
                : pass;
        return new IndexState(phase, filledThrough, isUnique && rejectsDuplicates, shape, continued);
    }

    public byte[] encode() {
        return OwnRows.encode(this);
    }

    /** Returns the states of all indexes, including those of other releases. */
    public static Map<String, IndexState> allIn(Rows rows) {
        Map<String, IndexState> states = new TreeMap<>();
        rows.scan(TABLE.start(), KeyCodec.endOf(TABLE.start()), /* isDescending= */ false)
                .forEachRemaining(
                        row -> states.put(TABLE.decode(row.key()), OwnRows.decode(row.value(), IndexState.class)));
        return states;
    }
}
