package dev.pando.compatibility.hosts;

import static dev.pando.compatibility.hosts.LoadedHosts.IDLE_GROUP;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Cli;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningHost;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.StoredData;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Checks that a fleet starts to apply its recovery rules exactly when its last host is upgraded. The rules need the
 * ledger, a part of the fleet's metadata that releases before 0.4 lack; see docs/internals/disasters.md.
 *
 * <p>{@link FleetUpgradeCheck} calls this class. A wrong result throws an {@link IOException}.
 */
record RecoveryRules(LoadedHosts hosts, Sandbox sandbox, Build release, Build current) {
    private static final String DELETED_GROUP = "deleted";
    /** The position of the host that is stopped and returns. */
    private static final int RETURNING = LoadedHosts.SIZE - 1;

    private static final long POLL_MS = 200;

    /**
     * Removed hosts hold the fleet's level back until their replicas leave the metadata group. After a change of
     * controller, that takes up to 14 election timeouts.
     */
    private static final Duration TIMEOUT =
            StoredData.ELECTION_TIMEOUT.multipliedBy(14).plus(Child.TIMEOUT);

    /** Checks that a fleet with a host of a release without a ledger rejects a command that needs one. */
    void expectNotInForce() throws IOException, InterruptedException {
        if (release.isAtLeast("0.4")) {
            return;
        }
        Cli.Outcome adoption = adoptOwnCluster();
        if (adoption.exitCode() == 0) {
            throw new IOException("`groups adopt` succeeded before all hosts were upgraded.");
        }
    }

    /**
     * Stops a host, deletes one group meanwhile, and runs {@code recover} on the host's replica of another group, which
     * is still healthy on the other hosts. When the host returns, it must move the deleted replica to its trash. It
     * must keep the recovered replica as an orphan, which no longer serves the group's name. Both must stay readable.
     */
    void expectInForce() throws IOException, InterruptedException {
        await("`groups adopt` to succeed", () -> adoptOwnCluster().exitCode() == 0);
        hosts.pando(release, "groups", "create", DELETED_GROUP);
        RunningHost stopped = hosts.host(RETURNING);
        String data = stopped.data().toString();
        stopped.process().terminate();
        hosts.pando(release, "groups", "delete", DELETED_GROUP);
        hosts.pando(release, "put", "newer", "value", "--group", IDLE_GROUP);
        Cli offline = sandbox.cli(current);
        offline.runSuccessfully("recover", "--data", data, "--group", IDLE_GROUP, "--yes");
        hosts.relaunch(RETURNING, current);

        await("the recovered group to become an orphan", () -> hasTrouble("orphan", IDLE_GROUP));
        await("the deleted group to reach the trash", () -> hasTrouble("trash", DELETED_GROUP));
        for (Build cli : List.of(release, current)) {
            sandbox.cli(cli)
                    .runSuccessfully(
                            "get", "newer", "--group", IDLE_GROUP, "--timeout=1m", "--via=" + stopped.address());
        }
        offline.runSuccessfully("verify", data, "--group", DELETED_GROUP);
        Path exported = sandbox.path("orphan.backup");
        offline.runSuccessfully("export", data, "--group", IDLE_GROUP, "--to", exported.toString());
        hosts.restoreAndCompare(current, exported);
    }

    /**
     * Runs {@code groups adopt}, which needs the ledger. It changes nothing, because it names the group's own cluster.
     */
    private Cli.Outcome adoptOwnCluster() throws IOException, InterruptedException {
        String cluster = hosts.host(0).status(IDLE_GROUP).required("clusterId").asText();
        return hosts.tryPando(current, "groups", "adopt", IDLE_GROUP, "--cluster", cluster, "--yes");
    }

    private boolean hasTrouble(String kind, String group) throws IOException, InterruptedException {
        Cli.Outcome listing = hosts.tryPando(current, "groups", "list", "--json");
        for (JsonNode trouble : Json.parse(String.join("", listing.lines())).path("troubles")) {
            if (trouble.path("kind").asText().equals(kind)
                    && trouble.path("group").asText().equals(group)) {
                return true;
            }
        }
        return false;
    }

    private interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private static void await(String what, Condition condition) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("Timed out waiting for " + what + ".");
            }
            Thread.sleep(POLL_MS);
        }
    }
}
