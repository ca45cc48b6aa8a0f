package dev.pando.lab;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandProvider;
import dev.pando.lab.bench.BenchCommand;
import dev.pando.lab.bench.JoinBenchCommand;
import dev.pando.lab.bench.SnapshotBenchCommand;
import dev.pando.lab.chaos.ChaosCommand;
import dev.pando.lab.demo.DemoCommand;
import dev.pando.lab.sim.ExploreCommand;
import dev.pando.lab.sim.SimCommand;
import java.util.List;
import picocli.CommandLine;

/** Adds this module's commands to {@code pando}. */
public final class LabCommands implements CommandProvider {
    @Override
    public List<String> names() {
        return List.of("demo", "chaos", "bench", "sim", "explore");
    }

    @Override
    public CommandLine create(String name, CliContext environment) {
        return switch (name) {
            case "demo" -> new CommandLine(new DemoCommand(environment));
            case "chaos" -> new CommandLine(new ChaosCommand(environment));
            case "bench" ->
                new CommandLine(new BenchCommand(environment))
                        .addSubcommand(new SnapshotBenchCommand(environment))
                        .addSubcommand(new JoinBenchCommand(environment));
            case "sim" -> new CommandLine(new SimCommand(environment));
            case "explore" -> new CommandLine(new ExploreCommand(environment));
            default -> throw new IllegalStateException("There is no command " + name + ".");
        };
    }

    @Override
    public String overview() {
        return """
            Test:
              demo         Run a local cluster through a crash and membership changes
              bench        Measure throughput and latency
              chaos        Inject faults into real processes and check the results
              sim          Simulate whole clusters under random faults
              explore      Model-check the Raft core
            """;
    }
}
