package dev.pando.runtime.statemachine;

/**
 * Bounds a batch of commands by time. Results, reads and new deadlines wait for the end of a batch, and a backlog of
 * slow commands could otherwise form one batch of any length.
 *
 * <p>Reading a clock for each command would slow down fast state machines. The node's loop measures the time instead:
 * if an entry has waited from one tick to the next, the batch must end. A batch therefore lasts at most two ticks and
 * one command.
 */
final class BatchLimit {
    /** The last index that the node had passed on at the previous tick. Used only by the node's loop. */
    private long deliveredAtLastTick;

    private volatile boolean isReached;

    /** Called by the node's loop. */
    void tick(long appliedIndex, long deliveredIndex) {
        if (appliedIndex < deliveredAtLastTick) {
            isReached = true;
        }
        deliveredAtLastTick = deliveredIndex;
    }

    /** Called by the state machine loop, like {@link #reset}. */
    boolean isReached() {
        return isReached;
    }

    void reset() {
        isReached = false;
    }
}
