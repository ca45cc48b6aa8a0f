package dev.pando.transport.codec;

import dev.pando.transport.HostPacket;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes a client's requests to a host, and the responses: frame types 248 to 251. */
final class HostFrames {
    static final List<FrameType<?>> TYPES = List.of(
            new FrameType<>(248, HostPacket.Operate.class, HostFrames::write, HostFrames::operate),
            new FrameType<>(249, HostPacket.Operated.class, HostFrames::write, HostFrames::operated),
            new FrameType<>(250, HostPacket.Upload.class, HostFrames::write, HostFrames::upload),
            new FrameType<>(
                    251,
                    HostPacket.FleetMessage.class,
                    (message, out) -> out.blob(message.bytes()),
                    in -> new HostPacket.FleetMessage(in.slice())));

    private HostFrames() {}

    private static void write(HostPacket.Operate operate, Output out) throws IOException {
        out.u64(operate.id());
        out.u8(codeOf(operate.operation()));
        out.text(operate.group());
        out.cluster(operate.cluster());
        out.optionalMember(operate.member());
        writeAddresses(operate.via(), out);
        out.u64(operate.argument());
    }

    private static HostPacket.Operate operate(Input in) throws WireFormatException {
        return new HostPacket.Operate(
                in.i64(),
                in.constant(HostPacket.Operation.values(), HostFrames::codeOf, "operation"),
                in.text(),
                in.cluster(),
                in.optionalMember(),
                addresses(in, HostPacket.Operate.MAX_VIA),
                in.i64());
    }

    private static void write(HostPacket.Upload upload, Output out) throws IOException {
        out.u64(upload.id());
        out.u64(upload.offset());
        out.blob(upload.bytes());
    }

    private static HostPacket.Upload upload(Input in) throws WireFormatException {
        return new HostPacket.Upload(in.i64(), in.u63(), in.slice());
    }

    private static void write(HostPacket.Operated operated, Output out) throws IOException {
        out.text(operated.exception());
        out.text(operated.message());
    }

    private static HostPacket.Operated operated(Input in) throws WireFormatException {
        return new HostPacket.Operated(in.text(), in.text());
    }

    private static void writeAddresses(List<String> addresses, Output out) throws IOException {
        out.u32(addresses.size());
        for (String address : addresses) {
            out.text(address);
        }
    }

    private static List<String> addresses(Input in, int maxCount) throws WireFormatException {
        return in.list(Short.BYTES, maxCount, Input::text);
    }

    @SuppressWarnings("EnumOrdinal") // the golden frames fix the order
    private static int codeOf(Enum<?> constant) {
        return constant.ordinal() + 1;
    }
}
