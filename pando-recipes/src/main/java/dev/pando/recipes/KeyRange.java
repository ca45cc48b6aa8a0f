package dev.pando.recipes;

/**
 * The keys of a map that a watch or listing reads. {@link RangeLogs} keeps the changes of each such range.
 *
 * @param key the single key of a {@link Kind#KEY_WATCH}, and otherwise a prefix
 */
record KeyRange(Kind kind, String key) {
    /** The kinds of reader. The order matters: the changes kept for one kind also suffice for the kinds before it. */
    enum Kind {
        KEY_WATCH,
        PREFIX_WATCH,
        /** Unlike a watch, a listing needs the old values. */
        LISTING
    }

    static KeyRange of(MapCommand.Changes query) {
        return new KeyRange(query.isPrefix() ? Kind.PREFIX_WATCH : Kind.KEY_WATCH, query.key());
    }

    boolean contains(String other) {
        return kind == Kind.KEY_WATCH ? other.equals(key) : other.startsWith(key);
    }

    /** Returns whether the changes kept for this range can serve another. */
    boolean covers(KeyRange other) {
        boolean keepsEnough = kind.compareTo(other.kind) >= 0;
        return keepsEnough && contains(other.key);
    }

    /** Returns the name under which this range's waiting queries are woken by {@link dev.pando.CommandContext#wake}. */
    String waitKey() {
        return kind + key;
    }
}
