package dev.pando.runtime.node;

import dev.pando.MachineHaltedException;
import dev.pando.MemberEvent;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.runtime.context.ForwardingConnection;
import dev.pando.runtime.context.Rejections;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Wraps an inbound connection at protocol level 1, and rewrites outgoing packets into what that level can express. Used
 * on the threads that use the wrapped connection.
 */
final class LevelOneConnection extends ForwardingConnection {
    LevelOneConnection(Connection connection) {
        super(connection);
    }

    @Override
    public boolean send(long group, Packet packet) {
        return forward(packet, rewritten -> connection.send(group, rewritten));
    }

    @Override
    public boolean gather(long group, Packet packet) {
        return forward(packet, rewritten -> connection.gather(group, rewritten));
    }

    private static boolean forward(Packet packet, Predicate<Packet> sender) {
        if (packet instanceof Packet.CommandResults results) {
            return forward(results, sender);
        }
        if (packet instanceof Packet.Compacted compacted) {
            return sender.test(
                    Rejections.response(compacted.requestId(), Packet.Refusal.Code.INVALID, compacted.detail()));
        }
        return sender.test(packet instanceof Packet.StatusReply status ? rewrite(status) : packet);
    }

    private static Packet.StatusReply rewrite(Packet.StatusReply status) {
        return status.withoutMachineDetails()
                .withEvents(status.vitals().events().stream()
                        .map(LevelOneConnection::rewrite)
                        .toList());
    }

    /** Reports a divergence as a failure, because the receiver would drop an event of a kind that it does not know. */
    private static Packet.MemberEvent rewrite(Packet.MemberEvent event) {
        if (!event.kind().equals(MemberEvent.Kind.DIVERGED.name())) {
            return event;
        }
        String kind = MemberEvent.Kind.FAILURE.name();
        return new Packet.MemberEvent(event.number(), event.atMs(), kind, event.term(), event.about(), event.detail());
    }

    /** Sends the final outcomes, and reports a halt as a rejection, which makes the client try another member. */
    private static boolean forward(Packet.CommandResults results, Predicate<Packet> sender) {
        boolean isSent = true;
        MachineHaltedException lastHalt = null;
        List<byte[]> run = new ArrayList<>();
        long next = results.firstSequence();
        for (byte[] outcome : results.outcomes()) {
            MachineHaltedException halt = CommandOutcome.haltIn(outcome);
            if (halt == null) {
                run.add(CommandOutcome.atLevelOne(outcome));
            } else {
                isSent &= sendRun(results.session(), next, run, sender);
                run = new ArrayList<>();
                lastHalt = halt;
            }
            next++;
        }
        isSent &= sendRun(results.session(), next, run, sender);
        if (lastHalt != null) {
            Packet.Refusal halted =
                    new Packet.Refusal(Packet.Refusal.Code.HALTED, null, String.valueOf(lastHalt.getMessage()));
            isSent &= sender.test(new Packet.AppendRefused(results.session(), 0, halted, 0));
        }
        return isSent;
    }

    /** @param end the sequence number after the run */
    private static boolean sendRun(long session, long end, List<byte[]> run, Predicate<Packet> sender) {
        return run.isEmpty() || sender.test(new Packet.CommandResults(session, end - run.size(), run));
    }
}
