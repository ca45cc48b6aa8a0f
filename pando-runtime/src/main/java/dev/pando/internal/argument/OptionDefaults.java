package dev.pando.internal.argument;

/** The defaults of those options that a member treats differently once the application has changed them. */
public final class OptionDefaults {
    public static final int ELECTION_TIMEOUT_MS = 1_000;
    public static final int MAX_ENTRY_BYTES = 1 << 20;
    public static final long MAX_PENDING_BYTES = 64 << 20;

    private OptionDefaults() {}
}
