package dev.pando.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.pando.AccessStatus;
import dev.pando.GroupListing;
import dev.pando.Status;
import dev.pando.cli.support.TerminalText;
import dev.pando.core.membership.MemberId;
import dev.pando.http.status.StatusJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The access section of {@code pando status} and {@code pando groups list}. Each server reads its access policy from a
 * file of its own, so servers can disagree. The report groups the servers by policy, and names those whose file has
 * become unusable or denies a server's certificate.
 */
public final class AccessReport {
    private static final String NO_POLICY = "no policy";

    private final Map<String, List<String>> addressesByPolicy = new TreeMap<>();
    private final List<String> addressesWithoutReport = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    private AccessReport() {}

    static AccessReport of(Status status) {
        AccessReport report = new AccessReport();
        status.members().forEach(member -> report.add(member.address(), ofMember(status, member.id())));
        return report;
    }

    public static AccessReport of(GroupListing listing) {
        AccessReport report = new AccessReport();
        listing.hosts().forEach(host -> report.add(host.address(), host.access()));
        return report;
    }

    static Optional<AccessStatus> ofMember(Status status, MemberId member) {
        return member.equals(status.self())
                ? Optional.of(status.access())
                : Optional.ofNullable(status.peerAccess().get(member));
    }

    public static JsonNode json(Optional<AccessStatus> reported) {
        return reported.<JsonNode>map(StatusJson::access).orElse(NullNode.getInstance());
    }

    private void add(String address, Optional<AccessStatus> reported) {
        if (reported.isEmpty()) {
            addressesWithoutReport.add(address);
            return;
        }
        AccessStatus access = reported.get();
        addressesByPolicy
                .computeIfAbsent(describe(access), unused -> new ArrayList<>())
                .add(address);
        if (!access.problem().isEmpty()) {
            problems.add(address + " keeps its previous policy, and cannot restart. " + access.problem());
        }
        if (!access.certificateProblem().isEmpty()) {
            problems.add(address + " reports: " + access.certificateProblem());
        }
    }

    private static String describe(AccessStatus access) {
        return switch (access.mode()) {
            case OFF -> NO_POLICY;
            case AUDIT -> "audit (not enforced), policy " + access.hash();
            case ENFORCE -> "enforce, policy " + access.hash();
            case CUSTOM -> "the application's authorizer";
        };
    }

    public boolean hasPolicy() {
        return addressesByPolicy.keySet().stream().anyMatch(policy -> !policy.equals(NO_POLICY));
    }

    public boolean hasTrouble() {
        return addressesByPolicy.size() > 1 || !problems.isEmpty();
    }

    /** Returns a summary after the label, followed by any details, which are aligned with the summary. */
    public List<String> lines(String label) {
        List<String> details = new ArrayList<>();
        if (addressesByPolicy.size() > 1) {
            addressesByPolicy.forEach((policy, addresses) -> details.add(policy + ": " + String.join(", ", addresses)));
        }
        if (hasPolicy() && !addressesWithoutReport.isEmpty()) {
            details.add("not reported: " + String.join(", ", addressesWithoutReport));
        }
        details.addAll(problems);
        List<String> lines = new ArrayList<>(List.of(label + summary()));
        details.forEach(detail -> lines.add(" ".repeat(label.length()) + detail));
        return lines.stream().map(TerminalText::escape).toList();
    }

    private String summary() {
        if (!hasPolicy()) {
            return NO_POLICY + ": every client has all rights";
        }
        if (addressesByPolicy.size() == 1) {
            return addressesByPolicy.keySet().iterator().next();
        }
        return "the policies differ; use the same --access-file on every server";
    }
}
