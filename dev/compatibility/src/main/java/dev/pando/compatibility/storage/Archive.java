package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Repository;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.DriverData;
import dev.pando.compatibility.programs.LogData;
import dev.pando.compatibility.programs.RandomData;
import dev.pando.compatibility.programs.RecipeData;
import dev.pando.compatibility.programs.VersionData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The data that a release has written for {@link StoredDataCheck}, which is committed in {@code archives/}.
 *
 * <p>Each scenario has one member, because only a lone member can resume at any address. Its leases, sessions and
 * request keys never expire in the archive, because replicated time stops while a cluster has no leader.
 */
public record Archive(Build release) {
    /**
     * Writes a release's archive. Started by {@code dev/compatibility/run --archive}.
     *
     * @param args the directory of the release's jars, and an empty working directory
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        try (Sandbox sandbox = new Sandbox(Path.of(args[1]))) {
            new Archive(new Build(Path.of(args[0]))).write(sandbox);
        }
    }

    List<Scenario> scenarios() {
        List<Scenario> scenarios = new ArrayList<>();
        scenarios.add(new Scenario("log", LogData.class, "write", List.of("read", "restore")));
        scenarios.add(recipes("recipes", "write", "level-1", "read"));
        if (release.isAtLeast("0.2")) {
            scenarios.add(
                    new Scenario("compacted-log", LogData.class, "write-compacted-backup", List.of("read", "restore")));
            scenarios.add(recipes("level-2-recipes", "write", "level-2", "read"));
        } else {
            scenarios.add(new Scenario("compacted-log", LogData.class, "write-compacted", List.of("read")));
        }
        if (release.isAtLeast("0.3")) {
            List<String> reads = List.of("read", "restore", "restore-advanced", "recover");
            scenarios.add(new Scenario("random-numbers", RandomData.class, "write", reads));
            scenarios.add(recipes("quotas-and-sessions", "write", "level-3", "read", "restore"));
            scenarios.add(recipes("checkpoints", "write", "on-disk", "read", "restore"));
            scenarios.add(recipes("live-directories", "write-log-only", "on-disk", "read"));
        }
        if (release.isAtLeast("0.4")) {
            scenarios.add(recipes("level-4-recipes", "write", "level-4", "read"));
            scenarios.add(recipes("halts", "write", "halts", "read"));
            scenarios.add(new Scenario("versions", VersionData.class, "write", List.of("read", "restore")));
        }
        if (release.isAtLeast("0.5")) {
            scenarios.add(recipes("services", "write", "services" + transactionalSets(), "read", "restore"));
            // The second read replays a log in which the first may have raised the protocol level.
            scenarios.add(
                    recipes("service-log", "write-log-only", "service-skips" + transactionalSets(), "read", "read"));
        }
        if (release.isAtLeast("0.7")) {
            scenarios.add(new Scenario("driver", DriverData.class, "write", List.of("read", "restore")));
            scenarios.add(new Scenario("driver-log", DriverData.class, "write-log-only", List.of("read")));
            scenarios.add(new Scenario("driver-stopped", DriverData.class, "write-and-stop", List.of("read")));
        }
        return scenarios;
    }

    private static Scenario recipes(String name, String write, String sets, String... reads) {
        List<String> readArguments = new ArrayList<>();
        for (String read : reads) {
            readArguments.add(read + " " + sets);
        }
        return new Scenario(name, RecipeData.class, write + " " + sets, readArguments);
    }

    /** Transactional services share the other services' member, because starting its processes takes most of the time. */
    private String transactionalSets() {
        if (release.isAtLeast("0.7")) {
            return ",transactions,indexes,agendas";
        }
        return release.isAtLeast("0.6") ? ",transactions" : "";
    }

    private void write(Sandbox sandbox) throws IOException, InterruptedException {
        List<String> tar = new ArrayList<>(
                List.of("tar", "-cJf", file(), "-C", sandbox.path("").toString()));
        for (Scenario scenario : scenarios()) {
            scenario.writeWith(release, sandbox);
            tar.add(scenario.name());
        }
        Repository.run(tar.toArray(String[]::new));
    }

    void unpack(Sandbox sandbox) throws IOException, InterruptedException {
        Repository.run(
                "tar", "--no-same-owner", "-xJf", file(), "-C", sandbox.path("").toString());
    }

    private String file() {
        return Repository.gateFile("archives/" + release.name() + ".tar.xz").toString();
    }
}
