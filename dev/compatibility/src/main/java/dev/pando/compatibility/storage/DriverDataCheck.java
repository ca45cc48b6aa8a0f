package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.DriverData;
import java.util.List;

/** Like {@link StoredDataCheck}, for the JDBC driver's database, its write lock, and the agenda of its service. */
public final class DriverDataCheck implements Check {
    private static final String SINCE = "0.7";

    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario("checkpoint-and-log", SINCE, DriverData.class, "write", List.of("read", "restore")),
            new Scenario("log-only", SINCE, DriverData.class, "write-log-only", List.of("read")),
            new Scenario("kept-database", SINCE, DriverData.class, "write-and-stop", List.of("read")));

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
        return Scenario.runAll(SCENARIOS, release, current, sandbox);
    }
}
