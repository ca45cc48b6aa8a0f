package dev.pando.client.append;

import dev.pando.Appended;
import dev.pando.MachineHaltedException;
import dev.pando.RaftException;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.command.InflightWindow;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet;

/**
 * Matches a member's acknowledgements and results with the appends in flight, removes those from the window, and
 * completes them. Runs on the client's event loop.
 */
final class AppendResults {
    private final EventLoop loop;
    private final InflightWindow<ClientAppend> window;
    private final AppendCompleter completer;
    private final HaltFailover halts;
    private final ServicePacer services;
    private final CommandLimit commands;

    /** Why the last member used does not apply commands; empty if no halt is known. */
    private volatile String haltReason = "";

    AppendResults(
            EventLoop loop,
            InflightWindow<ClientAppend> window,
            AppendCompleter completer,
            HaltFailover halts,
            ServicePacer services,
            CommandLimit commands) {
        this.loop = loop;
        this.window = window;
        this.completer = completer;
        this.halts = halts;
        this.services = services;
        this.commands = commands;
    }

    /** Returns whether any of the acknowledged payloads was in flight. */
    boolean complete(Packet.Appended run) {
        long from = Math.max(run.firstSequence(), window.first());
        long to = Math.min(run.firstSequence() + run.count(), window.first() + window.size());
        boolean hasProgress = false;
        for (long sequence = from; sequence < to; sequence++) {
            if (window.get(sequence) instanceof ClientPayload append) {
                window.remove(sequence);
                completer.succeed(append, new Appended(run.firstIndex() + sequence - run.firstSequence(), run.term()));
                hasProgress = true;
            }
        }
        return hasProgress;
    }

    /** Returns whether any of the results is for a command in flight. */
    boolean complete(Packet.CommandResults results) {
        long nowNanos = loop.nanoTime();
        boolean hasProgress = false;
        long sequence = results.firstSequence();
        for (byte[] outcome : results.outcomes()) {
            ClientAppend append = window.get(sequence);
            if (append != null) {
                commands.received(outcome.length, nowNanos);
                complete(sequence, append, outcome);
                hasProgress = true;
            }
            sequence++;
        }
        return hasProgress;
    }

    /** Completes an append, unless its state machine has halted on this member and may still run on another. */
    private void complete(long sequence, ClientAppend append, byte[] outcome) {
        MachineHaltedException halt = CommandOutcome.haltIn(outcome);
        if (halt != null && !halts.isHaltedEverywhere(append.machine(), halt)) {
            recordHalt(String.valueOf(halt.getMessage()));
            return;
        }
        if (!haltReason.isEmpty()) {
            haltReason = "";
        }
        window.remove(sequence);
        RaftException failure = halt != null ? halt : append.notDoneIn(outcome);
        services.completed(append, failure);
        if (failure != null) {
            completer.fail(append, failure);
        } else if (outcome.length > 0 && append instanceof ClientCommand<?> command) {
            halts.applied(command.machine());
            completer.succeed(command, outcome);
        } else {
            completer.fail(append, append.outcomeLost());
        }
    }

    void recordHalt(String why) {
        haltReason = " " + why;
    }

    /** Returns a suffix for error messages; empty if no halt is known. Thread-safe. */
    String whyHalted() {
        return haltReason;
    }
}
