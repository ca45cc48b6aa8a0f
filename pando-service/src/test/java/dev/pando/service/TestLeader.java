package dev.pando.service;

import dev.pando.CommandContext;
import dev.pando.NotDoneException;
import dev.pando.Status.Failure;
import dev.pando.internal.service.Evaluation;
import dev.pando.internal.service.SideTask;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A leader for one {@code TransactionalMachine}, whose times and term the test sets. */
final class TestLeader implements Evaluation, CommandContext {
    static final int MAX_EFFECT_BYTES = 1_000;

    final List<byte[]> effects = new ArrayList<>();
    final List<Throwable> logged = new ArrayList<>();
    final List<String> summaries = new ArrayList<>();
    final List<String> woken = new ArrayList<>();
    final Set<Failure.Kind> failures = new HashSet<>();
    private final SplittableRandom random = new SplittableRandom(1);
    Consumer<Runnable> aside = Runnable::run;
    int maxEffectBytes = MAX_EFFECT_BYTES;
    int protocolLevel = 6;
    long term = 1;
    long timeMs;
    long dateMs = 7;
    int agreedVersion;
    long nanos;
    long nanosPerReading;
    long callerLeavesAtNanos = Long.MAX_VALUE;
    boolean hasCommands;
    boolean isCancelled;

    @Override
    public Basis basis() {
        return new Basis(term, timeMs, 0, agreedVersion, maxEffectBytes);
    }

    @Override
    public long dateMs() {
        return dateMs;
    }

    @Override
    public long index() {
        return 1;
    }

    @Override
    public long timeMs() {
        return timeMs;
    }

    @Override
    public RandomGenerator random() {
        return random.split();
    }

    @Override
    public void wake(String key) {
        woken.add(key);
    }

    @Override
    public int protocolLevel() {
        return protocolLevel;
    }

    @Override
    public long nanoTime() {
        nanos += nanosPerReading;
        return nanos;
    }

    @Override
    public void requireCaller() {
        if (nanos >= callerLeavesAtNanos) {
            throw new NotDoneException("The caller has left.");
        }
    }

    @Override
    public boolean hasCommands() {
        return hasCommands;
    }

    @Override
    public void startCall(long timeoutNanos) {
        isCancelled = false;
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public void addEffect(byte[] effect) {
        effects.add(effect);
    }

    @Override
    public boolean runAside(SideTask task) {
        aside.accept(task);
        return true;
    }

    @Override
    public void logError(String summary, Throwable cause) {
        logged.add(cause);
    }

    @Override
    public void reportFailure(Failure.Kind kind, String summary, Throwable cause) {
        summaries.add(summary);
        failures.add(kind);
        logged.add(cause);
    }

    @Override
    public void clearFailure(Failure.Kind kind) {
        failures.remove(kind);
    }
}
