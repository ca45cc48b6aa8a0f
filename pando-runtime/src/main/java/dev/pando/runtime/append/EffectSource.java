package dev.pando.runtime.append;

/**
 * The state machines as the {@link EvaluationQueue} sees them. {@code BatchEvaluator} implements it. Calls and
 * callbacks run on the node's loop.
 *
 * <p>To <i>evaluate</i> a command, the leader runs its handler and then undoes the changes. The log receives those
 * changes, the command's <i>effect</i>. A <i>side task</i> is application code that the leader runs outside its
 * batches, such as the deliveries of an outbox. A later batch records what the task has done.
 */
public interface EffectSource {
    long appliedIndex();

    /** Runs the task once the state machines have applied the index, unless the node stops first. */
    void whenApplied(long index, Runnable task);

    /** Evaluates the commands on the state machine loop, adds their results to the batch, and then calls back. */
    void evaluate(EvaluationBatch batch, Runnable then);

    /**
     * Stops side tasks from starting, and asks the running ones to end after their current step. May be called
     * repeatedly.
     *
     * @return whether every side task has ended, and a batch has recorded its results
     */
    boolean windDownSideTasks();

    /** Lets side tasks start again after {@link #windDownSideTasks}. */
    void resumeSideTasks();

    /** Returns whether a side task has started since this member became the leader. */
    boolean hasHadSideTasks();

    /** Cancels the side tasks, and clears the ongoing handler failures that this member reported as the leader. */
    void leaderChanged();
}
