package dev.pando.runtime.statemachine;

import dev.pando.CommandContext;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.evolution.CatalogHistory;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The context passed with a command. One instance is reused for all commands. */
final class EntryContext implements CommandContext {
    private long index;
    private long term;
    private long timeMs;
    private @Nullable RandomGenerator random;
    private long session;
    private int machine;
    private @Nullable CatalogHistory catalogs;
    private @Nullable WaitLines waiters;

    void moveTo(long next, LogEntry first, CatalogHistory history) {
        catalogs = history;
        machine = first.machine();
        index = next;
        term = first.term();
        timeMs = first.timeMs();
        session = first.session();
        random = null;
    }

    void setWaiters(WaitLines lines) {
        waiters = lines;
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public long timeMs() {
        return timeMs;
    }

    @Override
    public int version() {
        return Objects.requireNonNull(catalogs).versionAt(machine, index);
    }

    @Override
    public long session() {
        return session;
    }

    @Override
    public void wake(String key) {
        if (waiters != null) {
            waiters.wake(key);
        }
    }

    @Override
    public void wakeOne(String key) {
        if (waiters != null) {
            waiters.wakeOne(key);
        }
    }

    @Override
    public void wakeAll() {
        if (waiters != null) {
            waiters.wakeAll();
        }
    }

    @Override
    public RandomGenerator random() {
        RandomGenerator generator = random;
        if (generator == null) {
            generator = Objects.requireNonNull(catalogs).randomAt(machine, index, term);
            random = generator;
        }
        return generator;
    }
}
