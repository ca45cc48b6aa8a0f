package dev.pando;

import java.util.random.RandomGenerator;

/**
 * The log index, time and random generator that a state machine may use while it applies a command. They are identical
 * on every member, and valid only while the command is being applied.
 *
 * @apiNote Application API.
 * @since 0.1
 */
public interface CommandContext {

    /** Returns the command's log index. Indexes increase from command to command, possibly with gaps. */
    long index();

    /**
     * Returns the replicated time in milliseconds, for uses such as expiry. Replicated time never decreases, advances
     * only while the cluster has a leader, and is unrelated to wall-clock time.
     */
    long timeMs();

    /**
     * Returns a random generator for this command. Anyone who knows the log can predict its output, so do not use it
     * for secrets.
     */
    RandomGenerator random();
}
