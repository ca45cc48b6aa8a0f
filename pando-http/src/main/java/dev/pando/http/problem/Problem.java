package dev.pando.http.problem;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The error types of {@code application/problem+json} responses (RFC 9457). Their names are a stable interface. */
public enum Problem {
    INVALID_REQUEST(400, "Invalid request", "Correct the request; `detail` says what is wrong."),
    TOKEN_NEEDED(
            401,
            "Authentication required",
            "Send the token as `Authorization: Bearer TOKEN` or, with TLS, present a client certificate."),
    FOREIGN_PAGE(403, "Origin or host not allowed", "Use this server's own address, or its declared public URL."),
    READ_ONLY(403, "The token is read-only", "Send the full token or, with TLS, only a client certificate."),
    ACCESS_DENIED(403, "Access denied", "Use a credential that has the missing role, or ask for a grant."),
    NOT_FOUND(404, "Not found", "See /openapi.json for the available resources."),
    NO_VALUE(404, "Key not found", "Check the key, or set it with PUT."),
    UNKNOWN_GROUP(
            404,
            "The group is not on this host",
            "GET /groups lists this host's groups, and `pando groups list` shows the hosts of all groups."),
    METHOD_NOT_ALLOWED(405, "Method not allowed", "Use a method listed in the Allow header."),
    NOT_SERVED(409, "Not enabled on this server", "See `detail` for the option to set or the endpoint to use instead."),
    NOT_DONE(409, "Operation not performed", "Resolve the cause given in `detail`, then retry."),
    STALE_ROSTER(409, "The membership has changed", "Read /members, then retry if the change is still needed."),
    REJECTED(409, "The state machine rejected the command", "See `detail` for the reason."),
    DECLARED_ERROR(409, "The service reported an error", "`error` has its declared name, and `fields` has its values."),
    LOCK_HELD(409, "The lock is held", "Retry later, or wait in line with `waitMs`."),
    LEASE_LOST(
            409,
            "The token holds no lease",
            "Stop the work that the lease protected; another caller may have taken over."),
    COMPACTED(410, "The entries were compacted", "Read from `firstIndex` or later."),
    CANNOT_RESUME(
            410,
            "The stream cannot be resumed",
            "Events may have been missed. Open a new stream without Last-Event-ID, then read the state again."),
    VERSION_MISMATCH(412, "Version mismatch", "Read the key again before retrying; `version` is its current version."),
    CONDITION_FAILED(
            412, "A condition of the transaction failed", "Read the key named in `key` again before retrying."),
    VALUE_MISMATCH(412, "The counter has another value", "Read the counter again before retrying."),
    TOO_LARGE(413, "Request too large", "Split the request; `detail` gives the limit."),
    TOO_SLOW(408, "Request body too slow", "Send the body faster, or send smaller requests."),
    UNSUPPORTED_TYPE(415, "Unsupported content type", "Use a content type listed in `detail`."),
    KEY_REUSED(
            422,
            "The Idempotency-Key was used for a different request",
            "Send a new request with the session's next unused number; repeat a key only to retry."),
    TOO_MANY_REQUESTS(429, "Too many invalid tokens", "Send the correct token; it is never rate-limited."),
    FAILED(500, "Internal error", "Look for the exception in the member's logging output."),
    HANDLER_FAILED(
            500,
            "The service's handler failed",
            "Nothing has changed. Correct the handler; `detail` names its exception."),
    NO_LEADER(
            503,
            "No leader",
            "Retry at any member. If the error persists, check that a majority of the voters is running."),
    OVERLOADED(503, "The member is overloaded", "Wait briefly, then retry."),
    HALTED(
            503,
            "A state machine has halted on this member",
            "See `machines` in /status?local=true, or try another member. A write takes effect when the state machine"
                    + " resumes, so retry it only with the same Idempotency-Key."),
    NOT_READY(503, "The member is not ready", "Try another member; `detail` says what this one is waiting for."),
    WITNESS(503, "The member is a witness", "Send the request to one of the full members that `detail` names."),
    CLOSED(503, "The member has stopped", "Try another member."),
    REPLICA_NOT_RUNNING(
            503,
            "The group's replica is not running",
            "Try another host of the group. Restart a stopped or failed replica with `pando groups resume GROUP HOST`."),
    SHARD_NOT_FOUND(
            503,
            "The key's shard was not found",
            "Try another host. If `pando groups list` does not show the shard, check --map and --shards, or create the"
                    + " map with `pando groups create NAME --shards N`."),
    OUTCOME_UNKNOWN(
            504,
            "Outcome unknown",
            "If the request had an Idempotency-Key and its session is still open, retry with the same key;"
                    + " if the key skipped numbers, send those first, starting with the one that the session expects."
                    + " Without a key or an open session, check whether the request took effect before retrying."),
    QUOTA_EXCEEDED(
            507,
            "The quota is exceeded",
            "Remove data. If the heap allows it, raise the limit with `pando quota`, which also shows each shard's.");

    private static final String PATH = "/problems/";

    private final int status;
    private final String title;
    private final String whatToDo;

    Problem(int status, String title, String whatToDo) {
        this.status = status;
        this.title = title;
        this.whatToDo = whatToDo;
    }

    public static Optional<Problem> named(String name) {
        return Arrays.stream(values())
                .filter(problem -> problem.type().equals(PATH + name))
                .findFirst();
    }

    /** Returns the type's URI reference, at which this server describes the problem. */
    public String type() {
        return PATH + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public int status() {
        return status;
    }

    public String title() {
        return title;
    }

    public String whatToDo() {
        return whatToDo;
    }
}
