package dev.pando.compatibility;

import dev.pando.compatibility.api.ApiCheck;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.hosts.FleetUpgradeCheck;
import dev.pando.compatibility.hosts.HostDataCheck;
import dev.pando.compatibility.storage.AccessFileCheck;
import dev.pando.compatibility.storage.ClusterDataCheck;
import dev.pando.compatibility.storage.FleetDataCheck;
import dev.pando.compatibility.storage.MixedLogCheck;
import dev.pando.compatibility.storage.StoredDataCheck;
import dev.pando.compatibility.upgrade.ApplicationUpgradeCheck;
import dev.pando.compatibility.upgrade.ArchiveUpgradeCheck;
import dev.pando.compatibility.upgrade.DriverUpgradeCheck;
import dev.pando.compatibility.upgrade.LockUpgradeCheck;
import dev.pando.compatibility.upgrade.LogWorkload;
import dev.pando.compatibility.upgrade.MapWorkload;
import dev.pando.compatibility.upgrade.MixedResultsCheck;
import dev.pando.compatibility.upgrade.OldPeersCheck;
import dev.pando.compatibility.upgrade.PolicyUpgradeCheck;
import dev.pando.compatibility.upgrade.RocksUpgradeCheck;
import dev.pando.compatibility.upgrade.RollingOptionsCheck;
import dev.pando.compatibility.upgrade.ServiceUpgradeCheck;
import dev.pando.compatibility.upgrade.TransactionUpgradeCheck;
import dev.pando.compatibility.upgrade.UpgradeCheck;
import dev.pando.compatibility.upgrade.VersionUpgradeCheck;
import dev.pando.compatibility.upgrade.WitnessUpgradeCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs the checks and reports their results. Started by {@code dev/compatibility/run}, which supplies the builds. The
 * comment of each check's class says what must hold. No check covers:
 *
 * <ul>
 *   <li>The names of commands, options, routes and metrics, the structure of JSON output, Flight Recorder events, the
 *       console, and the starter's health details.
 *   <li>Stored queue delays, lock waiters without a session, custom log stores, a state machine's move from the heap to
 *       disk, the origin of its initial files, records of a full disk, alarms and quarantines.
 *   <li>A fleet's unfinished operations and {@code former.metadata}, merged or rebuilt fleets, services in a fleet, and
 *       the directory of a standalone host of 0.3 or later.
 *   <li>Expired request keys, an index that is being built, and the last run of a repeating job.
 *   <li>The deadlines, own snapshot codec and clients of another version of a service that is not transactional.
 *   <li>A transactional service's import, failed migration, move to RocksDB, and calls in flight during a restart.
 *   <li>The JDBC driver's import, a stored lock that has waiters, and a crash while versions are mixed.
 *   <li>Mixed versions with queues, counters, elections, a fleet's access policy, or hosts with state on disk.
 * </ul>
 */
@Command(name = "dev/compatibility/run")
public final class Gate implements Callable<Integer> {
    /** A check often waits for a disk or a timer, so three keep two cores busy. */
    private static final int PARALLEL_CHECKS = 3;

    /** Ends a check that loops. Each single wait has a shorter timeout. */
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(15);

    private final Map<String, Check> checks;
    private final Duration timeout;
    private final PrintWriter out;

    @Option(names = "--current", required = true)
    private Path current = Path.of("");

    @Option(names = "--work", required = true)
    private Path work = Path.of("");

    /** Oldest first. */
    @Option(names = "--release", required = true)
    private List<Path> releases = new ArrayList<>();

    @Option(names = "--list")
    private boolean isListing;

    @Parameters(paramLabel = "CHECK[@RELEASE]")
    private List<String> selectors = new ArrayList<>();

    /** One check against one release. */
    private record Run(String name, Check check, Build release) {
        String id() {
            return name + "@" + release.name();
        }

        boolean matches(String selector) {
            return selector.equals(name) || selector.equals(id());
        }
    }

    Gate(Map<String, Check> checks, Duration timeout, PrintWriter out) {
        this.checks = checks;
        this.timeout = timeout;
        this.out = out;
    }

    public static void main(String[] args) {
        Map<String, Check> checks = new LinkedHashMap<>(); // the slowest first
        checks.put("upgrade-transactions", new TransactionUpgradeCheck());
        checks.put("upgrade-fleet", new FleetUpgradeCheck());
        checks.put("upgrade-services", new ServiceUpgradeCheck());
        checks.put("upgrade-driver", new DriverUpgradeCheck());
        checks.put("upgrade-map", new UpgradeCheck(new MapWorkload()));
        checks.put("upgrade-log", new UpgradeCheck(new LogWorkload()));
        checks.put("upgrade-archive", new ArchiveUpgradeCheck());
        checks.put("upgrade-locks", new LockUpgradeCheck());
        checks.put("upgrade-witness", new WitnessUpgradeCheck());
        checks.put("upgrade-policy", new PolicyUpgradeCheck());
        checks.put("fleet-recovery-data", FleetDataCheck.ofRecoveries());
        checks.put("fleet-data", FleetDataCheck.ofMetadata());
        checks.put("stored-data", new StoredDataCheck());
        checks.put("cluster-data", new ClusterDataCheck());
        checks.put("host-data", new HostDataCheck());
        checks.put("mixed-results", new MixedResultsCheck());
        checks.put("upgrade-application", new ApplicationUpgradeCheck());
        checks.put("upgrade-versions", new VersionUpgradeCheck());
        checks.put("upgrade-rocksdb", new RocksUpgradeCheck());
        checks.put("upgrade-options", new RollingOptionsCheck());
        checks.put("old-peers", new OldPeersCheck());
        checks.put("mixed-log", new MixedLogCheck());
        checks.put("access-file", new AccessFileCheck());
        checks.put("api", new ApiCheck());
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        System.exit(new CommandLine(new Gate(checks, CHECK_TIMEOUT, out)).execute(args));
    }

    @Override
    public Integer call() throws InterruptedException, ExecutionException {
        List<Run> possible = possibleRuns();
        List<String> unknown = selectors.stream()
                .filter(selector -> possible.stream().noneMatch(run -> run.matches(selector)))
                .toList();
        if (possible.isEmpty() || !unknown.isEmpty()) {
            List<String> ids = possible.stream().map(Run::id).toList();
            out.println("Cannot run the checks " + unknown + "; choose from " + ids + ".");
            return CommandLine.ExitCode.USAGE;
        }
        List<Run> selected = possible.stream()
                .filter(run -> selectors.isEmpty() || selectors.stream().anyMatch(run::matches))
                .toList();
        if (isListing) {
            selected.forEach(run -> out.println(run.id()));
            return CommandLine.ExitCode.OK;
        }
        return runAll(selected);
    }

    private List<Run> possibleRuns() {
        List<Run> runs = new ArrayList<>();
        List<Build> builds = releases.stream().map(Build::new).toList();
        checks.forEach((name, check) -> {
            for (Build release : check.select(builds)) {
                runs.add(new Run(name, check, release));
            }
        });
        return runs;
    }

    private int runAll(List<Run> runs) throws InterruptedException, ExecutionException {
        long startNanos = System.nanoTime();
        List<Callable<Boolean>> tasks = new ArrayList<>();
        runs.forEach(run -> tasks.add(() -> runAndReport(run)));
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_CHECKS);
        int passed = 0;
        try {
            for (Future<Boolean> task : threads.invokeAll(tasks)) {
                passed += task.get() ? 1 : 0;
            }
        } finally {
            threads.shutdownNow();
        }
        out.printf(
                Locale.ROOT,
                "%d of %d compatibility checks passed in %d s.%n",
                passed,
                runs.size(),
                secondsSince(startNanos));
        return passed == runs.size() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private boolean runAndReport(Run run) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Path directory = work.resolve(run.name() + "-" + run.release().name());
        Check.Result result;
        try (Sandbox sandbox = new Sandbox(directory)) {
            result = runWithTimeout(run, sandbox);
            if (!result.problems().isEmpty()) {
                sandbox.dumpThreads();
            }
        }
        boolean passed = result.problems().isEmpty();
        StringBuilder report = new StringBuilder(String.format(
                Locale.ROOT,
                "%s %s (%d s): %s",
                passed ? "PASS" : "FAIL",
                run.id(),
                secondsSince(startNanos),
                result.summary()));
        result.problems().forEach(problem -> report.append("\n  - ").append(problem));
        if (!passed) {
            report.append("\n  Data, process logs and thread dumps: ").append(directory);
        }
        out.println(report);
        return passed;
    }

    private Check.Result runWithTimeout(Run run, Sandbox sandbox) throws InterruptedException {
        FutureTask<Check.Result> task =
                new FutureTask<>(() -> run.check().run(run.release(), new Build(current), sandbox));
        Thread thread = new Thread(task, run.id());
        thread.setDaemon(true);
        thread.start();
        try {
            return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            return unfinished(cause.toString(), cause.getStackTrace());
        } catch (TimeoutException e) {
            return unfinished("timed out after " + timeout.toSeconds() + " s", thread.getStackTrace());
        } finally {
            task.cancel(true);
        }
    }

    /** The gate's own frames tell which step of the check failed. */
    private static Check.Result unfinished(String reason, StackTraceElement[] stack) {
        String frames = Stream.of(stack)
                .filter(frame -> frame.getClassName().startsWith(Gate.class.getPackageName()))
                .map(frame -> "\n      at " + frame)
                .collect(Collectors.joining());
        return new Check.Result("did not finish", List.of(reason + frames));
    }

    private static long secondsSince(long startNanos) {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    }
}
