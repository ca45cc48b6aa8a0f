package dev.pando;

/**
 * The handler of a transactional service threw an undeclared exception, or exceeded a limit. Nothing has changed, and a
 * request key is left unused. Unlike its superclass, this exception reports a fault of the service, and not a decision
 * about the command.
 *
 * @apiNote Application API.
 */
public final class HandlerFailedException extends CommandRejectedException {
    private static final long serialVersionUID = 1L;

    /** @param reason the command that failed, and the cause */
    public HandlerFailedException(String reason) {
        super(reason);
    }
}
