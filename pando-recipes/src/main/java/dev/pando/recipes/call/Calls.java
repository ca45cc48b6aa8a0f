package dev.pando.recipes.call;

import dev.pando.AccessDeniedException;
import dev.pando.ClusterReplacedException;
import dev.pando.InterruptedOperationException;
import dev.pando.Machine;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.UnknownGroupException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Cancellation, interrupt and failure handling for the recipes' calls to their state machines. */
public final class Calls {
    /** How long a command in flight may delay a waiting call past its timeout. */
    public static final long GRACE_SECONDS = 5;

    private Calls() {}

    /**
     * Converts the result of a call. Unlike with {@code thenApply} alone, cancelling the returned future or completing
     * it early (as {@code orTimeout} does) cancels the call, which withdraws it if it has not been sent.
     */
    public static <R, T> CompletableFuture<T> map(CompletableFuture<R> call, Function<R, T> conversion) {
        CompletableFuture<T> result = call.thenApply(conversion);
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> call.cancel(false));
        return result;
    }

    /**
     * Submits a command that releases something, even on an interrupted thread, where cleanup code often runs. The
     * interrupt status is preserved. An interrupt that arrives after the command was sent ends only the wait.
     */
    public static <C, R> R release(Machine<C, R> machine, C command) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return machine.submit(command);
                } catch (NotDoneException e) {
                    if (!Thread.interrupted()) {
                        throw e;
                    }
                    wasInterrupted = true; // the interrupt withdrew the command, so submit it again
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Sets the interrupt status again after an {@link InterruptedException}. */
    public static void restoreInterrupt() {
        Thread.currentThread().interrupt();
    }

    /** Returns the result of a completed call, or throws its failure without a wrapper. */
    public static <T> T result(CompletableFuture<T> completed) {
        try {
            return completed.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Starts a call, turning an immediate exception into a failed future. */
    public static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Runs the next step of an operation after a call, unless the operation has ended. Any failure fails it. */
    public static <T> void then(CompletableFuture<T> call, CompletableFuture<?> operation, Consumer<T> next) {
        CompletableFuture<?> unused = call.thenAccept(response -> {
                    if (!operation.isDone()) {
                        next.accept(response);
                    }
                })
                .whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        operation.completeExceptionally(cause(failure));
                    }
                });
    }

    /**
     * Waits for an operation, and cancels it if the thread is interrupted or must not block. A result that arrives
     * together with an interrupt is returned, so that what it holds is not lost. The interrupt status is preserved.
     *
     * @param awaited what the caller waits for, for the error message
     */
    public static <T> T await(CompletableFuture<T> operation, String awaited) {
        try {
            return operation.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (operation.cancel(false)) {
                throw new InterruptedOperationException(
                        "The thread was interrupted while waiting for " + awaited + ". Retrying is safe.", e);
            }
        } catch (IllegalStateException e) {
            if (operation.cancel(false)) {
                throw e;
            }
        } catch (ExecutionException e) {
            // Thrown below.
        }
        return result(operation);
    }

    /** Returns whether a call failed because its cluster was deleted, restored or replaced. */
    static boolean isClusterGone(@Nullable Throwable failure) {
        return failure instanceof ClusterReplacedException || failure instanceof UnknownGroupException;
    }

    /** Returns whether the caller is shut out: it lacks a role, or its cluster is gone. A prompt retry fails too. */
    public static boolean isShutOut(@Nullable Throwable failure) {
        return failure instanceof AccessDeniedException || isClusterGone(failure);
    }

    /**
     * Returns whether the cluster may have rejected a command for its protocol level, so that an older one may work. A
     * leader of release 0.7 stays below level 6 while a member is down that it has never reached.
     */
    public static boolean allowsFallback(Throwable failure) {
        Throwable cause = cause(failure);
        return cause instanceof NotDoneException && !(cause instanceof AccessDeniedException);
    }

    /** Returns whether a numbered command got a result that its codec cannot decode, and thus another recipe's. */
    public static boolean isForeignResult(Throwable failure) {
        return cause(failure) instanceof OutcomeUnknownException e && e.getCause() instanceof IllegalArgumentException;
    }

    /** Makes a numbered write's result empty if its number was used for another recipe. */
    public static <T> CompletableFuture<Optional<T>> emptyIfForeign(CompletableFuture<Optional<T>> write) {
        return write.exceptionallyCompose(
                failure -> isForeignResult(failure) ? CompletableFuture.completedFuture(Optional.empty()) : write);
    }

    /** Removes the wrapper that a dependent future puts around a failure. */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
