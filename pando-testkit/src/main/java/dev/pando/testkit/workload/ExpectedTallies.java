package dev.pando.testkit.workload;

import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.format.MachineIds;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.workload.TallyMachine.Action;
import dev.pando.testkit.workload.TallyMachine.Command;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * Follows the committed log of a run with state machines. It checks that no bad command enters the log, and computes the
 * state that each {@link TallyMachine} must have once all poison is skipped.
 */
final class ExpectedTallies implements Observer {
    private final SituationCounter reached;
    private final Map<Integer, TallyMachine> byId = new HashMap<>();

    /** The log index of each committed command, by its id. */
    private final Map<Long, Long> indexes = new HashMap<>();

    private Configuration configuration = Configuration.EMPTY;

    /** The term in which the latest deadline was set. */
    private long deadlineTerm;

    ExpectedTallies(SituationCounter reached) {
        this.reached = reached;
        TallyMachine.USED.forEach(type -> byId.put(type.id(), new TallyMachine(new TallyMachine.Hooks() {}, false)));
    }

    private record Context(long index, long timeMs) implements CommandContext {
        @Override
        public RandomGenerator random() {
            throw new UnsupportedOperationException("A tally uses no random numbers.");
        }
    }

    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        TallyMachine tally = byId.get(entry.machine());
        if (entry.kind() == EntryKind.CONFIG) {
            configure(Configuration.decode(entry.payload()));
        } else if (tally != null && entry.kind() == EntryKind.DATA) {
            applyCommand(tally, entry);
        } else if (tally != null && fireIfDue(tally, entry)) {
            reached.reached(Situation.DEADLINE_FIRED_WITHOUT_COMMAND);
            reached.reachedIf(entry.term() != deadlineTerm, Situation.DEADLINE_FIRED_BY_ANOTHER_LEADER);
        } else if (entry.kind() == EntryKind.DATA
                && entry.machine() != KeyValueMachine.TYPE.id()
                && entry.machine() != MachineIds.of("pando/operator")) {
            throw badEntry(entry, entry.machine() == 0 ? "a raw entry" : "a command for an unknown state machine");
        }
    }

    private void configure(Configuration next) {
        String spare = TallyMachine.SPARE.name();
        reached.reachedIf(
                configuration.machine(spare).isPresent() && next.machine(spare).isEmpty(),
                Situation.UNUSED_MACHINE_WITHDRAWN);
        configuration = next;
    }

    private void applyCommand(TallyMachine tally, LogEntry entry) {
        Command command = Command.parse(entry.payload());
        if (command.action() == Action.UNDECODABLE || command.action() == Action.MISADDRESSED) {
            throw badEntry(entry, command.toString());
        }
        if (entry.machine() == TallyMachine.RETIRABLE.id() && isRetired(TallyMachine.RETIRABLE)) {
            throw badEntry(entry, "a command for a retired state machine");
        }
        Long earlier = indexes.put(command.id(), entry.index());
        if (earlier != null) {
            throw badEntry(entry, "a duplicate of entry " + earlier);
        }
        if (command.action() != Action.POISON) {
            fireIfDue(tally, entry);
            tally.apply(new Context(entry.index(), entry.timeMs()), command);
        }
        if (command.action() == Action.SET_DEADLINE) {
            deadlineTerm = entry.term();
        }
    }

    private static boolean fireIfDue(TallyMachine tally, LogEntry entry) {
        boolean isDue = tally.nextDeadlineMs() <= entry.timeMs();
        if (isDue) {
            tally.onDeadline(new Context(entry.index(), entry.timeMs()));
        }
        return isDue;
    }

    private static Violation badEntry(LogEntry entry, String what) {
        return new Violation("BadCommandsStayOut", "entry " + entry.index() + " is committed, but it is " + what);
    }

    boolean isRetired(MachineType<?, ?> type) {
        return configuration
                .machine(type.name())
                .filter(CatalogEntry::isRetired)
                .isPresent();
    }

    boolean hasDeadline() {
        return tally(TallyMachine.HEALTHY).nextDeadlineMs() != StateMachine.NO_DEADLINE;
    }

    /** Returns the index at which a command is committed, or 0 if it is not. */
    long indexOf(Command command) {
        return indexes.getOrDefault(command.id(), 0L);
    }

    long digest(MachineType<?, ?> type) {
        return tally(type).query(Command.QUERY);
    }

    private TallyMachine tally(MachineType<?, ?> type) {
        return Objects.requireNonNull(byId.get(type.id()));
    }
}
