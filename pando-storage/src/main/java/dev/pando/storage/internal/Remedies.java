package dev.pando.storage.internal;

/** The advice given for lost or corrupt data. It must agree with {@code docs/operations/recovery.md}. */
public final class Remedies {
    private static final String REPLACE = "replace the member: join a new one with an empty data directory."
            + " Move the old one away instead of deleting it.";

    private static final String LAST_RESORTS = " If the majority is permanently lost, run `pando recover` on the"
            + " member with the highest last term and, among those, the highest last index."
            + " If this is the only copy, salvage the readable entries with `pando dump`.";

    private static final String NO_COPY = " Never resume a member from an older copy of its directory.";

    /** For corruption of the log, the vote or a snapshot. */
    public static final String CORRUPT = "If the other members are running, start this member: it repairs its data from"
            + " them. If that repair fails, " + REPLACE + LAST_RESORTS + NO_COPY;

    /** For corruption that other members cannot repair. */
    public static final String BEYOND_REPAIR =
            "Other members cannot repair this file, so " + REPLACE + LAST_RESORTS + NO_COPY;

    /** For corruption on a member with a custom log store. */
    public static final String CUSTOM_STORE = "Pando cannot repair this with a custom log store. Check the store, or"
            + " replace the member: join a new one with an empty data directory and an empty store."
            + " Keep the old data.";

    /** For files that are absent. */
    public static final String MISSING =
            "If the data was only moved or is not mounted, put it back and resume the member. Otherwise, " + REPLACE
                    + NO_COPY;

    private Remedies() {}
}
