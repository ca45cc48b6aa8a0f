package dev.pando.transport.codec;

import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the frames for client sessions that need protocol level 2: frame types 160 to 175. */
final class SessionFrames {
    static final List<FrameType<?>> TYPES =
            List.of(new FrameType<>(160, Packet.CloseSession.class, SessionFrames::write, SessionFrames::closeSession));

    private SessionFrames() {}

    private static void write(Packet.CloseSession close, Output out) throws IOException {
        out.u64(close.session());
        out.u64(close.opened());
        out.flag(close.forwarded());
    }

    private static Packet.CloseSession closeSession(Input in) throws WireFormatException {
        return new Packet.CloseSession(in.i64(), in.u63(), in.flag());
    }
}
