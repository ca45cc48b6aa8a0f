package dev.pando.internal.evolution;

import dev.pando.internal.evolution.ResultFormat.Kind;
import dev.pando.internal.format.Checksums;

/**
 * Turns the results of one state machine instance into what members compare: a checksum of each whole result, and the
 * {@link FieldSums}. A result that is not JSON counts as a single field. Members compare only the fields that both
 * have, so the key of that field decides with which members it is compared.
 *
 * <p>A recipe has the same encoding on every member, so it needs no fields. Not thread-safe.
 *
 * <p>A false divergence during an upgrade would halt correct members, and a missed one would let a faulty release
 * spread. Pando cannot tell reliably whether two members run the same code, so only the codec and the declared version
 * decide what is compared.
 */
public final class ResultDigester {
    /** The checksum of any rejected command. The reason is prose, which may vary by locale or version. */
    public static final long REJECTED = 0x52454A4543544544L;

    /** The key of the field that says whether a command was rejected. It is the same with every codec. */
    private static final long OUTCOME_KEY = 1;

    private static final long FORM_SEED = 2;
    private static final long CONTENT_SEED = 3;

    /** The form of a result that is not JSON. */
    private static final int NOT_JSON = 0;

    private final ResultFormat<?> format;
    private final FieldSums fields = new FieldSums();

    /** The key of the field that says whether a result is a JSON object, an array or something else. */
    private final long formKey;

    /** The key of the field that holds a result that is not JSON. */
    private final long contentKey;

    public ResultDigester(ResultFormat<?> format) {
        Kind kind = format.kind();
        boolean isSameInAllVersions = kind == Kind.LONGS || kind == Kind.STRINGS;
        this.format = format;
        this.formKey = keyOf(FORM_SEED, kind, format.version());
        this.contentKey = keyOf(CONTENT_SEED, kind, isSameInAllVersions ? 0 : format.version());
        if (kind != Kind.RECIPE) { // before the fields of JSON results can take all sums
            fields.reserve(OUTCOME_KEY);
            fields.reserve(contentKey);
        }
        if (hasForms()) {
            fields.reserve(formKey);
        }
    }

    private static long keyOf(long seed, Kind kind, int version) {
        return Checksums.extend(Checksums.extend(Checksums.extend(0, seed), kind.code), version);
    }

    /** Returns whether the codec is known, so that a result of another form cannot come from another codec. */
    private boolean hasForms() {
        return format.kind() == Kind.STRINGS || format.kind() == Kind.JSON;
    }

    public FieldSums fields() {
        return fields;
    }

    /** Adds a rejected command, whose checksum is {@link #REJECTED}. */
    public void addRejection(long index) {
        if (format.kind() != Kind.RECIPE) {
            addOutsideShape(OUTCOME_KEY, index, REJECTED);
        }
    }

    /** Adds a command's result, and returns its checksum. Any exception comes from the codec. */
    public long add(long index, EncodedResult result) {
        if (format.kind() == Kind.RECIPE) {
            return format.checksum(result);
        }
        long checksum = addContent(index, result);
        addOutsideShape(OUTCOME_KEY, index, 0);
        return checksum;
    }

    private long addContent(long index, EncodedResult result) {
        if (mayBeJson(result)) {
            long[] previous = fields.sums().clone();
            JsonFields json = new JsonFields(result, fields);
            long checksum = json.addAll(index);
            if (json.isValid()) {
                addForm(index, json.rootType());
                return checksum;
            }
            fields.resetTo(previous);
        }
        long checksum = format.checksum(result);
        fields.add(contentKey, occurrence(contentKey, index), checksum);
        addForm(index, NOT_JSON);
        return checksum;
    }

    private boolean mayBeJson(EncodedResult result) {
        return switch (format.kind()) {
            case JSON -> true;
            case STRINGS, BYTES -> JsonText.startsObjectOrArray(result.bytes());
            case RECIPE, LONGS, OWN_CHECKSUM -> false;
        };
    }

    private void addForm(long index, int form) {
        if (hasForms()) {
            addOutsideShape(formKey, index, form);
        }
    }

    private void addOutsideShape(long key, long index, long value) {
        fields.addOutsideShape(key, occurrence(key, index), value);
    }

    private static long occurrence(long key, long index) {
        return Checksums.extend(key, index);
    }
}
