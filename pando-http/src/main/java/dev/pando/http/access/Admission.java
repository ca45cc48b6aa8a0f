package dev.pando.http.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.access.Permission;
import dev.pando.http.problem.ProblemException;

/**
 * The decision that let a request reach its endpoint. The request keeps it, because some checks come later: a stream or
 * a slow upload can outlast its sender's rights, and an admin request names its target only in its body. Thread-safe.
 *
 * @param action the route, for the audit log
 * @param needed the permission that was checked
 * @param machine the state machine that was authorized, and that the endpoint must therefore use; empty if none
 */
public record Admission(Rights rights, String action, Permission needed, String machine) {
    /** @throws ProblemException if a credential or the grant has been withdrawn */
    public void recheck() {
        rights.authenticateAgain();
        rights.requireQuietly(action, needed);
    }

    /** Checks and audits an admin request with its body, which names the target and holds no data. */
    public void bodyParsed(ObjectNode body) {
        if (needed.role() == AccessRole.ADMIN) {
            rights.require(action + " " + body, neededFor(body));
        }
    }

    /** An admin request that was admitted for any state machine names the actual one in its body. */
    private Permission neededFor(ObjectNode body) {
        if (!needed.machine().equals(Authorizer.ANY)) {
            return needed;
        }
        String target = body.path("machine").asText();
        return Permission.onMachine(needed.role(), needed.group(), target);
    }
}
