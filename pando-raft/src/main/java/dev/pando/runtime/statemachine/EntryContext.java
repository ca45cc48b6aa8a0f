package dev.pando.runtime.statemachine;

import dev.pando.CommandContext;
import dev.pando.MachineType;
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
    private boolean wasVersionRead;
    private @Nullable CatalogHistory catalogs;
    private @Nullable WaitLines waiters;

    void moveTo(long next, LogEntry first, CatalogHistory history) {
        if (catalogs != history) { // storing the same reference would still cost a GC write barrier
            catalogs = history;
        }
        machine = first.machine();
        index = next;
        term = first.term();
        timeMs = first.timeMs();
        session = first.session();
        random = null;
        wasVersionRead = false;
    }

    /**
     * Checks a command that the state machine has accepted. A leader with older code may have admitted the command
     * before its version was active. Only the application knows whether that code rejected the command or ignored a new
     * field, so the state machine must have read the version.
     *
     * @throws IllegalStateException if the command may have had another effect than with the older code
     */
    <C> void checkVersionGuard(MachineType<C, ?> type, C command) {
        if (wasVersionRead || type.version() == 0) {
            return;
        }
        int active = activeVersion();
        int required = active < type.version() ? type.commands().requiredVersion(command) : active;
        if (required > active) {
            throw new IllegalStateException("The command requires version " + required
                    + ", but entered the log at version " + active + ", and apply() accepted it without reading"
                    + " context.version(). Keep the old behaviour in apply() while context.version() is below "
                    + required);
        }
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
        wasVersionRead = true;
        return activeVersion();
    }

    private int activeVersion() {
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
