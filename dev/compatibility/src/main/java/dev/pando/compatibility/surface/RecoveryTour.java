package dev.pando.compatibility.surface;

import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.RunningHost;
import dev.pando.compatibility.programs.HaltingMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Uses the commands that end a halt, and those that repair a fleet or save its data. */
final class RecoveryTour {
    private static final int EXIT_OK = 0;
    private static final int EXIT_TROUBLE = 1;

    private static final String GROUP = "orders";
    private static final long POLL_MS = 100;

    private final CommandRecorder commands;
    private final Surface surface;

    RecoveryTour(CommandRecorder commands, Surface surface) {
        this.commands = commands;
        this.surface = surface;
    }

    void run() throws IOException, InterruptedException {
        visitHalts();
        visitFleets();
    }

    private void visitHalts() throws IOException, InterruptedException {
        Child member =
                commands.program(HaltingMember.class, commands.path("halting").toString());
        String via = member.line();
        member.send(HaltingMember.AT_COMMAND);
        commands.client(via, EXIT_OK, "skip", "--force", member.line());
        member.send(HaltingMember.AT_DEADLINE);
        commands.client(via, EXIT_OK, "postpone-deadline", "--for=1h", member.line());
        member.kill();
    }

    /** Merges two fleets of one host that both have the group, and resolves the conflict. */
    private void visitFleets() throws IOException, InterruptedException {
        RunningHost host = commands.host("merging");
        RunningHost other = commands.host("merged");
        String via = host.address();
        commands.client(via, EXIT_OK, "groups", "create", GROUP, "--replicas=1");
        commands.client(other.address(), EXIT_OK, "groups", "create", GROUP, "--replicas=1");
        String cluster = host.status(GROUP).required("clusterId").asText();

        plan(via, "merge", other.address());
        commands.client(via, EXIT_OK, "groups", "merge", other.address(), "--yes");
        awaitTrouble(host, "group-conflict");
        commands.client(via, EXIT_TROUBLE, "groups", "list");
        Surface ofHost = new Surface();
        new HttpTour(host.http(), ofHost).call(200, "GET /fleet", "", "");
        surface.addAll("host ", ofHost);

        plan(via, "adopt", GROUP, "--cluster=" + cluster);
        commands.client(via, EXIT_OK, "groups", "adopt", GROUP, "--cluster=" + cluster, "--yes");
        commands.client(via, EXIT_OK, "groups", "unfence", via);
        plan(via, "delete", GROUP);
        other.process().kill();
        host.process().kill();

        String data = host.data().toString();
        commands.runAs("recover --lost", EXIT_OK, "recover", "--json", "--data=" + data, "--lost=" + other.address());
        commands.run(EXIT_OK, "export", "--json", data, "--group=" + GROUP, "--to=" + commands.path("exported"));
    }

    /** Runs a subcommand of {@code groups} with {@code --dry-run}. */
    private void plan(String via, String... command) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("groups"));
        arguments.addAll(List.of(command));
        arguments.addAll(List.of("--dry-run", "--json", "--via=" + via, "--timeout=1m"));
        commands.runAs("groups " + command[0] + " --dry-run", EXIT_OK, arguments.toArray(String[]::new));
    }

    private static void awaitTrouble(RunningHost host, String kind) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + Child.TIMEOUT.toNanos();
        while (!host.http()
                .getJson("/fleet")
                .at("/listing/troubles")
                .findValuesAsText("kind")
                .contains(kind)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException(host.process().describe("reported no trouble of the kind " + kind));
            }
            Thread.sleep(POLL_MS);
        }
    }
}
