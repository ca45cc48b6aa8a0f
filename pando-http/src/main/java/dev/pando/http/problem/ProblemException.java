package dev.pando.http.problem;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessDeniedException;
import dev.pando.ClosedException;
import dev.pando.CommandRejectedException;
import dev.pando.CompactedException;
import dev.pando.EntryTooLargeException;
import dev.pando.MachineHaltedException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.QuotaExceededException;
import dev.pando.RaftException;
import dev.pando.RemovedException;
import dev.pando.StaleRosterException;
import dev.pando.StorageFailedException;
import dev.pando.internal.Failures;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A request failure, which is sent to the client as a problem response. */
public final class ProblemException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Logger log = LoggerFactory.getLogger(ProblemException.class);

    private final Problem problem;
    private final boolean mayHaveTakenEffect;

    /** Additional fields of the response. */
    private final transient ObjectNode more = JsonNodeFactory.instance.objectNode();

    /** The error code for the challenge (RFC 6750, section 3.1); empty if there is none. */
    private String bearerError = "";

    public ProblemException(Problem problem, String detail) {
        this(problem, detail, false, null);
    }

    private ProblemException(Problem problem, String detail, boolean mayHaveTakenEffect, @Nullable Throwable cause) {
        super(detail, cause);
        this.problem = problem;
        this.mayHaveTakenEffect = mayHaveTakenEffect;
    }

    public static ProblemException invalid(String detail) {
        return new ProblemException(Problem.INVALID_REQUEST, detail);
    }

    /** Converts a thrown exception, or a future's failure, to a problem. */
    public static ProblemException of(Throwable thrown) {
        Throwable failure =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (failure instanceof ProblemException problem) {
            return problem;
        }
        String detail = Failures.messageOf(failure);
        if (failure instanceof RaftException raft) {
            ProblemException problem = new ProblemException(kindOf(raft), detail, raft.mayHaveTakenEffect(), raft);
            if (raft instanceof CompactedException compacted) {
                problem.more.put("compactedIndex", compacted.snapshotIndex());
                problem.more.put("firstIndex", compacted.firstIndex());
            }
            return problem;
        }
        if (failure instanceof IllegalArgumentException) {
            return new ProblemException(Problem.INVALID_REQUEST, detail, false, failure);
        }
        log.error("An HTTP request failed unexpectedly.", failure);
        return new ProblemException(Problem.FAILED, failure.toString(), true, failure);
    }

    private static Problem kindOf(RaftException failure) {
        if (failure instanceof StaleRosterException) {
            return Problem.STALE_ROSTER;
        } else if (failure instanceof AccessDeniedException) {
            return Problem.ACCESS_DENIED;
        } else if (failure instanceof NotDoneException && failure.getCause() instanceof OverloadedException) {
            return Problem.OVERLOADED;
        } else if (failure instanceof NotDoneException) {
            return Problem.NOT_DONE;
        } else if (failure instanceof NoLeaderException) {
            return Problem.NO_LEADER;
        } else if (failure instanceof OutcomeUnknownException) {
            return Problem.OUTCOME_UNKNOWN;
        } else if (failure instanceof OverloadedException) {
            return Problem.OVERLOADED;
        } else if (failure instanceof EntryTooLargeException) {
            return Problem.TOO_LARGE;
        } else if (failure instanceof CompactedException) {
            return Problem.COMPACTED;
        } else if (failure instanceof QuotaExceededException) {
            return Problem.QUOTA_EXCEEDED;
        } else if (failure instanceof CommandRejectedException) {
            return Problem.REJECTED;
        } else if (failure instanceof MachineHaltedException) {
            return Problem.HALTED;
        } else if (failure instanceof ClosedException
                || failure instanceof RemovedException
                || failure instanceof StorageFailedException) {
            return Problem.CLOSED;
        }
        return Problem.FAILED;
    }

    /** Adds a field to the response, and returns this exception. */
    public ProblemException with(String field, long value) {
        more.put(field, value);
        return this;
    }

    public ProblemException with(String field, String value) {
        more.put(field, value);
        return this;
    }

    public ProblemException with(String field, JsonNode value) {
        more.set(field, value);
        return this;
    }

    public ProblemException withBearerError(String code) {
        bearerError = code;
        return this;
    }

    /** Returns the value of {@code WWW-Authenticate}, which every 401 needs (RFC 9110, section 15.5.2). */
    public Optional<String> challenge() {
        if (!bearerError.isEmpty()) {
            return Optional.of("Bearer error=\"" + bearerError + "\"");
        }
        return problem.status() == 401 ? Optional.of("Bearer") : Optional.empty();
    }

    /** Returns a copy that is marked as possibly having taken effect. */
    public ProblemException withPossibleEffect() {
        ProblemException changed = new ProblemException(problem, String.valueOf(getMessage()), true, this);
        changed.more.setAll(more);
        return changed;
    }

    /** Converts the failure of a request that changes nothing, and therefore cannot have taken effect. */
    public static ProblemException ofRead(Throwable thrown) {
        ProblemException problem = of(thrown);
        String detail = String.valueOf(problem.getMessage());
        ProblemException changed;
        if (problem.problem == Problem.OUTCOME_UNKNOWN) {
            problem.more.remove("whatToDo");
            // The first sentence gives the cause. The others, and the type's advice, are about a possible effect.
            String cause = detail.replaceFirst("(?s)\\. .*", ".");
            changed = new ProblemException(problem.problem, cause + " It has changed nothing.", false, problem)
                    .with("whatToDo", "Retry. If the error persists, check that a majority of the voters is running.");
        } else {
            changed = new ProblemException(problem.problem, detail, false, problem);
        }
        changed.more.setAll(problem.more);
        changed.bearerError = problem.bearerError;
        return changed;
    }

    public boolean mayHaveTakenEffect() {
        return mayHaveTakenEffect;
    }

    public Problem problem() {
        return problem;
    }

    public ObjectNode json() {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("type", problem.type());
        node.put("title", problem.title());
        node.put("status", problem.status());
        // A message may quote input that was cut inside a surrogate pair, which strict JSON parsers would reject.
        node.put("detail", new String(String.valueOf(getMessage()).getBytes(UTF_8), UTF_8));
        node.put("whatToDo", problem.whatToDo());
        node.put("mayHaveTakenEffect", mayHaveTakenEffect);
        node.setAll(more);
        return node;
    }
}
