package dev.pando.cli.output;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.MachinesStatus.Versions;
import dev.pando.Status;
import dev.pando.cli.support.TerminalText;
import dev.pando.http.status.StatusJson;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Renders the state machines of the member that reported a status, as text or JSON. */
final class MachinesReport {
    private final Status status;
    private final MachinesStatus machines;
    private final @Nullable String group;

    MachinesReport(Status status, MachinesStatus machines, @Nullable String group) {
        this.status = status;
        this.machines = machines;
        this.group = group;
    }

    ObjectNode json() {
        ObjectNode node = Json.object();
        node.put("member", status.self().toString());
        node.put("appliedIndex", machines.appliedIndex());
        node.put("haltedIndex", machines.haltedIndex());
        node.put("trouble", machines.trouble());
        ArrayNode details = node.putArray("details");
        for (MachineStatus machine : machines.details()) {
            details.add(StatusJson.machine(status, Optional.ofNullable(group), machine, /* mayRead= */ true));
        }
        return node;
    }

    /** Returns the text for the status summary. It includes a halt only if the member reports no details. */
    String summary() {
        boolean showsHalt = machines.haltedIndex() != 0 && machines.details().isEmpty();
        return "of " + status.self().brief() + ": applied up to " + machines.appliedIndex()
                + (showsHalt ? "; halted. " + TerminalText.escape(machines.trouble()) : "");
    }

    /** Returns a table and a paragraph per halt or postponement, each followed by a blank line; empty without details. */
    String details() {
        if (machines.details().isEmpty()) {
            return "";
        }
        TextTable table = new TextTable(List.of("state machine", "kind", "state"));
        StringBuilder halts = new StringBuilder();
        for (MachineStatus machine : machines.details()) {
            String name = TerminalText.escape(machine.name());
            String kind = machine.kind().isEmpty() ? "-" : TerminalText.escape(machine.kind());
            if (machine.haltedIndex() == 0) {
                table.row(List.of(name, kind, machine.state()));
                if (!machine.trouble().isEmpty()) {
                    halts.append("%s: %s%n%n".formatted(name, TerminalText.escape(machine.trouble())));
                }
            } else {
                table.row(List.of(name, kind, Colours.ofThisProcess().error("halted at " + machine.haltedIndex())));
                halts.append("%s: %s%n%s%n%n".formatted(name, TerminalText.escape(machine.trouble()), advice(machine)));
            }
        }
        return table + System.lineSeparator() + versions() + halts;
    }

    private String advice(MachineStatus machine) {
        return switch (machine.remedy()) {
            case "skip" -> "If a command causes this on every member, skip it with `" + command(machine) + "`.";
            case "postpone-deadline" ->
                "If the deadline fails on every member, gain time for a fix with `" + command(machine) + " --for 1h`.";
            case "restart" -> "Remove the cause, and restart the member.";
            case "replace-state" -> "Remove the cause, and run the alarm's command.";
            default -> "The member resumes once it has copied a healthy leader's snapshot.";
        };
    }

    private String command(MachineStatus machine) {
        return StatusJson.haltCommand(status, Optional.ofNullable(group), machine);
    }

    /** Returns a paragraph with a line for each state machine that has a version; empty if none has. */
    private String versions() {
        StringBuilder lines = new StringBuilder();
        for (MachineStatus machine : machines.details()) {
            Versions versions = machine.versions();
            if (!versions.equals(Versions.NONE)) {
                List<String> awaited = versions.awaited().stream()
                        .map(member -> StatusReport.named(status, member))
                        .toList();
                lines.append(String.format(
                        Locale.ROOT,
                        "%s: version %d is active, and %s supports %d%s.%n",
                        TerminalText.escape(machine.name()),
                        versions.active(),
                        status.self().brief(),
                        versions.supported(),
                        awaited.isEmpty() ? "" : "; waiting for " + String.join(", ", awaited)));
            }
        }
        return lines.isEmpty() ? "" : lines + System.lineSeparator();
    }
}
