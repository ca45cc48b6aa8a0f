package dev.pando.transport.codec;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes and decodes a {@link Descent}, an optional field of the two handshake messages, hello and welcome. Only
 * the members of a recovered cluster send it.
 */
final class DescentField {
    /** The counts of the predecessors and of the addresses. */
    private static final int MIN_BYTES = 2 * Short.BYTES;

    private DescentField() {}

    static void write(Descent descent, Output out) throws IOException {
        if (!descent.isEmpty()) {
            writeEvenIfEmpty(descent, out);
        }
    }

    /** Writes the field so that another one can follow it. */
    static void writeEvenIfEmpty(Descent descent, Output out) throws IOException {
        out.u16(descent.predecessors().size());
        for (ClusterId predecessor : descent.predecessors()) {
            out.cluster(predecessor);
            out.optionalMember(descent.originals().get(predecessor));
        }
        out.u16(descent.addresses().size());
        for (String address : descent.addresses()) {
            out.text(address);
        }
    }

    static Descent read(Input in) throws WireFormatException {
        if (in.remaining() < MIN_BYTES) {
            return Descent.NONE;
        }
        List<ClusterId> predecessors = new ArrayList<>();
        Map<ClusterId, MemberId> originals = new LinkedHashMap<>();
        for (int left = in.u16(); left > 0; left--) {
            ClusterId predecessor = in.cluster();
            predecessors.add(predecessor);
            MemberId original = in.optionalMember();
            if (original != null) {
                originals.put(predecessor, original);
            }
        }
        List<String> addresses = new ArrayList<>();
        for (int left = in.u16(); left > 0; left--) {
            addresses.add(in.text());
        }
        try {
            return predecessors.isEmpty() ? Descent.NONE : new Descent(predecessors, originals, addresses);
        } catch (IllegalArgumentException e) {
            throw new WireFormatException(String.valueOf(e.getMessage()));
        }
    }
}
