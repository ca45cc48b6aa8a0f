package dev.pando.recipes.call;

import dev.pando.NotDoneException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A feature of the recipes that members of earlier releases lack. Such a member rejects the feature's command or query
 * with a message about decoding. A call that is made through this enum instead fails with the advice to upgrade.
 *
 * <p>The released members report these rejections as a plain {@link NotDoneException}, so only the text identifies
 * them.
 */
public enum NewerFeature {
    DEAD_LETTERS("dead letters"),
    QUOTAS("quotas"),
    LOCK_LISTING("listing of locks"),
    QUEUE_STATUS("queue status");

    // The runtime produces these two phrases. The recipes use only its public API, so they cannot share its constants.
    // NewerFeatureTest checks the phrases against a real member instead.
    private static final String UNDECODABLE_COMMAND = "cannot decode the command";
    private static final String NO_QUERY_TYPE = "has no separate query type";

    /** How a recipe's codec rejects a command or query. The placeholder is the kind of recipe. */
    private static final String UNKNOWN_TYPE = "Unknown %s command type";

    private static final String UNKNOWN_TYPE_IN_FIRST_RELEASE = "no command";

    private static final Pattern REJECTION = Pattern.compile(String.join(
            "|", UNDECODABLE_COMMAND, NO_QUERY_TYPE, UNKNOWN_TYPE_IN_FIRST_RELEASE, UNKNOWN_TYPE.formatted("\\w+")));

    private final String noun;

    NewerFeature(String noun) {
        this.noun = noun;
    }

    /** Returns the failure of a codec that reads an unknown command type. Later releases recognize its text. */
    public static IOException unknownCommandType(String recipe, int type) {
        return new IOException(UNKNOWN_TYPE.formatted(recipe) + " " + type + ".");
    }

    public <T> T call(Supplier<T> call) {
        try {
            return call.get();
        } catch (NotDoneException e) {
            throw explained(e);
        }
    }

    /** Like {@link #call}, for a call in flight. Cancelling the returned future cancels the call. */
    public <T> CompletableFuture<T> callAsync(CompletableFuture<T> call) {
        CompletableFuture<T> result = call.exceptionallyCompose(failure -> {
            if (Calls.cause(failure) instanceof NotDoneException rejection) {
                return CompletableFuture.failedFuture(explained(rejection));
            }
            return CompletableFuture.failedFuture(failure);
        });
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> call.cancel(false));
        return result;
    }

    private NotDoneException explained(NotDoneException failure) {
        boolean isFeatureMissing =
                REJECTION.matcher(String.valueOf(failure.getMessage())).find();
        if (!isFeatureMissing) {
            return failure;
        }
        return new NotDoneException(
                "A member runs a version of Pando that has no " + noun + ". Upgrade all members.", failure);
    }
}
