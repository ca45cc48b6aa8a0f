package dev.pando.runtime.statemachine.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.internal.call.MachineCall;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.CleanupSubmitter;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the state machines for the commands that clean up after an abandoned query or an ended session, and submits
 * them. Called by any thread, except where a method says otherwise.
 */
public final class CleanupCommands {
    private final EventLoop loop;
    private final HostedMachines machines;
    private final HaltController halts;

    private volatile @Nullable CleanupSubmitter submitter;

    CleanupCommands(EventLoop loop, HostedMachines machines, HaltController halts) {
        this.loop = loop;
        this.machines = machines;
        this.halts = halts;
    }

    public void submitThrough(CleanupSubmitter local) {
        submitter = local;
    }

    /** Cleans up after the waiting queries of a client that has disconnected. */
    public void abandon(List<MachineQuery<byte[]>> queries) {
        loop.execute(() -> submit(queries.stream().flatMap(query -> cleanupOf(query, true).stream())));
    }

    /** Runs on the state machine loop. */
    Optional<? extends HostedMachine.Cleanup<?>> cleanupOf(MachineQuery<?> query, boolean isEncoded) {
        HostedMachine<?, ?> machine = machines.get(query.machine());
        return machine == null || query.isTyped() || machines.isStopped()
                ? Optional.empty()
                : machine.cleanupOf(query.query(), isEncoded);
    }

    /** Returns, by session, what to submit if that session has ended. Runs on the state machine loop. */
    public Map<Long, List<HostedMachine.Cleanup<?>>> sessionCleanups() {
        Map<Long, List<HostedMachine.Cleanup<?>>> bySession = new TreeMap<>();
        for (HostedMachine<?, ?> machine : machines.all()) {
            if (!machines.isStopped() && halts.of(machine.id()) == null) {
                addSessionCleanups(machine, bySession);
            }
        }
        return bySession;
    }

    private static <C> void addSessionCleanups(
            HostedMachine<C, ?> machine, Map<Long, List<HostedMachine.Cleanup<?>>> bySession) {
        Optional<Map<Long, C>> commands = machine.callOptional(
                MachineCall.COMMANDS_IF_SESSIONS_ENDED,
                () -> Optional.of(Map.copyOf(machine.machine().commandsIfSessionsEnded())));
        commands.orElse(Map.of())
                .forEach((session, command) -> bySession
                        .computeIfAbsent(session, key -> new ArrayList<>())
                        .add(new HostedMachine.Cleanup<>(machine.type(), command)));
    }

    /** Submits commands from the state machine loop, because encoding them calls the application. */
    public void submitLater(List<HostedMachine.Cleanup<?>> cleanups) {
        loop.execute(() -> submit(cleanups.stream()));
    }

    /** Runs on the state machine loop. */
    public CompletableFuture<?> submit(Stream<HostedMachine.Cleanup<?>> cleanups) {
        try {
            return CompletableFuture.allOf(cleanups.distinct()
                    .map(cleanup -> cleanup.submitTo(Objects.requireNonNull(submitter)))
                    .toArray(CompletableFuture<?>[]::new));
        } catch (Throwable thrown) { // from a command's codec, equals() or hashCode(). A cleanup is optional
            return completedFuture(false);
        }
    }
}
