package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.ErrorReport;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.offline.HostDeclarations.Clone;
import java.io.PrintStream;

/** Prints what {@code pando recover --clone} has done, or would do, to a host's data directory. */
final class HostCloneReport {
    private HostCloneReport() {}

    static void print(Clone clone, boolean isConfirmed, PrintStream out) {
        clone.failures()
                .forEach((group, failure) -> out.println("group " + group + " stays stopped: "
                        + ErrorReport.of(failure).message()));
        out.println((isConfirmed ? "cloned " : "would clone ") + clone.former().size()
                + " group(s); each is an unrelated cluster with this host as its only voter");
        if (isConfirmed) {
            out.println("start this host at an address of its own, without the --peers or --join of the original");
        } else {
            out.println("the directory leaves its fleet permanently, and its trash is emptied");
            out.println("nothing was changed; add --yes if this directory is a copy");
        }
    }

    static ObjectNode json(Clone clone) {
        ObjectNode result = Json.object();
        ArrayNode groups = result.putArray("groups");
        clone.former().forEach((group, former) -> {
            ClusterId cloned = clone.cloned().get(group);
            groups.addObject()
                    .put("group", group)
                    .put("action", "clone")
                    .put("cluster", former.toString())
                    .put("recovered", cloned != null)
                    .put("newCluster", cloned == null ? null : cloned.toString());
        });
        ArrayNode failed = result.putArray("failed");
        clone.failures()
                .forEach((group, failure) -> failed.addObject()
                        .put("group", group)
                        .put("problem", ErrorReport.of(failure).message()));
        result.putArray("lost");
        result.putArray("next");
        return result;
    }
}
