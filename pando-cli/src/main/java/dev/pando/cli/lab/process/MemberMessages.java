package dev.pando.cli.lab.process;

/**
 * Parts of the library's messages that the harnesses look for in a member's standard error, because neither the exit
 * code nor the JSON output of the process reports these conditions. Tests check them against the library.
 */
public final class MemberMessages {
    /** Logged while the member's disk is full. */
    public static final String DISK_FULL = "Free some disk space to continue";

    /** Printed as the last line when a member is restarted after it has persisted its own removal. */
    public static final String ALREADY_REMOVED = "was removed from its cluster, or left it";

    private MemberMessages() {}
}
