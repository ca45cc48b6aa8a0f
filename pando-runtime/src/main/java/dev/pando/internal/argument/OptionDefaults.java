package dev.pando.internal.argument;

/** Defaults that a member compares its options with, because it treats a value that the application set differently. */
public final class OptionDefaults {
    public static final int ELECTION_TIMEOUT_MS = 1_000;
    public static final int MAX_ENTRY_BYTES = 1 << 20;
    public static final long MAX_PENDING_BYTES = 64 << 20;

    private OptionDefaults() {}
}
