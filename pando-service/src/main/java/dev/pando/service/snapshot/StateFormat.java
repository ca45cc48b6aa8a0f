package dev.pando.service.snapshot;

import dev.pando.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Supplier;

/** Writes and reads the state as the last part of a snapshot. Thread-safe. */
public interface StateFormat<S> {
    /** Called before a state machine applies its first command. */
    default void prepare() {}

    void write(S state, OutputStream out) throws IOException;

    S read(InputStream in) throws IOException;

    /** @throws IllegalArgumentException if a field of the state has a type that a snapshot cannot hold */
    static <S> StateFormat<S> ofFields(Supplier<S> factory) {
        return new FieldFormat<>(factory);
    }

    static <S> StateFormat<S> of(Codec<S> codec) {
        return new StateFormat<>() {
            @Override
            public void write(S state, OutputStream out) throws IOException {
                out.write(codec.encode(state));
            }

            @Override
            public S read(InputStream in) throws IOException {
                return codec.decode(in.readAllBytes());
            }
        };
    }
}
