package dev.pando.transport.codec;

import dev.pando.transport.Packet;
import java.io.IOException;

/** Encodes and decodes the reason for a rejection, which several packets contain. */
final class RejectionField {
    private static final Packet.Refusal.Code[] CODES = Packet.Refusal.Code.values();

    private RejectionField() {}

    static void write(Packet.Refusal rejection, Output out) throws IOException {
        out.u8(code(rejection.code()));
        out.optionalText(rejection.leader());
        out.message(rejection.detail());
    }

    static Packet.Refusal read(Input in) throws WireFormatException {
        return new Packet.Refusal(in.constant(CODES, RejectionField::code, "rejection"), in.optionalText(), in.text());
    }

    /** Returns the wire code, which never changes. */
    private static int code(Packet.Refusal.Code code) {
        return switch (code) {
            case NOT_LEADER -> 0;
            case NO_LEADER -> 1;
            case BUSY -> 2;
            case OUT_OF_SEQUENCE -> 3;
            case NO_SESSION -> 4;
            case INVALID -> 5;
            case CLOSED -> 6;
            case STALE -> 7;
            case HALTED -> 8;
            case DENIED -> 9;
        };
    }
}
