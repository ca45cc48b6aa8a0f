package dev.pando.client.append;

import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.FailureCause;
import dev.pando.internal.command.InflightWindow;
import dev.pando.internal.limit.OversizedPayloads;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Determines what became of the appends in a session that cannot continue, because the cluster no longer has it or
 * rejected one of its payloads as invalid. Runs on the client's event loop.
 *
 * <p>Each transmission of a payload gets at most one rejection. If all of them were rejected and the payload is not
 * sent again, it never enters the log, whichever members lead. Neither do its successors, since a session's sequence
 * numbers have no gaps. These appends can safely move to a new session. Only earlier ones are in doubt (§6.3).
 */
final class RejectedSession {
    private static final long NONE = Long.MAX_VALUE;

    private final InflightWindow<ClientAppend> window;

    /** For each packet that was not rejected, by its first sequence number: the sequence number after its last. */
    private final TreeMap<Long, List<Long>> packetEnds = new TreeMap<>();

    /** The sequence number of the first payload that was rejected as invalid. */
    private long offender = NONE;

    private String offence = "";

    /** Why the cluster no longer has the session; null if it may still have it. */
    private @Nullable String loss;

    RejectedSession(InflightWindow<ClientAppend> window) {
        this.window = window;
    }

    /** Counts a transmission of each of the packet's payloads. */
    void sent(Packet.Append packet) {
        long first = packet.firstSequence();
        packetEnds
                .computeIfAbsent(first, unused -> new ArrayList<>(1))
                .add(first + packet.payloads().size());
        for (int i = 0; i < packet.payloads().size(); i++) {
            ClientAppend append = window.get(first + i);
            if (append != null) {
                append.transmitted();
            }
        }
    }

    /** Records any rejection. One that is final stops the sending of the appends that it concerns. */
    void received(Packet.AppendRefused refused) {
        if (refused.refusal().code() == Packet.Refusal.Code.DENIED) {
            denied(refused);
            return;
        }
        // The leader may have accepted the packet's payloads before the one that it expects.
        long sequence = Math.max(refused.firstSequence(), refused.expected());
        ClientAppend append = window.get(sequence);
        uncount(refused.firstSequence(), sequence);
        Packet.Refusal refusal = refused.refusal();
        if (refusal.code() == Packet.Refusal.Code.NO_SESSION) {
            loss = refusal.detail();
            window.sendOnlyBefore(0);
        } else if (refusal.code() == Packet.Refusal.Code.INVALID && append != null && sequence < offender) {
            offender = sequence;
            offence = refusal.detail();
            window.sendOnlyBefore(loss == null ? offender : 0);
        }
    }

    /** Ends the session at a payload that exceeds what the connection carries. Earlier transmissions stay in doubt. */
    void cannotSend(Packet.Append packet, int limit) {
        offender = packet.firstSequence();
        offence = OversizedPayloads.reason(packet.payloads().get(0).length, limit);
        window.sendOnlyBefore(offender);
    }

    /** Marks the payloads for which placeholders must be sent. The member has forwarded no payload of the packet. */
    private void denied(Packet.AppendRefused refused) {
        long first = refused.firstSequence();
        long end = uncount(first, first);
        boolean isWholePacket = refused.expected() == 0;
        long from = isWholePacket ? first : refused.expected();
        long to = isWholePacket ? end : from + 1;
        for (long sequence = from; sequence < to; sequence++) {
            ClientAppend append = window.get(sequence);
            if (append != null) {
                append.deny(refused.refusal().detail());
            }
        }
    }

    /**
     * Uncounts a transmission of a packet's payloads from the rejected one on. A rejection does not say which of
     * several packets with the same start it concerns, so it counts for the shortest that contains that payload. No
     * payload is then uncounted more often than it was rejected.
     *
     * @return the sequence number after that packet; 0 if there is none
     */
    private long uncount(long first, long rejected) {
        List<Long> ends = packetEnds.get(first);
        if (ends == null) {
            return 0; // the rejection concerns no payloads, or only acknowledged ones
        }
        Long end = ends.stream().filter(e -> e > rejected).min(Long::compare).orElse(null);
        if (end == null) {
            return 0;
        }
        ends.remove(end);
        if (ends.isEmpty()) {
            packetEnds.remove(first);
        }
        for (long sequence = rejected; sequence < end; sequence++) {
            ClientAppend append = window.get(sequence);
            if (append != null) {
                append.transmissionRejected();
            }
        }
        return end;
    }

    /** Records acknowledgements. Another leader may have accepted the offender, and then the session continues. */
    void acknowledged() {
        // Packets with the same start are forgotten together, or a short one's rejection would count for a long one.
        while (!packetEnds.isEmpty() && Collections.max(packetEnds.firstEntry().getValue()) <= window.first()) {
            packetEnds.pollFirstEntry();
        }
        if (offender != NONE && window.get(offender) == null) {
            offender = NONE;
            window.sendOnlyBefore(loss == null ? NONE : 0);
        }
    }

    boolean isLost() {
        return loss != null;
    }

    /** Returns whether nothing is left to send in the session, so that only late responses can tell more. */
    boolean isOver() {
        return loss != null || window.first() == offender;
    }

    /** Returns whether the oldest unacknowledged append may be in the log. */
    boolean isInDoubt() {
        ClientAppend first = window.get(window.first());
        return first != null && first.mayBeInLog();
    }

    /** Empties the window and fails the appends that are invalid or in doubt. Returns the others, in order. */
    List<ClientAppend> settle(AppendCompleter completer, int maxEntryBytes) {
        ClientAppend invalid = window.get(offender);
        List<ClientAppend> appends = window.reset();
        // The rejection of a packet with an oversized payload may name an earlier payload.
        boolean hasOversized = appends.stream().anyMatch(append -> append.payload().length > maxEntryBytes);
        List<ClientAppend> innocent = new ArrayList<>();
        boolean isInDoubt = true;
        for (ClientAppend append : appends) {
            isInDoubt &= append.mayBeInLog();
            if (isInDoubt) { // even an oversized append, which a member with a higher limit may have accepted
                completer.fail(append, unknown());
            } else if (append.payload().length > maxEntryBytes) {
                completer.fail(append, ClientAppend.tooLarge(append.payload().length, maxEntryBytes));
            } else if (append.isDenied()) {
                completer.fail(append, append.denial());
            } else if (append == invalid && !hasOversized) {
                completer.fail(append, rejection());
            } else {
                innocent.add(append);
            }
        }
        packetEnds.clear();
        offender = NONE;
        loss = null;
        return innocent;
    }

    private RaftException rejection() {
        return OversizedPayloads.isReason(offence)
                ? OversizedPayloads.failureFor(offence)
                : new NotDoneException("The cluster rejected the request: " + offence);
    }

    private OutcomeUnknownException unknown() {
        String why = loss == null
                ? "The cluster rejected a request in this client's session: " + offence
                : "The cluster no longer has this client's session: " + loss;
        why += " An attempt that got no response may have been committed, so a retry may duplicate it.";
        return new OutcomeUnknownException(why, new FailureCause(FailureCause.Kind.UNANSWERED_ATTEMPT, why));
    }
}
