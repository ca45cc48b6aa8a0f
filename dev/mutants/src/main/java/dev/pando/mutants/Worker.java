package dev.pando.mutants;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs one detector in a child process, in which a mutant's classes override the real ones. Standard output carries
 * only the {@link WorkerReport}; all other output goes to standard error.
 */
final class Worker {
    private static final List<String> SCENARIO_PACKAGES =
            List.of("dev.pando.testkit.world.", "dev.pando.campaigns.hosts.");

    private Worker() {}

    public static void main(String[] args) {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        System.setOut(System.err);
        run(List.of(args), new WorkerReport(out));
        Runtime.getRuntime().halt(0); // tests may have left threads behind
    }

    private static void run(List<String> args, WorkerReport report) {
        switch (Detector.valueOf(args.get(0))) {
            case EXPLORATION ->
                ExploringWorker.run(args.get(1), Long.parseLong(args.get(2)), Integer.parseInt(args.get(3)), report);
            case SIMULATION ->
                SimulatingWorker.run(
                        Long.parseLong(args.get(1)),
                        Long.parseLong(args.get(2)),
                        Integer.parseInt(args.get(3)),
                        SimulationMode.valueOf(args.get(4)).options(),
                        report);
            case SCENARIOS -> RuleTestWorker.run(Path.of(args.get(1)), SCENARIO_PACKAGES, args.get(2), report);
            case RULE_TESTS -> RuleTestWorker.run(Path.of(args.get(1)), List.of(""), args.get(2), report);
        }
    }
}
