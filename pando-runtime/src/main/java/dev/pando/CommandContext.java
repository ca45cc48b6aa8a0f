package dev.pando;

import dev.pando.core.configuration.ProtocolLevel;
import java.util.random.RandomGenerator;

/**
 * The log index, time and random generator that a state machine may use while it applies a command. They are identical
 * on every member, and valid only while the command is being applied.
 *
 * @apiNote Application API.
 */
public interface CommandContext {

    /**
     * Returns the command's log index. Indexes increase from command to command, possibly with gaps.
     *
     * @throws IllegalStateException in a transactional service, whose handlers run before their command has an index
     */
    long index();

    /**
     * Returns the {@linkplain Term#number term} in which the command was appended. Commands are retried across leader
     * changes, so one that a leader has prepared should carry that leader's term, and be rejected if this one differs.
     */
    default long term() {
        return 0;
    }

    /**
     * Returns the replicated time in milliseconds, for uses such as expiry. Replicated time never decreases, advances
     * only while the cluster has a leader, and is unrelated to wall-clock time. Under one leader, it follows that
     * leader's monotonic clock. Compute a deadline from this time, because one in epoch milliseconds would never come.
     */
    long timeMs();

    /**
     * Returns a random generator for this command. Anyone who knows the log can predict its output, so do not use it
     * for secrets.
     *
     * <p>Each command, deadline, state machine and cluster has an independent sequence, which is the same on every JDK.
     * Only the sequences of entries below protocol level 4 overlap.
     */
    RandomGenerator random();

    /**
     * Returns the state machine's {@linkplain MachineType#withVersion version} that is active at this entry, also when
     * the entry is replayed. It never decreases along the log, may skip numbers, and never exceeds the declared version.
     */
    default int version() {
        return 0;
    }

    /**
     * Returns the cluster's {@linkplain Status#protocolLevel protocol level} at this entry, also when the entry is
     * replayed. It never decreases along the log. Pando's own state machines use it to change a command's outcome at
     * the same entry on all members; an application uses {@link #version} for that.
     *
     * <p>The default is the lowest level, so a context that wraps another must forward this method.
     */
    default int protocolLevel() {
        return ProtocolLevel.LOWEST;
    }

    /**
     * Returns a number that identifies the client or the run of a member that submitted the command, for as long as its
     * session lasts; 0 if there is no command. A state machine can use it to treat all of a caller's entries alike.
     */
    default long session() {
        return 0;
    }

    /** Runs the waiting queries with this {@linkplain StateMachine#waitKey key} again, after the current batch of commands. */
    default void wake(String key) {}

    /**
     * Like {@link #wake}, for something that only one caller can take. Each member runs its longest-waiting query with
     * this key. That caller may have failed, so further queries follow every 250 ms until one returns null.
     */
    default void wakeOne(String key) {}

    /** Like {@link #wake}, for all keys. */
    default void wakeAll() {}
}
