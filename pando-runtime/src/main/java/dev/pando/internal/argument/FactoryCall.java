package dev.pando.internal.argument;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;

/**
 * The context for one call of a state machine's factory. If the factory opens a store and then throws, no state machine
 * exists that could close the store. This class then closes what was passed to {@link #closeIfFactoryFails}, in reverse
 * order. All other methods forward to the member's context. Thread-safe.
 */
final class FactoryCall implements MachineContext {
    private final MachineContext context;
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();

    FactoryCall(MachineContext context) {
        this.context = context;
    }

    <T> T run(Function<MachineContext, T> factory) {
        try {
            return factory.apply(this);
        } catch (Throwable failure) {
            opened.forEach(resource -> close(resource, failure));
            throw failure;
        } finally {
            opened.clear();
        }
    }

    private static void close(AutoCloseable resource, Throwable failure) {
        try {
            resource.close();
        } catch (Exception | Error closeFailure) {
            if (!closeFailure.equals(failure)) {
                failure.addSuppressed(closeFailure);
            }
        }
    }

    @Override
    public void closeIfFactoryFails(AutoCloseable resource) {
        opened.push(Objects.requireNonNull(resource, "resource"));
    }

    @Override
    public Path directory() {
        return context.directory();
    }

    @Override
    public Optional<String> group() {
        return context.group();
    }

    @Override
    public void reportCorruption(CorruptStoreException corruption) {
        context.reportCorruption(corruption);
    }

    @Override
    public Optional<Set<Path>> changesToCheckpoint() {
        return context.changesToCheckpoint();
    }
}
