package dev.pando.runtime.catalog;

import static dev.pando.runtime.context.Rejections.busy;
import static dev.pando.runtime.context.Rejections.invalid;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.MachineKinds;
import dev.pando.internal.service.Evaluation;
import dev.pando.internal.service.Evaluator;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.health.HaltLimit;
import dev.pando.transport.Packet.Refusal;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What the leader knows of the state machines that are {@link Evaluator}s: whether it can evaluate their commands, at
 * which version, and when they need a batch for a migration or a deadline. Runs on the node's event loop.
 */
public final class EvaluatedMachines {
    private final NodeContext node;
    private final LogUsage usage;
    private final MachineVersions versions;
    private final HaltLimit haltLimit;

    /** One for each transactional service that this member has registered. */
    private final List<Schedule> schedules;

    private static final class Schedule {
        final int id;
        final String name;

        /** When the next batch is due, unless the members agree on another version before. */
        long dueMs;

        int agreedVersion;

        Schedule(String name) {
            this.id = MachineIds.of(name);
            this.name = name;
        }
    }

    EvaluatedMachines(
            NodeContext node, MachineRegistry registry, LogUsage usage, MachineVersions versions, HaltLimit haltLimit) {
        this.node = node;
        this.usage = usage;
        this.versions = versions;
        this.haltLimit = haltLimit;
        this.schedules = registry.refs().stream()
                .filter(own -> MachineKinds.isTransactional(own.kind()))
                .map(own -> new Schedule(own.name()))
                .toList();
    }

    public boolean isEmpty() {
        return schedules.isEmpty();
    }

    public boolean contains(int machine) {
        return find(machine) != null;
    }

    private @Nullable Schedule find(int machine) {
        for (int i = 0; i < schedules.size(); i++) { // runs for each append, so it allocates no iterator
            if (schedules.get(i).id == machine) {
                return schedules.get(i);
            }
        }
        return null;
    }

    /** Returns whether this leader can evaluate the commands of a usable state machine. */
    public boolean canEvaluate(int machine) {
        return contains(machine) && haltOf(machine) == null;
    }

    /** Returns the response to commands that are not evaluated. They must never enter the log as they are. */
    public Refusal rejection(int machine) {
        Schedule own = find(machine);
        if (own == null) {
            return invalid("The leader lacks this transactional service. Register it on all members.");
        }
        String halt = haltOf(machine);
        if (halt == null || haltLimit.mayHaveHealthyVoter()) {
            return busy("The leader cannot run the service's commands at the moment; retry.");
        }
        return invalid("The command was not run, because the service is halted on the leader. " + halt);
    }

    private @Nullable String haltOf(int machine) {
        return Objects.requireNonNull(usage.progress()).haltOf(machine);
    }

    public Evaluation.Basis basisOf(int machine) {
        CatalogEntry entry = entryOf(Objects.requireNonNull(find(machine)));
        return new Evaluation.Basis(
                node.term(),
                node.core().replicatedTimeMs(),
                entry.version(),
                versions.agreed(entry),
                node.entryLimit().forCalls());
    }

    private CatalogEntry entryOf(Schedule usable) {
        return node.configuration().machine(usable.name).orElseThrow();
    }

    /** Records when a state machine's next batch is due, and the agreed version that its last batch has seen. */
    public void evaluated(int machine, Evaluation.Basis basis, long dueMs) {
        Schedule schedule = Objects.requireNonNull(find(machine));
        schedule.dueMs = dueMs;
        schedule.agreedVersion = basis.agreedVersion();
    }

    /** Makes a batch due for each state machine, because the due times may have followed from discarded effects. */
    public void makeAllDue() {
        schedules.forEach(schedule -> schedule.dueMs = 0);
    }

    public List<Integer> due(IntPredicate isUsable) {
        long nowMs = node.core().replicatedTimeMs();
        return schedules.stream()
                .filter(schedule -> dueMs(schedule, isUsable) <= nowMs)
                .map(schedule -> schedule.id)
                .toList();
    }

    public long earliestDueMs(IntPredicate isUsable) {
        long earliestMs = Long.MAX_VALUE;
        for (Schedule schedule : schedules) {
            earliestMs = Math.min(earliestMs, dueMs(schedule, isUsable));
        }
        return earliestMs;
    }

    private long dueMs(Schedule schedule, IntPredicate isUsable) {
        if (!isUsable.test(schedule.id)) {
            return Long.MAX_VALUE;
        }
        return versions.agreed(entryOf(schedule)) > schedule.agreedVersion ? 0 : schedule.dueMs;
    }
}
