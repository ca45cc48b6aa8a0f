package dev.pando.runtime.authorization;

import dev.pando.Authorizer;
import dev.pando.MemberEvent;
import dev.pando.status.FailureReports;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A caller may be allowed to see a member's status, but not a state machine's data. The messages about halts (the
 * status calls them {@code trouble}), failures and divergences may quote that data. This class replaces them, before
 * {@link RequestGate} lets the status go to such a caller.
 */
public final class StatusRedaction {
    private static final String HIDDEN = "The details need the role 'read'. They are also in the member's log.";
    private static final Set<String> QUOTING_EVENTS =
            Set.of(MemberEvent.Kind.FAILURE.name(), MemberEvent.Kind.DIVERGED.name());

    private StatusRedaction() {}

    /** @param mayRead tests a state machine's name, or {@link Authorizer#ALL} */
    static Packet.StatusReply apply(Packet.StatusReply status, Predicate<String> mayRead) {
        if (mayRead.test(Authorizer.ALL)) {
            return status;
        }
        Packet.StatusReply redacted = status.withEvents(status.vitals().events().stream()
                .map(event -> mayQuoteData(event) ? withoutDetail(event) : event)
                .toList());
        Packet.MachinesStatus machines = status.machines();
        if (machines == null) {
            return redacted;
        }
        List<Packet.MachineStatus> details = machines.details().stream()
                .map(machine -> redact(machine, mayRead))
                .toList();
        // The summary stays only if it repeats a message that the caller may read.
        boolean isTroubleVisible = machines.trouble().isEmpty()
                || details.stream().anyMatch(machine -> machine.trouble().equals(machines.trouble()));
        String trouble = isTroubleVisible ? machines.trouble() : HIDDEN;
        return redacted.withMachines(
                new Packet.MachinesStatus(machines.appliedIndex(), machines.haltedIndex(), trouble, details));
    }

    private static Packet.MachineStatus redact(Packet.MachineStatus status, Predicate<String> mayRead) {
        if (status.trouble().isEmpty() || mayRead.test(status.machine().name())) {
            return status;
        }
        return new Packet.MachineStatus(
                status.machine(),
                status.state(),
                status.haltedIndex(),
                HIDDEN,
                status.activeVersion(),
                status.awaited());
    }

    private static boolean mayQuoteData(Packet.MemberEvent event) {
        return QUOTING_EVENTS.contains(event.kind()) || FailureReports.isReport(event);
    }

    private static Packet.MemberEvent withoutDetail(Packet.MemberEvent event) {
        return new Packet.MemberEvent(event.number(), event.atMs(), event.kind(), event.term(), event.about(), HIDDEN);
    }
}
