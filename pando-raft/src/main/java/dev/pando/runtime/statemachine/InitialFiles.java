package dev.pando.runtime.statemachine;

import dev.pando.FileStateMachine;
import dev.pando.InvalidDataException;
import dev.pando.internal.Failures;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Handles the data that a factory puts into an empty directory. That data is not in the log, so other members may lack
 * it. Runs on the state machine loop.
 */
final class InitialFiles {
    static final String REMEDY = " To start from an existing database, use RaftOptions.importDatabases()."
            + " If the factory creates the same data on every member, return false from hasInitialState().";

    private final MemberLogger log;

    /** The instances whose factories have written files, which may hold data or only a schema. */
    private final List<HostedMachine<?, ?>> unexplained = new ArrayList<>();

    /** By id, the bytes that a factory has written, if its instance leaves open whether they hold data. */
    private final Map<Integer, Long> sizes = new ConcurrentHashMap<>();

    InitialFiles(MemberLogger log) {
        this.log = log;
    }

    static Optional<Boolean> hasData(HostedMachine<?, ?> machine) {
        if (!(machine.machine() instanceof FileStateMachine<?, ?> store)) {
            return Optional.empty();
        }
        return Objects.requireNonNull(
                machine.call(MachineCall.HAS_INITIAL_STATE, () -> Failures.callApplication(store::hasInitialState)),
                "hasInitialState() returned null.");
    }

    /** Checks an instance whose factory received an empty directory, and closes it if the check fails. */
    void check(HostedMachine<?, ?> machine) throws IOException {
        if (machine.needsReset()) {
            return; // a used instance is halted for that reason
        }
        try {
            Optional<Boolean> hasData = hasData(machine);
            if (hasData.orElse(false)) {
                throw rejection(machine);
            }
            if (hasData.isEmpty()) {
                measure(machine);
            }
        } catch (IOException | RuntimeException | Error e) {
            machine.closeAfter(e);
            throw e;
        }
    }

    static InvalidDataException rejection(HostedMachine<?, ?> machine) {
        return new InvalidDataException("The factory of state " + machine.type()
                + " has put data into its empty directory. Other members and backups would lack that data." + REMEDY);
    }

    private void measure(HostedMachine<?, ?> machine) throws IOException {
        long bytes = LocalFiles.totalBytes(Objects.requireNonNull(machine.directory()));
        sizes.put(machine.id(), bytes);
        if (bytes > 0) {
            unexplained.add(machine);
        }
    }

    /** Called by any thread. */
    Map<Integer, Long> sizes() {
        return sizes;
    }

    /** Makes the files part of the next snapshot. Returns the ids of the state machines that have any. */
    List<Integer> keep() {
        List<Integer> ids = unexplained.stream().map(HostedMachine::id).toList();
        unexplained.forEach(HostedMachine::keepInitialState);
        unexplained.clear();
        ids.forEach(sizes::remove);
        return ids;
    }

    /** Warns once about each instance that has begun to use its files, instead of receiving a checkpoint. */
    void warnIfUsed() {
        for (int i = unexplained.size() - 1; i >= 0; i--) {
            HostedMachine<?, ?> machine = unexplained.get(i);
            if (machine.hasState()) {
                unexplained.remove(i);
                log.warn(
                        "The factory of state {} has written files to its empty directory. If they hold data, other"
                                + " members and backups lack it.{}",
                        machine.type(),
                        REMEDY);
            }
        }
    }

    void forget(HostedMachine<?, ?> machine) {
        unexplained.remove(machine);
        sizes.remove(machine.id());
    }
}
