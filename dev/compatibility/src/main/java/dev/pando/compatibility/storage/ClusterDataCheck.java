package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.AncestryData;
import dev.pando.compatibility.programs.DivergenceData;
import dev.pando.compatibility.programs.WitnessData;
import java.io.IOException;
import java.util.List;

/**
 * Like {@link StoredDataCheck}, for data that only a cluster of several members can write. The data names the members'
 * addresses, so the release writes it for each run.
 */
public final class ClusterDataCheck implements Check {
    private static final String SINCE = "0.4";

    @Override
    public List<Build> select(List<Build> releases) {
        return Build.since(SINCE, releases);
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        String writeAncestry = release.isAtLeast("0.5") ? "write-given-up" : "write";
        List<Scenario> scenarios = List.of(
                new Scenario("witness", WitnessData.class, "write", List.of("read", "recover")),
                new Scenario("ancestry", AncestryData.class, writeAncestry, List.of("read")),
                new Scenario("divergence", DivergenceData.class, "write", List.of("read")));
        for (Scenario scenario : scenarios) {
            scenario.writeWith(release, sandbox);
        }
        return Scenario.readAll(scenarios, current, sandbox);
    }
}
