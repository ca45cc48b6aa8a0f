package dev.pando.recipes;

import dev.pando.NotDoneException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** A feature that members of earlier releases lack. Rewords their rejections, which have no type of their own. */
enum NewerFeature {
    DEAD_LETTERS("dead letters"),
    QUOTAS("quotas"),
    LOCK_LISTING("listing of locks"),
    QUEUE_STATUS("queue status");

    private static final Pattern REJECTION = Pattern.compile(
            "cannot decode the command|has no separate query type|no command|Unknown \\w+ command type");

    private final String noun;

    NewerFeature(String noun) {
        this.noun = noun;
    }

    <T> T call(Supplier<T> call) {
        try {
            return call.get();
        } catch (NotDoneException e) {
            throw explained(e);
        }
    }

    <T> CompletableFuture<T> callAsync(CompletableFuture<T> call) {
        CompletableFuture<T> result = call.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                Calls.cause(failure) instanceof NotDoneException e ? explained(e) : failure));
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> call.cancel(false));
        return result;
    }

    private NotDoneException explained(NotDoneException failure) {
        return REJECTION.matcher(String.valueOf(failure.getMessage())).find()
                ? new NotDoneException(
                        "A member runs a version of Pando that has no " + noun + ". Upgrade all members.", failure)
                : failure;
    }
}
