package dev.pando.internal.command;

import dev.pando.internal.format.OperatorEntries;
import dev.pando.transport.Packet;
import java.util.Collections;

/**
 * A placeholder takes the sequence number of a payload that must not enter the log. It is an empty command for the
 * built-in state machine, which every leader replaces by a rejection entry. The session's other payloads keep their
 * numbers. If an earlier attempt of the payload is in the log, the placeholder is a duplicate, and gets that result.
 */
public final class Placeholders {
    private static final byte[] PAYLOAD = {};

    private Placeholders() {}

    /** Returns an append with a placeholder for each payload, and the original target. */
    public static Packet.Append replacing(Packet.Append append) {
        return new Packet.Append(
                append.session(),
                append.opened(),
                append.firstSequence(),
                false,
                OperatorEntries.MACHINE,
                Collections.nCopies(append.payloads().size(), PAYLOAD),
                append.target());
    }

    public static boolean areIn(Packet.Append append) {
        return append.machine() == OperatorEntries.MACHINE
                && append.payloads().stream().allMatch(payload -> payload.length == 0);
    }
}
