package dev.pando.cli;

/**
 * The exit codes that tests expect of the CLI. Scripts rely on the numbers, so they are repeated here instead of taken
 * from {@link dev.pando.cli.support.ExitCode}: changing one there must fail a test. A process that dies of a signal has
 * the code 128 plus the signal's number.
 */
public final class ExpectedExitCodes {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int OUTCOME_UNKNOWN = 3;
    public static final int UNREACHABLE = 4;
    public static final int NOT_FOUND = 8;
    public static final int CONFLICT = 9;
    public static final int QUOTA_EXCEEDED = 10;
    public static final int LOCK_LOST = 11;
    public static final int ACCESS_DENIED = 12;
    public static final int COMMAND_NOT_FOUND = 127;
    public static final int DIED_OF_SIGKILL = 137;
    public static final int CLOSED_PIPE = 141;
    public static final int DIED_OF_SIGTERM = 143;

    private ExpectedExitCodes() {}
}
