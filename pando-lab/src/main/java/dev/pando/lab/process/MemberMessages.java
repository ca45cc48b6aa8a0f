package dev.pando.lab.process;

/**
 * Parts of Pando's log and error messages that the CLI looks for in a member process's standard error, because neither
 * its exit code nor its JSON output reports these conditions. Tests check them against the library.
 */
public final class MemberMessages {
    /** Logged while the member's disk is full. */
    public static final String DISK_FULL = "Free some disk space to continue";

    private MemberMessages() {}
}
