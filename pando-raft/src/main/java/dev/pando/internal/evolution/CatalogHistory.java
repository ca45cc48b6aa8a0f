package dev.pando.internal.evolution;

import dev.pando.core.membership.CatalogEntry;
import dev.pando.core.membership.Configuration;
import dev.pando.internal.LongMap;
import dev.pando.internal.format.MachineIds;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The versions and random seeds along a log, from a snapshot on. A state machine that replays entries needs the values
 * at those entries, not the latest ones. Only changes take memory. Not thread-safe.
 */
public final class CatalogHistory {
    /** The latest change of each state machine, by id. */
    private final LongMap<Change> latest = new LongMap<>();

    private record Change(
            long index, int version, long seed, @Nullable Change previous) {
        static final Change NONE = new Change(0, 0, 0, null);
    }

    /** Starts over at a snapshot. */
    public void reset(Configuration ofSnapshot) {
        latest.clear();
        add(0, ofSnapshot);
    }

    /** Adds the log's next configuration. */
    public void add(long index, Configuration configuration) {
        for (CatalogEntry entry : configuration.machines()) {
            int machine = MachineIds.of(entry.name());
            Change previous = at(machine, index);
            if (previous.version != entry.version() || previous.seed != entry.seed()) {
                latest.put(machine, new Change(index, entry.version(), entry.seed(), previous));
            }
        }
    }

    public int versionAt(int machine, long index) {
        return at(machine, index).version;
    }

    /** Returns a new generator for an entry. */
    public RandomGenerator randomAt(int machine, long index, long term) {
        return CommandRandom.of(at(machine, index).seed, index, term, machine);
    }

    private Change at(int machine, long index) {
        Change change = latest.get(machine);
        while (change != null && change.index > index) {
            change = change.previous;
        }
        return change == null ? Change.NONE : change;
    }
}
