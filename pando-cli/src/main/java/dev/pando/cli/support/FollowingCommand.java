package dev.pando.cli.support;

/**
 * A command whose output may have no end, such as {@code pando status --watch}. For such output, it is normal that a
 * reader such as {@code head} closes the pipe, so the command then succeeds.
 */
public interface FollowingCommand {
    /** Returns whether the given options make the output endless. */
    boolean follows();
}
