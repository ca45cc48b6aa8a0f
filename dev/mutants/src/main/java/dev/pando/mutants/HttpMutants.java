package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.HTTP;

import java.util.List;

/** Mutants of the HTTP server. */
final class HttpMutants {
    private HttpMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "http-read-token-may-delete",
                    "The read-only token allows DELETE.",
                    HTTP.edit(
                            "Access",
                            "method.equals(\"GET\") || method.equals(\"HEAD\")",
                            "!(method.equals(\"POST\") || method.equals(\"PUT\"))")),
            Mutant.of(
                    "http-origin-is-compared-by-prefix",
                    "A page whose origin only starts with the server's own may send requests.",
                    HTTP.edit(
                            "Guard",
                            "origin.equalsIgnoreCase(\"http://\" + named)",
                            "origin.startsWith(\"http://\" + named)")),
            Mutant.of(
                    "http-host-is-compared-by-prefix",
                    "A DNS name that starts with localhost passes the check against DNS rebinding.",
                    HTTP.edit("Guard", "(Locale.ROOT)).matches()", "(Locale.ROOT)).lookingAt()")),
            Mutant.of(
                    "http-weak-tag-passes-if-match",
                    "If-Match accepts a weak entity tag.",
                    HTTP.edit("Preconditions", "\"If-Match\", false", "\"If-Match\", true")),
            Mutant.of(
                    "http-delete-ignores-its-conditions",
                    "A conditional DELETE removes any version of its key.",
                    HTTP.edit("KeyRequests", "conditional(MapWrite.remove(key), conditions)", "MapWrite.remove(key)")),
            Mutant.of(
                    "http-reads-are-local-by-default",
                    "A read that names no consistency may be stale.",
                    HTTP.edit("KeyRequests", "orElse(\"linearizable\")", "orElse(\"local\")")),
            Mutant.of(
                    "http-transaction-ignores-the-idempotency-key",
                    "A retried transaction is applied twice.",
                    HTTP.edit("MapEndpoints", "return numbered == null", "return true")),
            Mutant.of(
                    "http-watch-resumes-across-a-snapshot",
                    "A prefix watch resumes without the changes in an installed snapshot.",
                    HTTP.edit("ChangeHistory", "position++;\nkeys.clear();", "keys.clear();")),
            Mutant.of(
                    "http-rejected-body-keeps-its-reservation",
                    "Each rejected body permanently reduces the memory for request bodies.",
                    HTTP.edit("BodyBudget", "held.addAndGet(bytes - now);", "")));
}
