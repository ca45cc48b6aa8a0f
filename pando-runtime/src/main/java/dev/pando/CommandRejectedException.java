package dev.pando;

/**
 * A state machine rejected a command. This is the command's regular result on every member, not a failure.
 * {@link StateMachine#apply} throws it, and the caller that submitted the command receives it. The subclass
 * {@link HandlerFailedException} reports a faulty handler instead.
 *
 * @apiNote Application API.
 */
public sealed class CommandRejectedException extends RaftException
        permits HandlerFailedException, QuotaExceededException {
    private static final long serialVersionUID = 1L;

    /** @param reason why the command was rejected; must be the same on every member */
    public CommandRejectedException(String reason) {
        super(reason, false);
    }
}
