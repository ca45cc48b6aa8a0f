package dev.pando.cli.access;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.access.Grant;
import dev.pando.access.Permission;
import dev.pando.access.Policy;
import dev.pando.transport.Principal;
import java.util.ArrayList;
import java.util.List;

/**
 * What an access policy allows one principal (a caller's identity), as {@link CheckCommand} reports it. The result is
 * the same in audit mode, in which a server would log a missing grant but allow the request.
 */
record Rights(Policy policy, Principal principal) {
    /** Returns whether the principal has the permission. A cluster member needs no grant, but can be denied. */
    boolean include(Permission needed) {
        if (policy.denies(principal) || isUndefinedToken()) {
            return false;
        }
        return principal.isMember() || policy.allows(principal, needed.role(), needed.group(), needed.machine());
    }

    private boolean isUndefinedToken() {
        return principal.name().startsWith("token:") && !policy.tokenNames().contains(principal.name());
    }

    String verdict(Permission needed) {
        String verb = include(needed) ? "has" : "lacks";
        return "%s %s the role '%s' on %s".formatted(principal.name(), verb, needed.role(), needed.resource());
    }

    List<String> lines() {
        String holder = principal.name() + (principal.serial().isEmpty() ? "" : " serial:" + principal.serial());
        if (policy.denies(principal)) {
            return List.of(holder + " is withdrawn by a deny line");
        }
        if (isUndefinedToken()) {
            return List.of(holder + " has no token line");
        }
        if (principal.isMember()) {
            return List.of(holder + " is a member, and has all rights");
        }
        List<Grant> grants = policy.grantsOf(principal);
        List<String> lines = new ArrayList<>();
        lines.add(holder + (grants.isEmpty() ? " has no grants" : " has these grants:"));
        grants.forEach(grant -> lines.add("  line " + grant.line() + ": " + grant.role() + " " + resourceOf(grant)));
        boolean isCertificate = principal.name().matches("(cert|spiffe):.*");
        if (isCertificate && principal.serial().isEmpty() && policy.deniesSerials()) {
            lines.add("note: The file also denies serial numbers. To check those, give the certificate's file.");
        }
        return lines;
    }

    /** Adds the principal and its grants to the command's JSON output. */
    void addTo(ObjectNode node) {
        node.put("principal", principal.name());
        node.put("serial", principal.serial());
        node.put("member", principal.isMember());
        node.put("withdrawn", policy.denies(principal));
        ArrayNode grants = node.putArray("grants");
        for (Grant grant : policy.grantsOf(principal)) {
            grants.addObject()
                    .put("line", grant.line())
                    .put("role", grant.role().toString())
                    .put("resource", resourceOf(grant));
        }
    }

    private static String resourceOf(Grant grant) {
        return grant.groupPattern() + "/" + grant.machinePattern();
    }
}
