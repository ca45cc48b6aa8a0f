package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.RecipeData;
import java.util.List;

/** Like {@link StoredDataCheck}, for services on the heap, RocksDB and SQLite, and for their request keys. */
public final class ServiceDataCheck implements Check {
    private static final String SINCE = "0.5";

    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario(
                    "snapshot-and-log",
                    SINCE,
                    RecipeData.class,
                    "write services",
                    List.of("read services", "restore services")),
            // The second read replays a log in which the first has raised the protocol level.
            new Scenario(
                    "log-only",
                    SINCE,
                    RecipeData.class,
                    "write-log-only service-skips",
                    List.of("read service-skips", "read service-skips")));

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
