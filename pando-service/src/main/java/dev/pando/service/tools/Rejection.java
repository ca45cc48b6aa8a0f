package dev.pando.service.tools;

import dev.pando.CommandRejectedException;
import dev.pando.HandlerFailedException;
import dev.pando.service.keys.RequestKey;

/** Why a service has rejected a command. */
public enum Rejection {
    /** The handler or the store has rejected the command on purpose. */
    REJECTED,

    /** The handler of a transactional service has thrown an undeclared exception, or has exceeded a limit. */
    HANDLER_FAILED,

    /** The request key was used for another command. */
    KEY_REUSED;

    public static Rejection of(CommandRejectedException rejection) {
        if (rejection instanceof HandlerFailedException) {
            return HANDLER_FAILED;
        }
        return RequestKey.REUSED.equals(rejection.getMessage()) ? KEY_REUSED : REJECTED;
    }
}
