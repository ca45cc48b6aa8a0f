package dev.pando.cli.remote;

import dev.pando.Alarm;
import dev.pando.PandoClient;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "dismiss-alarm",
        description = {
            "Ends the alarm about a disputed result, and keeps every member's state. The next result that differs"
                    + " raises the alarm again. It does not end the alarm about an outvoted member,"
                    + " which needs `pando replace-state`.",
            "Also ends the alarm about a conflict with a recovered cluster, until the two clusters meet again.",
            "With --json: one object with dismissed (true)."
        })
public final class DismissAlarmCommand extends ReportingCommand {

    public DismissAlarmCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        List<Alarm> alarms;
        try (PandoClient connected = connect()) {
            alarms = connected.status().alarms();
            runOnAlarm(connected::dismissAlarm);
        }
        String text =
                alarms.isEmpty() ? "there is no alarm" : "the alarm is dismissed, and every member keeps its state";
        report(Json.object().put("dismissed", true), text);
        if (alarms.stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.RECOVERY_CONFLICT)) {
            environment
                    .err()
                    .println("this stops neither cluster, and the alarm returns if both still run: either stop the"
                            + " recovered cluster's members first, or run `pando give-up-old` through one of them");
        }
    }
}
