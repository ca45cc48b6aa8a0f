package dev.pando.cli.support;

/** Names of the flags that every command accepts. */
public final class CommonFlags {
    /** Enables progress logging and stack traces. */
    public static final String VERBOSE = "--verbose";

    private CommonFlags() {}
}
