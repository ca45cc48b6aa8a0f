package dev.pando.testkit.machine;

import dev.pando.Status.Failure;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.service.Evaluation;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * One batch of a transactional service. A handler takes no virtual time, so it is never cancelled. It may
 * throw anything, but a migration that fails is a violation.
 *
 * @param effects receives the effects of migrations and deadlines
 */
record SimulatedEvaluation(Basis basis, long dateMs, RandomGenerator random, Consumer<byte[]> effects)
        implements Evaluation {
    @Override
    public int protocolLevel() {
        return ProtocolLevel.HIGHEST;
    }

    @Override
    public long nanoTime() {
        return 0;
    }

    @Override
    public boolean hasCommands() {
        return true;
    }

    @Override
    public void startCall(long timeoutNanos) {}

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void addEffect(byte[] effect) {
        effects.accept(effect);
    }

    @Override
    public void logError(String summary, Throwable cause) {}

    @Override
    public void reportFailure(Failure.Kind kind, String summary, Throwable cause) {
        if (kind == Failure.Kind.MIGRATION) {
            throw Check.MIGRATION.violation("Migrating to version " + basis.agreedVersion() + " threw " + cause, cause);
        }
    }

    @Override
    public void clearFailure(Failure.Kind kind) {}
}
