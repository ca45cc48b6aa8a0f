package dev.pando.internal.argument;

/** The index up to which a caller asks a member to compact its log. */
public final class CompactionIndex {
    /** No index: the state machines' snapshot decides. */
    public static final long NONE = 0;

    private CompactionIndex() {}

    /** Returns the index, and throws {@link IllegalArgumentException} if no entry can have it. */
    public static long of(long upTo) {
        if (upTo < 1) {
            throw new IllegalArgumentException("The index to compact up to must be 1 or greater, not " + upTo + ".");
        }
        return upTo;
    }
}
