package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.CommandRejectedException;
import dev.pando.QueryFailedException;
import dev.pando.RaftException;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.service.tools.Rejection;
import dev.pando.service.tools.Reply;
import dev.pando.service.values.InvalidJsonException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Converts the failures of a service's calls to problem responses. Stateless. */
final class ServiceProblems {
    private static final String WHAT_TO_DO = "whatToDo";

    private ServiceProblems() {}

    static ProblemException declared(String error, Reply reply, JsonNode fields) {
        String detail = reply.message().isEmpty() ? error : reply.message();
        return new ProblemException(Problem.DECLARED_ERROR, detail)
                .with("error", error)
                .with("fields", fields);
    }

    static <T> CompletableFuture<T> ofCommand(CompletableFuture<T> call) {
        return call.exceptionally(failure -> {
            throw problemOf(failure);
        });
    }

    /** A query is sent as a POST, but changes nothing. */
    static <T> CompletableFuture<T> ofQuery(CompletableFuture<T> call) {
        return call.exceptionally(failure -> {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            if (isOfHandler(cause)) {
                throw new ProblemException(Problem.HANDLER_FAILED, "The query failed. Cause: " + cause);
            }
            throw ProblemException.ofRead(problemOf(cause));
        });
    }

    /** A request for the data has no handler, so an invalid argument is its caller's mistake. */
    static <T> CompletableFuture<T> ofBrowse(CompletableFuture<T> call) {
        return call.exceptionally(failure -> {
            throw ProblemException.ofRead(failure);
        });
    }

    /** Returns whether a query's handler has thrown a failure. The call then fails with the handler's own exception. */
    private static boolean isOfHandler(Throwable failure) {
        boolean isExpected = failure instanceof ProblemException
                || failure instanceof RaftException
                || failure instanceof InvalidJsonException
                || failure instanceof IOException;
        return !isExpected || failure instanceof QueryFailedException;
    }

    private static ProblemException problemOf(Throwable failure) {
        ProblemException problem = ProblemException.of(failure);
        if (problem.getCause() instanceof InvalidJsonException invalid) {
            return problem.with("field", invalid.field());
        }
        if (problem.getCause() instanceof CommandRejectedException rejected) {
            return ofRejection(rejected, problem);
        }
        if (problem.problem() == Problem.OUTCOME_UNKNOWN) {
            return problem.with(
                    WHAT_TO_DO,
                    "If the request had an Idempotency-Key, retry it with the same key at any member. Otherwise, check"
                            + " whether it took effect before retrying.");
        }
        return problem;
    }

    private static ProblemException ofRejection(CommandRejectedException rejected, ProblemException problem) {
        String detail = String.valueOf(problem.getMessage());
        return switch (Rejection.of(rejected)) {
            case REJECTED -> problem;
            case HANDLER_FAILED -> new ProblemException(Problem.HANDLER_FAILED, detail);
            case KEY_REUSED ->
                new ProblemException(
                                Problem.KEY_REUSED,
                                "The key was already used for a different command, or by another caller.")
                        .with(WHAT_TO_DO, "Give each new request a new key; repeat a key only to retry.");
        };
    }
}
