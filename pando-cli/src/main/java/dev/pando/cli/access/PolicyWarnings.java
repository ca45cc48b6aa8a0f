package dev.pando.cli.access;

import dev.pando.AccessRole;
import dev.pando.access.Grant;
import dev.pando.access.Permission;
import dev.pando.access.Policy;
import dev.pando.transport.Principal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Finds the lines of an access file that are valid, but probably do not mean what their author intends.
 * {@link CheckCommand} prints the warnings. A grant is a line that gives a principal (a caller's identity, such as
 * {@code cert:ann}) a role on some groups and state machines.
 */
final class PolicyWarnings {
    private final Policy policy;
    private final Set<String> tokenNames;
    private final Map<String, Grant> firstByLowerCaseName = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();

    private PolicyWarnings(Policy policy) {
        this.policy = policy;
        this.tokenNames = policy.tokenNames();
    }

    static List<String> of(Policy policy) {
        PolicyWarnings search = new PolicyWarnings(policy);
        for (Grant grant : policy.grants()) {
            search.checkPrincipal(grant);
            search.checkResource(grant);
        }
        search.checkNamesWithoutGrants();
        search.checkWholeFile();
        return search.warnings;
    }

    private void checkPrincipal(Grant grant) {
        String name = grant.principal();
        if (name.startsWith("token:") && !tokenNames.contains(name)) {
            warn(grant, "No token line defines " + name + ". `pando access token` prints one.");
        }
        if (name.matches("cert:(client-.*|.*\\.(crt|pem))")) {
            warn(grant, name + " looks like a file's name. To see a certificate's name, give its file as PRINCIPAL.");
        }
        if (name.equals(Principal.ANONYMOUS.name()) && grant.role().includes(AccessRole.READ)) {
            warn(grant, "Callers without a credential get the role '" + grant.role() + "'.");
        }
        Grant first = firstByLowerCaseName.putIfAbsent(name.toLowerCase(Locale.ROOT), grant);
        if (first != null && !first.principal().equals(name)) {
            warn(grant, name + " and " + first.principal() + " are different principals, because case matters.");
        }
    }

    private void checkResource(Grant grant) {
        boolean looksLikeMachineList = grant.machinePattern().matches(".*[,;].*");
        boolean looksLikePrincipalList = grant.principal().matches(".*[,;](\\S.*)?"); // but not "Doe, Ann"
        if (looksLikeMachineList || looksLikePrincipalList) {
            warn(grant, "A comma or semicolon is part of the name. Write one line for each principal and resource.");
        } else if (grant.machinePattern().contains("/")) {
            warn(grant, "The second slash is part of the state machine's name. A grant cannot select keys.");
        }
    }

    private void checkNamesWithoutGrants() {
        for (String name : tokenNames) {
            if (policy.grantsOf(Principal.of(name)).isEmpty()) {
                warnings.add(name + " has no grant.");
            }
        }
        warnings.addAll(policy.denyWarnings());
    }

    private void checkWholeFile() {
        if (!policy.isEnforced()) {
            warnings.add("With 'mode audit', a request without a grant is logged and allowed.");
        }
        Permission everything = Permission.onEverything(AccessRole.ADMIN);
        boolean hasAdministrator = policy.grants().stream()
                .filter(grant -> grant.covers(everything))
                .anyMatch(grant -> new Rights(policy, Principal.of(grant.principal())).include(everything));
        if (!hasAdministrator) {
            warnings.add("No client has 'admin' on *, so some admin operations need a member's certificate.");
        }
    }

    private void warn(Grant grant, String message) {
        warnings.add("Line " + grant.line() + ": " + message);
    }
}
