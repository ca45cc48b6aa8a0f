package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Alarm;
import dev.pando.Members;
import dev.pando.OutcomeUnknownException;
import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.cli.options.MemberSelector;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MemberState;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "replace-state",
        description = {
            "Discards the state of a member's state machines, and copies the leader's. This settles the alarms about"
                    + " that member. Remove the cause of the divergence first. Waits until the copy"
                    + " is complete, however"
                    + " long that takes. ",
            "With --json: one object with member (the id), address and replaced (true or false)."
        })
public final class ReplaceStateCommand extends ReportingCommand {
    private static final int POLL_MS = 1000;

    /** After a long copy, the leader's status may show the member as halted or stuck for a few more polls. */
    private static final int SETTLING_POLLS = 15;

    @Option(
            names = "--yes",
            description = "Replace the state even if no majority has outvoted the member. Without this option, such a"
                    + " member is left unchanged.")
    private boolean isConfirmed;

    @Parameters(paramLabel = "MEMBER", description = "The member whose state is wrong: " + MemberSelector.DESCRIPTION)
    private String name = "";

    public ReplaceStateCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() throws InterruptedException {
        try (PandoClient connected = connect()) {
            Status status = connected.status();
            MemberSelector member = MemberSelector.find(name, Members.of(status));
            boolean replaces = isConfirmed || SafeStop.isOutvoted(status, member.id());
            if (isIn(status, member.id(), Set.of(MemberState.UNREACHABLE))) {
                throw new CommandException(
                        ExitCode.UNREACHABLE,
                        "member " + member + " does not respond; nothing was changed. Start it first.");
            }
            if (replaces) {
                replace(connected, member);
            }
            ObjectNode result = Json.object()
                    .put("member", member.id().toString())
                    .put("address", member.address())
                    .put("replaced", replaces);
            String text = replaces
                    ? "the state of member " + member + " is replaced"
                    : "nothing was changed, because no majority has outvoted member " + member
                            + "; add --yes to discard its state permanently";
            report(result, text);
            if (replaces && !json) {
                environment.println("if that member still runs the release that diverged, roll it back now, and"
                        + " do not continue the rollout");
            }
        }
    }

    /** A large copy outlasts the client's timeout. A retry could start a second copy, so this watches the first one. */
    private void replace(PandoClient connected, MemberSelector member) throws InterruptedException {
        try {
            runOnMachine(() -> connected.replaceState(member.id()));
        } catch (CommandException e) {
            if (!(e.getCause() instanceof OutcomeUnknownException)
                    || !isIn(connected.status(), member.id(), Set.of(MemberState.REPAIRING))) {
                throw e;
            }
            environment.err().println("waiting for member " + member + " to copy the leader's state");
            if (!awaitCopy(connected, member.id())) {
                throw e;
            }
        }
    }

    /** Returns whether the copy has succeeded. A member that restarts gives up its copy. */
    private static boolean awaitCopy(PandoClient connected, MemberId id) throws InterruptedException {
        int pollsLeft = SETTLING_POLLS;
        while (pollsLeft > 0) {
            boolean unused = new CountDownLatch(1).await(POLL_MS, TimeUnit.MILLISECONDS);
            Status status = connected.status();
            boolean isNamed = status.alarms().stream()
                    .filter(alarm -> alarm.kind() != Alarm.Kind.RECOVERY_CONFLICT)
                    .anyMatch(alarm -> alarm.members().contains(id));
            if (isIn(status, id, Set.of(MemberState.UNREACHABLE))) {
                return false;
            }
            if (!isNamed && isIn(status, id, Set.of(MemberState.OK, MemberState.REPLAYING))) {
                return true;
            }
            boolean mayBeCopying = isIn(
                    status,
                    id,
                    Set.of(MemberState.REPAIRING, MemberState.PROBING, MemberState.CATCHING_UP, MemberState.UNKNOWN));
            pollsLeft = mayBeCopying ? SETTLING_POLLS : pollsLeft - 1;
        }
        return false;
    }

    private static boolean isIn(Status status, MemberId id, Set<MemberState> states) {
        return status.members().stream()
                .anyMatch(member -> member.id().equals(id) && states.contains(MemberState.of(member.state())));
    }
}
