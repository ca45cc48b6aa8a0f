package dev.pando.service.replay;

import dev.pando.CommandContext;
import dev.pando.service.Query;
import dev.pando.service.Store;
import dev.pando.service.calls.QueryCodec;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.keys.HeapKeys;
import dev.pando.service.keys.KeyBudget;
import dev.pando.service.keys.KeyTable;
import dev.pando.service.snapshot.StateFormat;
import dev.pando.service.support.Unchecked;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A service whose state is an object on the heap. Its snapshot is a format byte, the request keys and the state.
 *
 * <p>The format byte is 1. The number of keys follows, and then each key with its fingerprint, expiry and outcome.
 */
public final class HeapMachine<S> extends ServiceMachine<S, S> implements AutoCloseable {
    private static final int FORMAT = 1;

    private final transient StateFormat<S> format;
    private final transient HeapKeys keys = new HeapKeys(KeyBudget.OF_PROCESS);
    private S state;

    public HeapMachine(HandlerSet<S, S> handlers, S state, StateFormat<S> format) {
        super(handlers);
        this.state = state;
        this.format = format;
        format.prepare();
    }

    /** Rejects a factory like {@code () -> bean}, on whose state a replay would apply the commands a second time. */
    @SuppressWarnings("ReferenceEquality")
    public static void requireNewInstances(Supplier<?> factory) {
        Object first = Objects.requireNonNull(factory.get(), "The factory returned null instead of a state.");
        Object second = factory.get();
        if (first == second) {
            throw new IllegalArgumentException(
                    "The factory returned the same " + first.getClass().getName()
                            + " twice. Each member replays the log on an empty state, so return a new one at each call.");
        }
    }

    @Override
    <T> T update(CommandContext context, Store.Work<S, T> work) throws Exception {
        return work.run(state);
    }

    @Override
    public <T> T inspect(Store.Work<S, T> work) throws Exception {
        return work.run(state);
    }

    @Override
    protected EncodedOutcome readNow(Query<?> query) {
        if (query instanceof QueryCodec.OfTool tool) {
            return Objects.requireNonNull(Unchecked.call(beginBuiltIn(tool, /* store= */ this)::run));
        }
        return Unchecked.call(() -> run(query, state));
    }

    @Override
    public KeyTable keys() {
        return keys;
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        out.write(FORMAT);
        keys.write(new DataOutputStream(out));
        format.write(state, out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        int found = in.read();
        if (found != FORMAT) {
            throw new IOException("The snapshot starts with " + found + " instead of the service format " + FORMAT
                    + ". Run the release that wrote it.");
        }
        keys.read(new DataInputStream(in));
        state = format.read(in);
    }

    @Override
    public void close() {
        keys.clear();
    }
}
