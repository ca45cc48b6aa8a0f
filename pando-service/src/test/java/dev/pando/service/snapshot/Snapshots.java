package dev.pando.service.snapshot;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Writes and restores states in memory. */
final class Snapshots {
    private Snapshots() {}

    static <S> byte[] write(Supplier<S> factory, S state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateFormat.ofFields(factory).write(state, out);
        return out.toByteArray();
    }

    static <S> S read(Supplier<S> factory, byte[] snapshot) throws IOException {
        return StateFormat.ofFields(factory).read(new ByteArrayInputStream(snapshot));
    }

    /** Returns the snapshot of a new state after a change. */
    static <S> byte[] after(Supplier<S> factory, Consumer<S> change) throws IOException {
        StateFormat<S> format = StateFormat.ofFields(factory);
        format.prepare();
        S state = factory.get();
        change.accept(state);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        format.write(state, out);
        return out.toByteArray();
    }

    static <S> S restoredAfter(Supplier<S> factory, Consumer<S> change) throws IOException {
        return read(factory, after(factory, change));
    }

    static <S> void assertUnwritable(Supplier<S> factory, Consumer<S> change, String... reasons) {
        assertThatIOException().isThrownBy(() -> after(factory, change)).withMessageContainingAll(reasons);
    }
}
