package dev.pando.internal.evolution;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.LongMap;
import dev.pando.internal.format.MachineIds;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Each configuration entry holds a <em>catalog</em>, which lists the cluster's state machines with the active version
 * and the random seed of each. A state machine that replays old entries must see the values that were in force at those
 * entries, not the latest ones. This class therefore keeps every change of these values since a snapshot, and of
 * the protocol level. Not thread-safe.
 *
 * <p>Configurations hold these values because they already have a history, a place in snapshots and rules for
 * truncation, which a new entry kind would duplicate.
 */
public final class CatalogHistory {
    /** The latest change of each state machine, by id. */
    private final LongMap<Change> latest = new LongMap<>();

    /** The protocol levels, each by the index from which it is in force. */
    private final NavigableMap<Long, Integer> levels = new TreeMap<>();

    /** The values of one state machine from a log index on. The changes form a list from the newest to the oldest. */
    private record Change(
            long index, int version, long seed, @Nullable Change previous) {
        static final Change NONE = new Change(0, 0, 0, null);
    }

    /** Starts over at a snapshot. */
    public void reset(Configuration ofSnapshot) {
        latest.clear();
        levels.clear();
        add(0, ofSnapshot);
    }

    /** Adds the log's next configuration. */
    public void add(long index, Configuration configuration) {
        if (configuration.level() > levelAt(index)) {
            levels.put(index, configuration.level());
        }
        for (CatalogEntry entry : configuration.machines()) {
            int machine = MachineIds.of(entry.name());
            Change previous = inForceAt(machine, index);
            if (previous.version != entry.version() || previous.seed != entry.seed()) {
                latest.put(machine, new Change(index, entry.version(), entry.seed(), previous));
            }
        }
    }

    public int levelAt(long index) {
        Map.Entry<Long, Integer> inForce = levels.floorEntry(index);
        return inForce == null ? ProtocolLevel.LOWEST : inForce.getValue();
    }

    public int versionAt(int machine, long index) {
        return inForceAt(machine, index).version;
    }

    /** Returns a new generator for an entry. */
    public RandomGenerator randomAt(int machine, long index, long term) {
        return CommandRandom.of(inForceAt(machine, index).seed, index, term, machine);
    }

    private Change inForceAt(int machine, long index) {
        Change change = latest.get(machine);
        while (change != null && change.index > index) {
            change = change.previous;
        }
        return change == null ? Change.NONE : change;
    }
}
