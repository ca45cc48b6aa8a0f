package dev.pando.recipes;

/** The keys of a map that a watch or listing reads. */
record KeyRange(Kind kind, String key) {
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
        return kind.compareTo(other.kind) >= 0 && contains(other.key);
    }

    String waitKey() {
        return kind + key;
    }
}
