package dev.pando.testkit.world;

import dev.pando.MachinesStatus.MachineStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** The files in which a simulated member records the results of its state machines, to check a later replay. */
public final class ResultsFiles {
    private ResultsFiles() {}

    public static boolean isOne(Path file) {
        return String.valueOf(file.getFileName()).matches("results-[0-9a-f]{8}");
    }

    public static List<Path> of(SimulatedMachine machine) {
        return machine.disk().files().keySet().stream()
                .filter(ResultsFiles::isOne)
                .toList();
    }

    /** Returns whether a state machine has halted because its results differ from recorded ones. */
    public static boolean isChangedResult(MachineStatus halt) {
        return halt.trouble().matches(".*has changed (the|a) result of entr.*");
    }

    /** Deletes the files of a stopped member, as an operator or a power failure may. */
    public static void delete(SimulatedMachine machine) {
        try {
            for (Path file : of(machine)) {
                machine.disk().delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
