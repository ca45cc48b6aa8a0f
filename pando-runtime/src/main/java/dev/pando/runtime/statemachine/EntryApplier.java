package dev.pando.runtime.statemachine;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.PayloadView;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.divergence.ChangedResultException;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.halt.SkipRegistry;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.remedy.SkipApplier;
import dev.pando.runtime.statemachine.result.ClientResultSender;
import dev.pando.runtime.statemachine.result.ResultWaiters;
import dev.pando.runtime.statemachine.snapshot.SnapshotScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries to the state machines and reports the outcomes. Runs on the state machine loop.
 *
 * <p>A state machine that throws is halted before that entry. Its later entries are passed over, and their callers are
 * told of the halt; the other state machines continue. When the halt ends, the state machine replays the entries that
 * it has missed. New entries wait for a replay, so a skip request always finds each state machine at its halt.
 */
public final class EntryApplier {
    public static final CommandOutcome<String> SKIPPED =
            new CommandOutcome<>(null, "This command was skipped by an operator.");

    public static final CommandOutcome<String> SKIP_DONE = new CommandOutcome<>("skipped", null);

    private final SkipApplier skips;
    private final HostedMachines machines;
    private final HaltController halts;
    private final ResultWaiters resultWaiters;
    private final ClientResultSender clients;
    private final SnapshotScheduler snapshots;
    private final BatchLimit batchLimit;

    /** A reusable view of the payloads being applied. */
    private final PayloadView payloads = new PayloadView();

    EntryApplier(
            SkipApplier skips,
            HostedMachines machines,
            HaltController halts,
            ResultWaiters resultWaiters,
            ClientResultSender clients,
            SnapshotScheduler snapshots,
            BatchLimit batchLimit) {
        this.batchLimit = batchLimit;
        this.skips = skips;
        this.machines = machines;
        this.halts = halts;
        this.resultWaiters = resultWaiters;
        this.clients = clients;
        this.snapshots = snapshots;
    }

    /**
     * Applies consecutive entries. Those up to the applied index go only to the state machines that are catching up.
     * The others are applied until the {@link BatchLimit} is reached, and the applied index shows how far that was.
     *
     * @return false if applying stopped because a state machine must be rebuilt or needs earlier entries
     */
    boolean apply(List<LogEntry> entries, AppliedState state) {
        int known = (int) Math.max(
                0, Math.min(entries.size(), state.index() + 1 - entries.get(0).index()));
        try {
            for (EntryRun run : Entries.runsOf(entries.subList(0, known))) {
                if (!replay(run)) {
                    return false;
                }
            }
            for (EntryRun run : Entries.runsOf(entries.subList(known, entries.size()))) {
                if (!applyNew(run, state)) {
                    return false;
                }
                if (batchLimit.isReached()) {
                    break;
                }
            }
            return true;
        } finally {
            payloads.clear();
        }
    }

    private boolean applyNew(EntryRun run, AppliedState state) {
        LogEntry first = run.first();
        if (first.index() != state.index() + 1) {
            throw new IllegalStateException("The state machines received entry " + first.index()
                    + " out of order, after entry " + state.index() + ".");
        }
        if (first.machine() == OperatorEntries.MACHINE) {
            return applyOperatorEntries(run, state);
        }
        int count = run.size();
        if (first.machine() != 0) {
            count = applyToMachine(run, false);
        } else if (first.kind() == EntryKind.DATA) {
            machines.all().forEach(machine -> haltAtRawEntry(machine.id(), run));
        }
        if (count > 0) {
            advance(run.part(0, count), state);
        }
        return machines.isCaughtUp() && !machines.isStopped();
    }

    private void advance(EntryRun run, AppliedState state) {
        LogEntry first = run.first();
        state.apply(run);
        snapshots.applied(run);
        machines.skips().postponed().advanceTo(first.timeMs());
        if (first.kind() == EntryKind.SESSION || SessionTable.isClosing(first)) {
            machines.results().forget(first.session()); // a new session may have the id of an earlier one
        }
        if (first.kind() == EntryKind.SESSION || first.kind() == EntryKind.CONFIG) {
            machines.results().retain(session -> state.sessions().get(session) != null);
        }
        if (first.kind() == EntryKind.CONFIG) {
            machines.configure(state.index(), state.point().configuration().configuration());
            if (ignoresRawEntries()) {
                halts.end(halt -> halt.reason() == Halt.Reason.RAW_ENTRY)
                        .forEach(halt -> machines.resume(halt.machine(), halt.index()));
            }
        }
    }

    /** Gives a run that the other state machines have passed to those that are catching up. */
    private boolean replay(EntryRun run) {
        LogEntry first = run.first();
        long end = first.index() + run.size();
        boolean isAnyDiscarded = false;
        for (int id : machines.replaying()) {
            long from = Math.max(first.index(), machines.nextIndexOf(id));
            if (from >= end) {
                continue;
            }
            EntryRun needed = run.part((int) (from - first.index()), run.size());
            if (first.machine() == id) {
                applyToMachine(needed, true);
            } else if (first.machine() == 0 && first.kind() == EntryKind.DATA) {
                haltAtRawEntry(id, needed);
            } else if (first.kind() == EntryKind.CONFIG) {
                machines.haltIfOutdated(id, end - 1);
            }
            if (machines.isDiscarded(id)) {
                isAnyDiscarded = true;
            } else if (!machines.isStopped()) {
                machines.replay(id, end);
            }
        }
        return !isAnyDiscarded && !machines.isStopped();
    }

    /**
     * Applies a run of commands, or a timer entry, up to the halt of its state machine.
     *
     * @return how many entries were applied or passed over: all, unless the member is stopping or the batch must end
     */
    private int applyToMachine(EntryRun run, boolean isReplay) {
        LogEntry first = run.first();
        int id = first.machine();
        machines.used().add(id);
        HostedMachine<?, ?> machine = machines.get(id);
        removeCeiling(run);
        Halt halt = halts.of(id);
        long end = countBefore(halt, run);
        int count = 0;
        try {
            for (int position = 0; count < end && !machines.isStopped(); count++) {
                if (count > 0 && !isReplay && halt == null && batchLimit.isReached()) {
                    break;
                }
                if (machines.skips().isSkipped(first.index() + count)) {
                    report(first, count, SKIPPED, isReplay);
                } else if (machine == null) {
                    halt = haltAsMissing(id, first.index() + count);
                    break;
                } else if (first.kind() == EntryKind.DATA) {
                    applyCommand(machine, first, count, payloads.of(run, position), isReplay);
                } else {
                    machine.applyTimer(first, machines.catalogs());
                }
                position += run.lengthAt(position);
            }
        } catch (Exception | Error e) { // Exception, because other JVM languages throw checked exceptions freely
            halt = haltAfterFailure(Objects.requireNonNull(machine), first.index() + count, e);
        }
        if (count > 0) {
            halts.applied(id, first.index() + count - 1);
        }
        if (halt == null || machines.isStopped()) {
            return count;
        }
        if (count < run.size()) {
            halts.passedOver(halt);
        }
        if (!isReplay) {
            reportHalted(run, count, halt);
        }
        return run.size();
    }

    private static long countBefore(@Nullable Halt halt, EntryRun run) {
        return halt == null
                ? run.size()
                : Math.min(run.size(), halt.stopIndex() - run.first().index());
    }

    /** Removes any record that a run was never applied, and halts the run's state machine if that fails. */
    private void removeCeiling(EntryRun run) {
        LogEntry first = run.first();
        int id = first.machine();
        long count = countBefore(halts.of(id), run);
        if (count <= 0 || machines.isStopped()) {
            return;
        }
        try {
            halts.beforeApplying(id, first.index() + count - 1);
        } catch (IOException e) {
            String message = "State machine " + machines.nameOf(id) + " is halted on this member, because the record of"
                    + " applied commands could not be written: " + e + ". Check the disk, and restart the member.";
            halt(id, first.index(), Halt.Reason.NO_STATE, message, e);
        }
    }

    private <C, R> void applyCommand(
            HostedMachine<C, R> machine, LogEntry first, int offset, ByteBuffer payload, boolean isReplay) {
        long index = first.index() + offset;
        CommandOutcome<R> outcome = machine.apply(index, first, payload, machines.catalogs());
        if (machine.record().isShared() && !machine.isStateless()) { // a snapshot may be empty only at first
            throw new IllegalStateException("The instance is shared, and its snapshot is no longer empty.");
        }
        if (first.session() != 0) { // also in a replay: a codec that throws halts every member
            report(first, offset, outcome, machine.recordOutcome(index, first.term(), outcome), isReplay);
        }
    }

    /** Reports an outcome that no state machine has produced. */
    private void report(LogEntry first, int offset, CommandOutcome<String> outcome, boolean isReplay) {
        if (first.session() != 0) {
            report(first, offset, outcome, outcome.encode(SkipRegistry.TYPE.results()), isReplay);
        }
    }

    /** Caches the outcome of the command at an offset from the first of its run, and passes it to a waiting caller. */
    private void report(LogEntry first, int offset, CommandOutcome<?> outcome, byte[] encoded, boolean isReplay) {
        long session = first.session();
        long sequence = first.sequence() + offset;
        if (isReplay) {
            machines.results().replace(session, sequence, encoded);
        } else {
            machines.results().add(session, sequence, encoded);
            clients.applied(session, sequence, encoded);
            resultWaiters.applied(session, sequence, outcome);
        }
    }

    /** Tells the callers of a run's commands, from an offset on, that these wait for a halt to end. */
    private void reportHalted(EntryRun run, int from, Halt halt) {
        long session = run.first().session();
        byte[] encoded = halt.encodedCommandOutcome();
        for (int offset = from; session != 0 && offset < run.size(); offset++) {
            long sequence = run.first().sequence() + offset;
            machines.results().add(session, sequence, encoded); // keeps the session's results consecutive
            clients.applied(session, sequence, encoded);
            resultWaiters.halted(session, sequence, halt.commandException());
        }
    }

    /** Halts a state machine that threw. Its partial effects must not be visible, so its instance is discarded. */
    private Halt haltAfterFailure(HostedMachine<?, ?> machine, long index, Throwable cause) {
        int id = machine.id();
        if (HostedMachine.isFatal(cause)) {
            machines.invalidate();
            HostedMachine.rethrowFatal(cause);
        }
        Halt halt = Halt.afterFailure(machine, index, cause);
        halts.add(halt);
        if (halt.reason() == Halt.Reason.MISMATCH) {
            machines.drop(id); // a replay up to the entry would only delay the repair
        } else if (cause instanceof ChangedResultException) {
            machines.drop(id);
            machines.withholdResults(halt);
        } else {
            machines.discard(id);
        }
        return halt;
    }

    private Halt haltAsMissing(int id, long index) {
        String message = "Entry " + index + " is for " + machines.loader().describeMissing(id, machines.nameOf(id));
        return halt(id, index, Halt.Reason.ENTRY, message, null);
    }

    private Halt halt(int id, long index, Halt.Reason reason, String message, @Nullable Throwable cause) {
        Halt halt = new Halt(id, machines.nameOf(id), index, reason, message, cause);
        halts.add(halt);
        return halt;
    }

    /** Halts a state machine at a raw entry, so that no snapshot compacts entries that the application may need. */
    private void haltAtRawEntry(int id, EntryRun run) {
        Halt earlier = halts.of(id);
        long end = Math.min(run.first().index() + run.size(), earlier == null ? Long.MAX_VALUE : earlier.stopIndex());
        for (long index = run.first().index(); index < end && !ignoresRawEntries(); index++) {
            if (!machines.skips().isSkipped(index)) {
                String message = "Entry " + index + " is a raw entry, but this member has state machines. If the"
                        + " cluster's log is raw, resume this member without state machines. Otherwise resume all"
                        + " members with RaftOptions.acceptMixedLog (--accept-mixed-log).";
                halt(id, index, Halt.Reason.RAW_ENTRY, message, null);
                return;
            }
        }
    }

    /** A catalog proves that the log belongs to state machines, whatever it held at protocol level 1. */
    private boolean ignoresRawEntries() {
        return !machines.configuration().machines().isEmpty();
    }

    /** Applies operator entries, up to the first new skip or postponement. */
    private boolean applyOperatorEntries(EntryRun run, AppliedState state) {
        LogEntry first = run.first();
        machines.used().add(OperatorEntries.MACHINE);
        ByteBuffer request = null;
        int count = 0;
        for (int position = 0; count < run.size() && request == null; count++) {
            ByteBuffer payload = payloads.of(run, position);
            position += run.lengthAt(position);
            long target = OperatorEntries.targetIndex(payload);
            CommandOutcome<String> outcome = SKIP_DONE;
            if (machines.skips().isSkipped(first.index() + count)) {
                outcome = SKIPPED;
            } else if (target == 0) {
                outcome = CommandOutcome.notDone(OperatorEntries.reason(payload));
            } else if (!machines.skips().contains(payload)) {
                if (!skips.canSkip(target)) {
                    break;
                }
                request = payload;
            }
            report(first, count, outcome, false);
        }
        if (count > 0) {
            advance(run.part(0, count), state);
        }
        if (request != null) {
            skips.apply(request, state.index(), first.timeMs());
        }
        return request == null && count == run.size();
    }
}
