package dev.pando.testkit.workload;

import dev.pando.CommandRejectedException;
import dev.pando.Consistency;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.client.ThreadlessClient;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.workload.TallyMachine.Action;
import dev.pando.testkit.workload.TallyMachine.Command;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends sound and bad commands to the {@link TallyMachine}s, and checks each outcome. */
final class TallyCalls {
    private static final MachineType<Command, Long> UNKNOWN = TallyMachine.type("unknown", "tally");
    private static final MachineType<Command, Long> WRONG_KIND =
            TallyMachine.type(TallyMachine.HEALTHY.name(), "other");

    private final ExpectedTallies expected;
    private final HealthyOperations healthy;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;
    private final List<Call> pending = new ArrayList<>();

    /** The commands whose callers were told that they did not take effect. */
    private final List<Command> notDone = new ArrayList<>();

    private long lastId;

    /** Whether the cluster has healed, so that no fault explains a failure. */
    private boolean isStrict;

    /** A member's own caller or a remote client. Its commands share a session with the key-value workload. */
    record Caller(
            SimulatedMachine host,
            @Nullable LocalMember member,
            @Nullable ThreadlessClient client) {
        boolean isGone() {
            return host.member() != member;
        }

        CompletableFuture<Long> submit(MachineType<Command, Long> type, Command command) {
            return member != null
                    ? member.machine(type).submitAsync(command)
                    : Objects.requireNonNull(client).submit(type, command);
        }

        CompletableFuture<Long> read(MachineType<Command, Long> type) {
            return member != null
                    ? member.machine(type).readAsync(Command.QUERY, Consistency.LINEARIZABLE)
                    : Objects.requireNonNull(client).read(type, Command.QUERY, Consistency.LINEARIZABLE);
        }
    }

    private record Call(Caller caller, CompletableFuture<?> outcome) {}

    private interface OutcomeCheck {
        void accept(@Nullable Object result, @Nullable Throwable failure);
    }

    TallyCalls(
            ExpectedTallies expected,
            HealthyOperations healthy,
            SituationCounter reached,
            Consumer<Violation> onViolation) {
        this.expected = expected;
        this.healthy = healthy;
        this.reached = reached;
        this.onViolation = onViolation;
    }

    /** From now on, every sound call must succeed and every bad command must fail as not done. */
    void beStrict() {
        isStrict = true;
    }

    /** Returns the number of pending calls, excluding those on a member that has stopped. */
    int open() {
        pending.removeIf(call -> call.outcome().isDone() || call.caller().isGone());
        return pending.size();
    }

    void count(Caller caller, MachineType<Command, Long> type) {
        submit(caller, type, Action.COUNT, 0);
    }

    /** Submits a command that the leader must accept, unless its state machine is retired. */
    void submit(Caller caller, MachineType<Command, Long> type, Action action, long delayMs) {
        Command command = new Command(action, ++lastId, delayMs);
        track(caller, caller.submit(type, command), (index, failure) -> {
            if (failure == null) {
                checkIndex(caller, command, index);
                return;
            }
            // A skipped command is reported as rejected, although it is in the log.
            if (!mayHaveTakenEffect(failure) && !(failure instanceof CommandRejectedException)) {
                notDone.add(command);
            }
            boolean isRetired = type.equals(TallyMachine.RETIRABLE) && failure instanceof NotDoneException;
            if (action != Action.POISON && !isRetired) {
                checkSoundFailure(caller, type, failure);
            }
        });
    }

    private void checkIndex(Caller caller, Command command, @Nullable Object index) {
        if (command.action() == Action.POISON || !Objects.equals(index, expected.indexOf(command))) {
            violated(
                    "CommandResults",
                    caller.host() + " got the result " + index + " for " + command + ", which is at index "
                            + expected.indexOf(command));
        }
    }

    /** Reads the healthy state machine. */
    void read(Caller caller) {
        track(caller, caller.read(TallyMachine.HEALTHY), (digest, failure) -> {
            if (failure != null) {
                checkSoundFailure(caller, TallyMachine.HEALTHY, failure);
            }
        });
    }

    private void checkSoundFailure(Caller caller, MachineType<?, ?> type, Throwable failure) {
        healthy.checkFailure(caller.host(), type, failure);
        if (failure instanceof CommandRejectedException
                || (type.equals(TallyMachine.HEALTHY) && mustBeDecided(caller))) {
            violated(
                    HealthyOperations.NAME,
                    "a sound operation on " + type + " failed on " + caller.host() + ": " + failure);
        }
    }

    private boolean mustBeDecided(Caller caller) {
        return isStrict && !caller.isGone() && !healthy.mayLoseSession(caller.host());
    }

    /** Pipelines a few bad commands, each between two sound ones. */
    void sendBadCommands(Caller caller, SeededRandom random) {
        count(caller, TallyMachine.HEALTHY);
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            sendBadCommand(caller, random);
            count(caller, TallyMachine.HEALTHY);
        }
    }

    private void sendBadCommand(Caller caller, SeededRandom random) {
        Command misaddressed = new Command(Action.MISADDRESSED, ++lastId, 0);
        ThreadlessClient client = caller.client();
        int choice = random.nextInt(6);
        if (choice == 0) {
            sendToUnregistered(caller, UNKNOWN, misaddressed);
        } else if (choice == 1) {
            sendToUnregistered(caller, WRONG_KIND, misaddressed);
        } else if (choice == 2 && client != null) {
            expectRejection(caller, "a raw append", client.append(misaddressed.encode()));
        } else if (choice == 3 && expected.isRetired(TallyMachine.RETIRABLE)) {
            expectRejection(
                    caller, "a command for a retired machine", caller.submit(TallyMachine.RETIRABLE, misaddressed));
        } else {
            Command undecodable = new Command(Action.UNDECODABLE, lastId, 0);
            expectRejection(caller, "an undecodable command", caller.submit(TallyMachine.HEALTHY, undecodable));
        }
    }

    /** A member gives out no handle for a type that it has not registered. A client finds out from the cluster. */
    private void sendToUnregistered(Caller caller, MachineType<Command, Long> type, Command command) {
        try {
            expectRejection(caller, "a command for " + type + " of kind " + type.kind(), caller.submit(type, command));
        } catch (IllegalArgumentException e) {
            if (caller.member() == null) {
                throw e;
            }
        }
    }

    private void expectRejection(Caller caller, String what, CompletableFuture<?> outcome) {
        track(caller, outcome, (result, failure) -> {
            if (failure instanceof NotDoneException) {
                reached.reached(Situation.BAD_COMMAND_REJECTED);
            } else if (failure == null
                    || failure instanceof MachineHaltedException
                    || failure instanceof CommandRejectedException
                    || mustBeDecided(caller)) {
                violated(
                        "BadCommandsStayOut",
                        what + " on " + caller.host() + " must fail as not done, but ended with "
                                + (failure == null ? result : failure));
            }
        });
    }

    private void track(Caller caller, CompletableFuture<?> outcome, OutcomeCheck check) {
        pending.add(new Call(caller, outcome.whenComplete((result, failure) -> {
            Throwable cause = failure == null ? null : HealthyOperations.causeOf(failure);
            if (cause == null || cause instanceof RaftException) {
                check.accept(result, cause);
            } else {
                violated("TypedErrors", "a caller got the untyped exception " + cause);
            }
        })));
    }

    private static boolean mayHaveTakenEffect(Throwable failure) {
        return failure instanceof RaftException known && known.mayHaveTakenEffect();
    }

    /** Checks, at the end of a run, that no command is committed whose caller was told otherwise. */
    void verify() {
        for (Command command : notDone) {
            if (expected.indexOf(command) != 0) {
                violated("CommandResults", command + " failed as not done, but is at " + expected.indexOf(command));
            }
        }
    }

    private void violated(String what, String detail) {
        onViolation.accept(new Violation(what, detail));
    }
}
