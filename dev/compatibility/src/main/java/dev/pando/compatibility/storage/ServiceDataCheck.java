package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.RecipeData;
import java.util.List;

/**
 * Like {@link StoredDataCheck}, for services on the heap, RocksDB and SQLite, and for their request keys. From 0.6 on,
 * it includes transactional services on those stores, with their deadlines and migrations. From 0.7 on, it includes
 * indexes, scheduled commands and outboxes.
 */
public final class ServiceDataCheck implements Check {
    private static final String SINCE = "0.5";

    /** Transactional services share the others' member, because starting its processes takes most of the time. */
    private static List<Scenario> scenarios(Build release) {
        String transactions = release.isAtLeast("0.6") ? ",transactions" : "";
        String indexesAndAgendas = release.isAtLeast("0.7") ? ",indexes,agendas" : "";
        String services = "services" + transactions + indexesAndAgendas;
        String skips = "service-skips" + transactions + indexesAndAgendas;
        return List.of(
                new Scenario(
                        "snapshot-and-log",
                        SINCE,
                        RecipeData.class,
                        "write " + services,
                        List.of("read " + services, "restore " + services)),
                // The second read replays a log in which the first may have raised the protocol level.
                new Scenario(
                        "log-only",
                        SINCE,
                        RecipeData.class,
                        "write-log-only " + skips,
                        List.of("read " + skips, "read " + skips)));
    }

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
        return Scenario.runAll(scenarios(release), release, current, sandbox);
    }
}
