package dev.pando.cli.remote;

import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.options.FullDiskTimeout;
import dev.pando.cli.options.MemberSelector;
import dev.pando.cli.output.Colours;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.StatusReport;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.FollowingCommand;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = {
            "Shows the cluster's status as seen by the leader or, if there is none, by the first member"
                    + " that responds.",
            "With --json: one object with clusterId, member (the reporting member), term, leader,"
                    + " commitIndex, appliedIndex, lastIndex, canCommit, obstacle (why commits are blocked),"
                    + " spareVoters (voter failures tolerated), protocolLevel, alarms (each with"
                    + " kind, members, message and command), failures (ongoing, each with kind, member and message),"
                    + " members, machines (state machines,"
                    + " if any, each under details), vitals (metrics) and events (recent elections, membership changes and faults)."
                    + " Each member has id, address, role, state, matchIndex, lag (entries behind the leader),"
                    + " percent (of the log replicated), lastContactMs, roundTripMicros and protocolLevel"
                    + " (highest supported). The status and each member also have access, with mode, hash, problem"
                    + " and denials. With the JDBC driver, writeLock has holder, heldMs and waiting. Unknown values are null. See docs/operations/monitoring.md."
        })
public final class StatusCommand extends ReportingCommand implements FollowingCommand {
    /** Moves the cursor to the top left. Overwriting each line instead of clearing the screen avoids flicker. */
    private static final String HOME = "\u001b[H";

    private static final String REST_OF_LINE = "\u001b[K";
    private static final String REST_OF_SCREEN = "\u001b[J";

    @Option(
            names = "--watch",
            arity = "0..1",
            paramLabel = "TIME",
            fallbackValue = "1s",
            converter = DurationConverter.class,
            description = "Refresh at this interval and show rates, until interrupted. TIME defaults to 1s.")
    private @Nullable Duration interval;

    @Option(
            names = "--wait-to-stop",
            paramLabel = MemberSelector.LABEL,
            description = "First wait until this member can be stopped: every other voter is healthy and has caught up."
                    + " While an alarm disputes a result, only a witness or a halted member can be stopped."
                    + " Exits with 4 if the cluster has no quorum for --timeout." + FullDiskTimeout.HELP
                    + " ID is " + MemberSelector.DESCRIPTION)
    private @Nullable String stopping;

    public StatusCommand(CliContext environment) {
        super(environment);
    }

    @Override
    public boolean follows() {
        return interval != null;
    }

    @Override
    void run() throws InterruptedException {
        try (PandoClient connected = connect()) {
            Status status = stopping == null
                    ? connected.status()
                    : SafeStop.await(
                            connected,
                            client.asFlags(),
                            stopping,
                            client.timeout(),
                            new FullDiskTimeout(spec, environment, stopping, client.timeout()),
                            environment.err());
            print(status, null, WriteLockReport.of(connected, status));
            while (interval != null && !environment.out().checkError()) {
                boolean unused =
                        new CountDownLatch(1).await(TimeUnit.NANOSECONDS.convert(interval), TimeUnit.NANOSECONDS);
                if (!json && !environment.outIsTerminal()) {
                    environment.out().println();
                }
                Status next = connected.status();
                print(next, next.self().equals(status.self()) ? status : null, WriteLockReport.of(connected, next));
                status = next;
            }
        }
    }

    private void print(Status status, @Nullable Status before, WriteLockReport lock) {
        if (json) {
            environment
                    .out()
                    .println(Json.line(lock.addTo(StatusReport.json(status, client.group(), client.asFlags()))));
        } else if (interval != null && environment.outIsTerminal()) {
            environment.unescapedOut().print(HOME);
            text(status, before, lock).lines().forEach(line -> {
                Colours.print(environment, line);
                environment.unescapedOut().println(REST_OF_LINE);
            });
            environment.unescapedOut().print(REST_OF_SCREEN);
        } else {
            Colours.print(environment, text(status, before, lock));
        }
        environment.out().flush();
    }

    private String text(Status status, @Nullable Status before, WriteLockReport lock) {
        return StatusReport.text(status, client.group(), client.asFlags(), before) + lock.text();
    }
}
