package dev.pando.internal.command;

import dev.pando.internal.format.OperatorEntries;
import dev.pando.transport.Packet;
import java.util.Collections;

/**
 * A client session numbers its payloads without gaps. Sometimes a payload that already has its sequence number must not
 * enter the log, for example because access control has denied it. A <em>placeholder</em> then takes that number, so
 * that the session's later payloads can keep theirs.
 *
 * <p>A placeholder is an empty command for the built-in state machine, {@link OperatorEntries#MACHINE}. Every leader
 * replaces such a command by a rejection entry. If an earlier attempt of the payload is already in the log, the
 * placeholder counts as a duplicate, and gets that attempt's result. Stateless.
 *
 * <p>A member may deny the retry of a payload that another member has accepted, so a denial alone does not prove that
 * the payload had no effect. The log therefore decides between the payload and its placeholder. Opening a new session
 * instead would leave the later payloads in doubt.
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
                /* forwarded= */ false,
                OperatorEntries.MACHINE,
                Collections.nCopies(append.payloads().size(), PAYLOAD),
                append.target());
    }

    /** Returns whether an append holds nothing but placeholders. */
    public static boolean areIn(Packet.Append append) {
        return append.machine() == OperatorEntries.MACHINE
                && append.payloads().stream().allMatch(payload -> payload.length == 0);
    }
}
