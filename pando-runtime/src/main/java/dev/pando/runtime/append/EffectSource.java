package dev.pando.runtime.append;

/**
 * What the {@link EvaluationQueue} needs of the state machines. {@code BatchEvaluator} implements it. Calls and
 * callbacks run on the node's loop.
 */
public interface EffectSource {
    long appliedIndex();

    void whenApplied(long index, Runnable task);

    /** Adds the results to a batch, on the state machine loop. */
    void evaluate(EvaluationBatch batch, Runnable then);

    /** Starts no further side task, and lets the others end. Returns whether batches have all their results. */
    boolean windDownSideTasks();

    void resumeSideTasks();

    /** Returns whether a side task has started under this leadership. */
    boolean hasHadSideTasks();

    /** Cancels the side tasks, and ends the failures that this member has reported as the leader. */
    void leaderChanged();
}
