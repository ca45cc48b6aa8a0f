package dev.pando.runtime.statemachine.instance;

import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.evolution.CatalogHistory;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The {@link CommandContext} that a state machine receives with each command. To avoid allocation, a
 * {@link HostedMachine} has one instance, and calls {@link #moveTo} before each entry. Confined to the thread that
 * applies the entries.
 */
final class EntryContext implements CommandContext {
    private long index;
    private long term;
    private long timeMs;
    /** The current entry's generator; null until the state machine asks for it. */
    private @Nullable RandomGenerator random;

    private long session;
    private int machine;
    private boolean wasVersionRead;
    private @Nullable CatalogHistory catalogs;
    private @Nullable WaitLines waiters;

    /**
     * Makes this the context of the entry at an index.
     *
     * @param first the first of the consecutive entries that share this entry's term, time, session and state machine
     */
    void moveTo(long entryIndex, LogEntry first, CatalogHistory history) {
        if (catalogs != history) { // storing the same reference would still cost a GC write barrier
            catalogs = history;
        }
        machine = first.machine();
        index = entryIndex;
        term = first.term();
        timeMs = first.timeMs();
        session = first.session();
        random = null;
        wasVersionRead = false;
    }

    /**
     * Checks, after {@code apply()} has accepted a command, that it has not used a version that is not active yet.
     *
     * <p>During an upgrade, a leader with older code may append a command that requires a later version. Members with
     * the older code then reject the command, or ignore its new field. The newer code must do the same, and only the
     * application knows how. The state machine must therefore have called {@link #version} for such a command.
     *
     * @throws IllegalStateException if the command may have had another effect than with the older code
     */
    <C> void checkVersionGuard(MachineType<C, ?> type, C command) {
        if (wasVersionRead || type.version() == 0) {
            return;
        }
        int active = activeVersion();
        if (active >= type.version()) {
            return;
        }
        int required = type.commands().requiredVersion(command);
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

    int activeVersion() {
        return Objects.requireNonNull(catalogs).versionAt(machine, index);
    }

    @Override
    public int protocolLevel() {
        return Objects.requireNonNull(catalogs).levelAt(index);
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
