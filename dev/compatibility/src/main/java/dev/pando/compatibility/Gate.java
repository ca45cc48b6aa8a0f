package dev.pando.compatibility;

import dev.pando.compatibility.api.ApiCheck;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.hosts.HostDataCheck;
import dev.pando.compatibility.hosts.HostUpgradeCheck;
import dev.pando.compatibility.mistakes.MismatchedJoinCheck;
import dev.pando.compatibility.mistakes.MixedLogCheck;
import dev.pando.compatibility.storage.StoredDataCheck;
import dev.pando.compatibility.surface.SurfaceCheck;
import dev.pando.compatibility.upgrade.LogWorkload;
import dev.pando.compatibility.upgrade.MapWorkload;
import dev.pando.compatibility.upgrade.UpgradeCheck;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the checks and reports their results. Started by {@code dev/compatibility/run}, which supplies the builds. */
@Command(name = "dev/compatibility/run")
public final class Gate implements Callable<Integer> {
    private static final int PARALLEL_CHECKS = 2;

    private final Map<String, Check> checks;
    private final PrintWriter out;

    @Option(names = "--current", required = true)
    private Path current = Path.of("");

    @Option(names = "--work", required = true)
    private Path work = Path.of("");

    @Option(names = "--release", required = true)
    private List<Path> releases = new ArrayList<>();

    @Parameters(paramLabel = "CHECK")
    private List<String> selected = new ArrayList<>();

    Gate(Map<String, Check> checks, PrintWriter out) {
        this.checks = checks;
        this.out = out;
    }

    public static void main(String[] args) {
        Map<String, Check> checks = new LinkedHashMap<>(); // the slowest first
        checks.put("surface", new SurfaceCheck());
        checks.put("upgrade-hosts", new HostUpgradeCheck());
        checks.put("upgrade-log", new UpgradeCheck(new LogWorkload()));
        checks.put("upgrade-map", new UpgradeCheck(new MapWorkload()));
        checks.put("stored-data", new StoredDataCheck());
        checks.put("host-data", new HostDataCheck());
        checks.put("mismatched-join", new MismatchedJoinCheck());
        checks.put("mixed-log", new MixedLogCheck());
        checks.put("api", new ApiCheck());
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        System.exit(new CommandLine(new Gate(checks, out)).execute(args));
    }

    @Override
    public Integer call() throws InterruptedException, ExecutionException {
        List<String> names = selected.isEmpty() ? List.copyOf(checks.keySet()) : selected;
        if (names.isEmpty() || !checks.keySet().containsAll(names)) {
            out.println("Cannot run the checks " + names + "; choose from " + checks.keySet() + ".");
            return CommandLine.ExitCode.USAGE;
        }
        List<Callable<Boolean>> runs = new ArrayList<>();
        for (Path release : releases) {
            checks.forEach((name, check) -> {
                if (names.contains(name) && check.appliesTo(new Build(release))) {
                    runs.add(() -> run(name, check, new Build(release)));
                }
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_CHECKS);
        int passed = 0;
        try {
            for (Future<Boolean> run : threads.invokeAll(runs)) {
                passed += run.get() ? 1 : 0;
            }
        } finally {
            threads.shutdownNow();
        }
        out.println(passed + " of " + runs.size() + " compatibility checks passed.");
        return passed == runs.size() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private boolean run(String name, Check check, Build release) {
        long startNanos = System.nanoTime();
        Path directory = work.resolve(name + "-" + release.name());
        Check.Result result;
        try (Sandbox sandbox = new Sandbox(directory)) {
            result = check.run(release, new Build(current), sandbox);
        } catch (Exception e) {
            result = new Check.Result("did not finish", List.of(e.toString()));
        }
        boolean passed = result.problems().isEmpty();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        StringBuilder report = new StringBuilder("%s %s against %s (%d s): %s"
                .formatted(passed ? "PASS" : "FAIL", name, release.name(), seconds, result.summary()));
        result.problems().forEach(problem -> report.append("\n  - ").append(problem));
        if (!passed) {
            report.append("\n  Data and process logs: ").append(directory);
        }
        out.println(report);
        return passed;
    }
}
