package dev.pando.transport.codec;

import java.io.IOException;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/**
 * A frame type: the number that identifies it on the wire, and the encoder and decoder of its body.
 *
 * @param code part of the protocol; never changed or reused
 * @param body the class of the body: a packet, or the message that a packet wraps
 */
record FrameType<T>(int code, Class<T> body, Encoder<T> encoder, Decoder<T> decoder) {

    interface Encoder<T> {
        void write(T body, Output out) throws IOException;
    }

    interface Decoder<T> {
        T read(Input in) throws WireFormatException;
    }

    /** Creates a type whose body is only a request id. */
    static <T> FrameType<T> ofId(int code, Class<T> body, ToLongFunction<T> id, LongFunction<T> create) {
        return new FrameType<>(
                code, body, (value, out) -> out.u64(id.applyAsLong(value)), in -> create.apply(in.i64()));
    }

    /** Creates a type whose body is a request id and a number that is not negative. */
    static <T> FrameType<T> ofIdAndNumber(
            int code, Class<T> body, ToLongFunction<T> id, ToLongFunction<T> number, BiFunction<Long, Long, T> create) {
        Encoder<T> encoder = (value, out) -> {
            out.u64(id.applyAsLong(value));
            out.u64(number.applyAsLong(value));
        };
        return new FrameType<>(code, body, encoder, in -> create.apply(in.i64(), in.u63()));
    }

    /** @throws ClassCastException if the object is not of this type */
    void write(Object object, Output out) throws IOException {
        encoder.write(body.cast(object), out);
    }
}
