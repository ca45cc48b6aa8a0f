package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.AncestryData;
import dev.pando.compatibility.programs.DivergenceData;
import dev.pando.compatibility.programs.WitnessData;
import java.util.List;

/** Like {@link StoredDataCheck}, for data that only a cluster of several members can write. */
public final class ClusterDataCheck implements Check {
    private static final String SINCE = "0.4";

    @Override
    public boolean appliesTo(Build release) {
        return release.isAtLeast(SINCE);
    }

    @Override
    public boolean isQuick() {
        return true;
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws InterruptedException {
        String writeAncestry = release.isAtLeast("0.5") ? "write-given-up" : "write";
        List<Scenario> scenarios = List.of(
                new Scenario("witness", SINCE, WitnessData.class, "write", List.of("read", "recover")),
                new Scenario("ancestry", SINCE, AncestryData.class, writeAncestry, List.of("read")),
                new Scenario("divergence", SINCE, DivergenceData.class, "write", List.of("read")));
        return Scenario.runAll(scenarios, release, current, sandbox);
    }
}
