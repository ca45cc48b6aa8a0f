package dev.pando.cli.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.access.AccessFile;
import dev.pando.access.Permission;
import dev.pando.access.Policy;
import dev.pando.access.PolicyException;
import dev.pando.access.PolicyParser;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.TerminalText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code pando access check}: tests an access file without a server. Each optional parameter adds to the output: a
 * principal (a caller's identity) adds its {@link Rights}, and a role with a resource adds whether the principal has
 * that {@link Permission}. The rights and the permission are null if their parameters are absent.
 */
@Command(
        name = "check",
        description = {
            "Checks an access file, and prints its hash and any likely mistakes. Exits with 1 if a server would reject"
                    + " the file, or if a deny line names a certificate authority in the given certificate file."
                    + " With a principal, also lists its grants. With a role and a resource, exits with 12"
                    + " unless the principal has that role, even if the file has `mode audit`.",
            "With --json: one object with hash, mode and warnings. A principal adds principal, serial, member, withdrawn"
                    + " and grants, each with line, role and resource. A role adds granted."
        })
final class CheckCommand implements Callable<Integer> {
    /** {@code GROUP} or {@code GROUP/MACHINE}, where each part is a single asterisk or a name without one. */
    private static final String RESOURCE_SYNTAX = "(\\*|[^*/]+)(/(\\*|[^*]+))?";

    private final CliContext environment;

    @Parameters(index = "0", paramLabel = "FILE", description = "The access file.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path file;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PRINCIPAL",
            description = "cert:NAME, token:NAME, a SPIFFE id, anonymous, a certificate file or a holder's directory."
                    + " Only the last two show whether a serial number is withdrawn.")
    private @Nullable String principal;

    @Parameters(index = "2", arity = "0..1", paramLabel = "ROLE", description = "monitor, read, write or admin.")
    private @Nullable String role;

    @Parameters(
            index = "3",
            arity = "0..1",
            paramLabel = "RESOURCE",
            description = "GROUP/MACHINE, where * means all. A cluster without hosts has the group *.")
    private @Nullable String resource;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    CheckCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {
        Permission needed = permission();
        Policy policy = readPolicy();
        Rights rights = principal == null ? null : new Rights(policy, PrincipalArgument.parse(principal, policy));
        if (json) {
            environment.println(Json.line(toJson(policy, rights, needed)));
        } else {
            toText(policy, rights, needed).forEach(line -> environment.println(TerminalText.escape(line)));
        }
        if (rights != null && needed != null && !rights.include(needed)) {
            throw new CommandException(ExitCode.ACCESS_DENIED, rights.verdict(needed));
        }
        return ExitCode.OK.code();
    }

    private Policy readPolicy() {
        try {
            return AccessFile.open(file).policy();
        } catch (PolicyException e) {
            throw new CommandException(ExitCode.FAILED, e.getMessage(), e);
        }
    }

    private @Nullable Permission permission() {
        if (role == null) {
            return null;
        }
        AccessRole needed = PolicyParser.role(role);
        if (resource == null || !resource.matches(RESOURCE_SYNTAX)) {
            throw new IllegalArgumentException("give a RESOURCE after the role, as GROUP/MACHINE, in which each is one"
                    + " name or *; for example '*/settings'");
        }
        String[] names = resource.split("/", 2);
        String group = names[0];
        String machine = names.length == 2 ? names[1] : Authorizer.ALL;
        return Permission.onMachine(needed, group, machine);
    }

    private static List<String> toText(Policy policy, @Nullable Rights rights, @Nullable Permission needed) {
        List<String> lines = new ArrayList<>();
        lines.add("valid: mode " + modeOf(policy) + ", hash " + policy.hash());
        PolicyWarnings.of(policy).forEach(warning -> lines.add("warning: " + warning));
        policy.notes().forEach(note -> lines.add("note: " + note));
        if (policy.grants().stream().anyMatch(grant -> !grant.groupPattern().equals(Authorizer.ALL))) {
            lines.add("note: Grants that name groups apply only on hosts. For a map or another state machine of a"
                    + " single cluster, write */NAME.");
        }
        if (rights != null) {
            lines.addAll(rights.lines());
        }
        if (rights != null && needed != null && rights.include(needed)) {
            lines.add(rights.verdict(needed));
        }
        return lines;
    }

    private static ObjectNode toJson(Policy policy, @Nullable Rights rights, @Nullable Permission needed) {
        ObjectNode node = Json.object().put("hash", policy.hash()).put("mode", modeOf(policy));
        PolicyWarnings.of(policy).forEach(node.putArray("warnings")::add);
        if (rights != null) {
            rights.addTo(node);
        }
        if (rights != null && needed != null) {
            node.put("granted", rights.include(needed));
        }
        return node;
    }

    private static String modeOf(Policy policy) {
        return policy.isEnforced() ? "enforce" : "audit";
    }
}
