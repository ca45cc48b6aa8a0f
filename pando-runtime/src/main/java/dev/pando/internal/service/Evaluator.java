package dev.pando.internal.service;

import dev.pando.CommandContext;
import dev.pando.NotDoneException;
import dev.pando.internal.format.MachineKinds;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A state machine whose commands only the leader runs. The leader <i>evaluates</i> a batch of commands, undoes them,
 * and appends an <i>effect</i> in the place of each. All members apply the effects, which never pass through the
 * command codec. The state machine's kind must be {@link #KIND}.
 *
 * <p>A batch is one task of the state machine loop: {@link #begin}, any number of {@link #evaluate}, and {@link #end}.
 * The state then includes all earlier effects. An unexpected exception halts the state machine on this member.
 */
public interface Evaluator<R> {
    String KIND = MachineKinds.TRANSACTIONAL;

    /**
     * Begins a batch, and evaluates any migration or deadlines that are due.
     *
     * @return whether commands may follow in this batch
     */
    boolean begin(Evaluation batch);

    /**
     * Returns the effect of an encoded command, also if its handler fails.
     *
     * @throws NotDoneException if the command cannot be run, because it does not decode or needs a later version
     */
    byte[] evaluate(byte[] command, long session);

    /**
     * Fails the run that was abandoned in {@link #begin}, {@link #evaluate} or {@link #end}. That method never returns,
     * and {@link #end} follows this one.
     *
     * @return the effect of the run's command; null if the run was a deadline's
     */
    default byte @Nullable [] onAbandoned() {
        throw new IllegalStateException("The state machine has no run that can be abandoned.");
    }

    /** Returns the timeout of a handler. Called by any thread. */
    default long timeoutNanos() {
        return Evaluation.NO_TIMEOUT;
    }

    /**
     * Returns a number that changes while this state machine does long work for the call that the state machine loop is
     * in. The limits on that call, and on a start or join that waits for it, count from the number's last change. A
     * handler's timeout does not. Called by any thread, also after {@code close}, and must neither block nor throw.
     */
    default long progress() {
        return 0;
    }

    /** Returns how long other threads have worked for the entries that were applied since the last call. */
    default long takeBackgroundNanos() {
        return 0;
    }

    /**
     * Undoes the batch.
     *
     * @return the replicated time at which another batch is due even without a command, or {@code Long.MAX_VALUE}
     */
    long end();

    /** Like {@link dev.pando.StateMachine#apply}, for an effect. */
    R applyEffect(CommandContext context, ByteBuffer effect);

    /**
     * Returns whether applying an effect repeats its handler's work, so that a replay can be slow. The member then
     * takes checkpoints by the time spent applying, and keeps the instance's directory over a clean stop. After
     * {@code close}, that directory must hold the whole state, in a form that the factory opens like a checkpoint.
     */
    default boolean hasCostlyReplay() {
        return false;
    }

    /**
     * Returns whether the callers of a batch may receive their results before {@code endBatch}, because only queries can
     * see the state. A query begins after {@code endBatch} in any case.
     */
    default boolean allowsEarlyResults() {
        return false;
    }

    /** Describes, on one line, the code on which applying depends. A checkpoint is due when it has changed. */
    default String replayCode() {
        return "";
    }

    /** Like {@link #applyEffect}, for an effect that a kept directory already holds. Changes no state. */
    default R resultOf(ByteBuffer effect) {
        throw new IllegalStateException("The state machine keeps no directory.");
    }

    /** Returns whether an effect since the last call should never be replayed, so that a checkpoint is due. */
    default boolean takeCheckpointRequest() {
        return false;
    }

    /** Returns the bytes that the result codec decodes as a result of {@link #applyEffect}. */
    byte[] encodeResult(R result);

    /** Returns the highest version that needs no further migration. Called by any thread. */
    int readyVersion();

    /** Returns whether reads must wait, because effects have yet to create the initial data. */
    default boolean holdsReads() {
        return false;
    }

    /**
     * Returns why the application's release does not fit the applied state; null if it does. The member keeps applying
     * meanwhile, but is not ready. Called by any thread.
     */
    default @Nullable String objection() {
        return null;
    }

    /**
     * Describes work in the applied state, such as a scheduled command, for which the application's release has no code;
     * null if there is none. Called between batches, and never throws.
     */
    default @Nullable String findStrandedWork() {
        return null;
    }
}
