package dev.pando.cli.remote;

import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.StatusReport;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = {
            "Shows how the cluster is doing, as its leader sees it, or the member that answers first where nobody leads.",
            "With --json: one object with clusterId, member (who says so), term, leader, commitIndex, appliedIndex,"
                    + " lastIndex, canCommit, obstacle (why nothing would be committed now), spareVoters (how many may"
                    + " be lost so that the others still commit), protocolLevel (the protocol level that the cluster has reached),"
                    + " members with id, address, role, state, matchIndex, lag"
                    + " (entries behind the leader), percent (of the log that it has), lastContactMs (since the leader"
                    + " heard from it), roundTripMicros and protocolLevel (the highest that it knows), machines where there are some, vitals (what the member measures of"
                    + " itself), and events (the latest elections, changes of the membership and troubles). What is not"
                    + " known is null. docs/observability.md tells the rest."
        })
public final class StatusCommand implements Callable<Integer> {
    /** To the upper left corner; each line then replaces what was there, so that nothing flickers. */
    private static final String HOME = "\u001b[H";

    private static final String REST_OF_LINE = "\u001b[K";
    private static final String REST_OF_SCREEN = "\u001b[J";

    private final CliContext environment;

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Option(
            names = "--watch",
            arity = "0..1",
            paramLabel = "TIME",
            fallbackValue = "1s",
            converter = DurationConverter.class,
            description = "Say it again and again, every second or as often as said, with rates, until interrupted.")
    private @Nullable Duration interval;

    public StatusCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        try (PandoClient connected = client.connect(environment.library())) {
            Status status = connected.status();
            print(status, null);
            while (interval != null && !environment.out().checkError()) {
                boolean unused = new CountDownLatch(1).await(interval.toNanos(), TimeUnit.NANOSECONDS);
                if (!json && !environment.terminal()) {
                    environment.out().println();
                }
                Status next = connected.status();
                print(next, next.self().equals(status.self()) ? status : null);
                status = next;
            }
        }
        return ExitCode.OK.code();
    }

    private void print(Status status, @Nullable Status before) {
        if (json) {
            environment.out().println(Json.line(StatusReport.json(status)));
        } else if (interval != null && environment.terminal()) {
            String end = System.lineSeparator();
            String text = StatusReport.text(status, before).replace(end, REST_OF_LINE + end);
            environment.out().print(HOME + text + REST_OF_SCREEN);
        } else {
            environment.out().print(StatusReport.text(status, before));
        }
        environment.out().flush();
    }
}
