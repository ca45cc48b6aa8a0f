package dev.pando.cli.support;

/** A command whose output may have no end. A reader that closes the pipe then ends the command successfully. */
public interface FollowingCommand {
    /** Returns whether the given options make the output endless. */
    boolean follows();
}
