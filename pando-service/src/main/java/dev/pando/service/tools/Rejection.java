package dev.pando.service.tools;

import dev.pando.CommandRejectedException;
import dev.pando.service.keys.RequestKey;
import java.util.regex.Pattern;

/** Why a service has rejected a command. All kinds have one exception class, so their messages tell them apart. */
public enum Rejection {
    /** The handler or the store has rejected the command on purpose. */
    REJECTED,

    /** The handler of a transactional service has thrown an undeclared exception, or has exceeded a limit. */
    HANDLER_FAILED,

    /** The request key was used for another command. */
    KEY_REUSED;

    /** Ends the first sentence of the message for {@link #HANDLER_FAILED}. */
    public static final String FAILED = " failed, and changed nothing.";

    private static final Pattern OF_FAILURE =
            Pattern.compile("The command '[^']+' \\([^)]*\\) of service .{1,100}?" + Pattern.quote(FAILED));

    public static Rejection of(CommandRejectedException rejection) {
        String message = String.valueOf(rejection.getMessage());
        if (message.startsWith(RequestKey.REUSED)) {
            return KEY_REUSED;
        }
        return OF_FAILURE.matcher(message).lookingAt() ? HANDLER_FAILED : REJECTED;
    }
}
