package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.HTTP;

import java.util.List;

/** Mutants of the HTTP server. */
final class HttpMutants {
    private HttpMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "http-read-token-may-delete",
                    "The read-only token allows DELETE and other writes.",
                    HTTP.edit("access/Access", "READ(AccessRole.READ)", "READ(AccessRole.WRITE)")),
            Mutant.of(
                    "access-http-selected-map-is-not-checked",
                    "A grant on any state machine opens every map.",
                    HTTP.edit(
                            "server/RouteAuthorizer",
                            "Permission.onMachine(role, groupOfKey(rights, machine, parameter), machine)",
                            "rights.onAnyMachine(role)")),
            Mutant.of(
                    "access-http-stream-outlasts-its-grant",
                    "A stream or wait continues after its grant is withdrawn.",
                    HTTP.edit("access/Admission", "rights.requireQuietly(action, needed);", "")),
            Mutant.of(
                    "access-http-invalid-token-is-ignored",
                    "A request with an invalid token gets the rights of its certificate.",
                    HTTP.edit(
                            "access/Authenticator",
                            "orElseThrow(() -> invalidToken(presented))",
                            "orElse(new Sender(presented.as(checkCertificate(presented)), null))")),
            Mutant.of(
                    "access-http-audit-mode-admits-anonymous",
                    "Audit mode opens an HTTPS server to callers without credentials.",
                    HTTP.edit("access/Rights", "!isAnonymous() || !authenticator.expectsCredentials()", "true")),
            Mutant.of(
                    "http-origin-is-compared-by-prefix",
                    "A page whose origin only starts with the server's own may send requests.",
                    HTTP.edit(
                            "server/Guard",
                            "origin.equalsIgnoreCase(\"http://\" + named)",
                            "origin.startsWith(\"http://\" + named)")),
            Mutant.of(
                    "http-host-is-compared-by-prefix",
                    "A DNS name that starts with localhost passes the check against DNS rebinding.",
                    HTTP.edit("server/Guard", "(Locale.ROOT)).matches()", "(Locale.ROOT)).lookingAt()")),
            Mutant.of(
                    "http-delete-ignores-its-conditions",
                    "A conditional DELETE removes any version of its key.",
                    HTTP.edit(
                            "endpoints/KeyRequests",
                            "conditional(MapWrite.remove(key), conditions)",
                            "MapWrite.remove(key)")),
            Mutant.of(
                    "http-reads-are-local-by-default",
                    "A read that names no consistency may be stale.",
                    HTTP.edit("endpoints/KeyRequests", "orElse(\"linearizable\")", "orElse(\"local\")")),
            Mutant.of(
                    "http-transaction-ignores-the-idempotency-key",
                    "A retried transaction is applied twice.",
                    HTTP.edit("endpoints/MapEndpoints", "return numbered == null", "return true")),
            Mutant.of(
                    "http-watch-resumes-across-a-snapshot",
                    "A prefix watch resumes without the changes in an installed snapshot.",
                    HTTP.edit("streams/ChangeHistory", "position++;\nkeys.clear();", "keys.clear();")),
            Mutant.of(
                    "http-rejected-body-keeps-its-reservation",
                    "Each rejected body permanently reduces the memory for request bodies.",
                    HTTP.edit("request/BodyBudget", "held.addAndGet(bytes - now);", "")));
}
