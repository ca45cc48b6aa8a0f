package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.options.OfflineOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.ExitCode;
import dev.pando.internal.argument.GroupNames;
import dev.pando.storage.offline.HostVerification;
import dev.pando.storage.offline.Verification;
import dev.pando.storage.store.Finding;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints what {@code pando verify} found in a host's directory. */
final class HostVerificationReport {
    private HostVerificationReport() {}

    static ExitCode print(HostVerification host, Path directory, boolean isJson, PrintStream out) {
        if (isJson) {
            out.println(Json.line(json(host)));
        } else {
            printText(host, directory, out);
        }
        out.flush();
        return exitCode(host);
    }

    private static ExitCode exitCode(HostVerification host) {
        List<ExitCode> codes = host.replicas().stream()
                .map(replica -> VerifyCommand.exitCode(replica.verification()))
                .toList();
        if (codes.contains(ExitCode.FAILED) || host.findings().stream().anyMatch(Finding::isDamage)) {
            return ExitCode.FAILED;
        }
        return codes.contains(ExitCode.USAGE) ? ExitCode.USAGE : ExitCode.OK;
    }

    private static void printText(HostVerification host, Path directory, PrintStream out) {
        VerifyCommand.printFiles(host.files(), directory, out);
        List<HostVerification.Replica> groups = groups(host);
        TextTable table = new TextTable(List.of("GROUP", "DIRECTORY", "LAST INDEX", "STATE"));
        for (HostVerification.Replica replica : groups) {
            Verification verification = replica.verification();
            boolean starts = verification.start().succeeds();
            table.row(List.of(
                    replica.group(),
                    directory.relativize(replica.directory()).toString(),
                    starts ? TextTable.number(verification.start().lastIndex()) : "-",
                    state(verification)));
        }
        if (!groups.isEmpty()) {
            out.print(table);
        }
        metadata(host).forEach(replica -> out.println("the fleet's metadata: " + state(replica.verification())));
        for (HostVerification.Replica replica : host.replicas()) {
            VerifyCommand.printFindings(replica.verification().findings(), out);
            String problem = replica.verification().problem();
            if (problem != null) {
                out.println(
                        (isMetadata(replica) ? "the fleet's metadata" : "group " + replica.group()) + ": " + problem);
            }
        }
    }

    private static String state(Verification verification) {
        return !verification.start().succeeds() ? "would not start" : verification.isDamaged() ? "damage" : "ok";
    }

    private static List<HostVerification.Replica> groups(HostVerification host) {
        return host.replicas().stream()
                .filter(replica -> !isMetadata(replica))
                .sorted(Comparator.comparing(HostVerification.Replica::group, GroupNames.ORDER))
                .toList();
    }

    private static Stream<HostVerification.Replica> metadata(HostVerification host) {
        return host.replicas().stream().filter(HostVerificationReport::isMetadata);
    }

    private static boolean isMetadata(HostVerification.Replica replica) {
        return replica.group().equals(GroupNames.METADATA);
    }

    private static ObjectNode json(HostVerification host) {
        ObjectNode node = Json.object();
        node.put("ok", exitCode(host) == ExitCode.OK);
        VerifyCommand.putFiles(node, host.files());
        ArrayNode replicas = node.putArray("replicas");
        for (HostVerification.Replica replica : groups(host)) {
            ObjectNode each = replicas.addObject();
            each.put("group", replica.group());
            each.put("directory", replica.directory().toString());
            each.setAll(VerifyCommand.json(replica.verification()));
        }
        metadata(host).forEach(replica -> node.set("metadata", VerifyCommand.json(replica.verification())));
        node.put("problem", problem(host));
        return node;
    }

    /** Returns the first replica's problem, which says what to do, or else the host's. */
    private static @Nullable String problem(HostVerification host) {
        return Stream.concat(
                        host.replicas().stream()
                                .map(replica -> replica.verification().problem())
                                .filter(Objects::nonNull),
                        host.findings().stream().filter(Finding::isDamage).map(OfflineOptions::text))
                .findFirst()
                .orElse(null);
    }
}
