package dev.pando.core;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The configurations in the log, from the last committed one on, and the members that earlier ones removed. The latest
 * configuration takes effect when it is appended (§4.1); if it is truncated, the previous one applies again.
 */
final class ConfigurationHistory extends ByValue {
    /** In index order, never empty. Only the last committed configuration and those after it are kept. */
    private final List<ConfigurationAt> history = new ArrayList<>();

    /** Members removed by a committed configuration, which no truncation can undo. */
    private final TreeSet<MemberId> removed = new TreeSet<>();

    /** @param removed the members removed as of the snapshot, if there is one */
    ConfigurationHistory(List<ConfigurationAt> stored, List<MemberId> removed) {
        history.add(ConfigurationAt.NONE);
        stored.forEach(this::append);
        this.removed.addAll(removed);
    }

    ConfigurationHistory copy() {
        ConfigurationHistory copy = new ConfigurationHistory(List.of(), List.of());
        copy.history.clear();
        copy.history.addAll(history);
        copy.removed.addAll(removed);
        return copy;
    }

    ConfigurationAt current() {
        return history.get(history.size() - 1);
    }

    ConfigurationAt committed(long commitIndex) {
        int last = history.size() - 1;
        while (last > 0 && history.get(last).index() > commitIndex) {
            last--;
        }
        return history.get(last);
    }

    void append(ConfigurationAt configuration) {
        if (configuration.index() <= current().index()) {
            throw new InvariantViolation(configuration + " must have a higher index than " + current() + ".");
        }
        history.add(configuration);
    }

    void truncate(long from) {
        while (current().index() >= from) {
            history.remove(history.size() - 1);
        }
    }

    void commit(long commitIndex) {
        while (history.size() > 1 && history.get(1).index() <= commitIndex) {
            Configuration before = history.remove(0).configuration();
            removed.addAll(before.removedBy(history.get(0).configuration()));
        }
    }

    /** Resets the history when a snapshot replaces the log. The snapshot's configuration is committed (§5.1). */
    void restart(SnapshotPoint point) {
        history.clear();
        history.add(point.configuration());
        removed.addAll(point.removed());
    }

    /** Returns the servers of all configurations that may be in effect, each with its latest address. */
    List<Server> servers() {
        SortedMap<MemberId, Server> servers = new TreeMap<>();
        Configuration previous = Configuration.EMPTY;
        for (ConfigurationAt at : history) {
            if (previous.servers().size() == 1) {
                // A sole server has committed its configuration before it appends the next. In a clone, the earlier
                // ones list the servers of another cluster.
                servers.keySet().removeIf(Predicate.not(previous::contains));
            }
            previous = at.configuration();
            previous.servers().forEach(server -> servers.put(server.id(), server));
        }
        return List.copyOf(servers.values());
    }

    /** Returns whether a server is a voter in any configuration that may be in effect. */
    boolean mayVote(MemberId id) {
        return history.stream().anyMatch(at -> at.configuration().isVoter(id));
    }

    /** Returns whether a committed configuration has removed the server. */
    boolean wasRemoved(MemberId id) {
        return removed.contains(id);
    }

    @Override
    Object[] values() {
        return new Object[] {history, removed};
    }
}
