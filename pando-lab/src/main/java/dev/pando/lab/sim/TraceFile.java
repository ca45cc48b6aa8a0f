package dev.pando.lab.sim;

import dev.pando.cli.VersionCommand;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.Violation;
import dev.pando.testkit.replay.Replay;
import dev.pando.testkit.trace.TraceHeader;
import dev.pando.testkit.trace.TraceHtml;
import dev.pando.testkit.trace.TraceRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The HTML file to which {@code --trace} writes a simulation's space-time diagram. */
record TraceFile(Path file) {

    /** Checks in advance whether the file can be written. Returns the problem, or empty if none is apparent. */
    Optional<String> writeProblem() {
        Path folder = file.toAbsolutePath().getParent();
        if (Files.isDirectory(file)) {
            return Optional.of(file + " is a directory; specify a file");
        }
        if (Files.exists(file)) {
            return Files.isWritable(file) ? Optional.empty() : Optional.of(file + " is not writable");
        }
        if (folder == null || !Files.isDirectory(folder)) {
            return Optional.of("directory " + folder + " does not exist; create it to write " + file.getFileName());
        }
        return Files.isWritable(folder) ? Optional.empty() : Optional.of(folder + " is not writable");
    }

    /** Reruns a seed with tracing, writes the diagram and returns the run's result. */
    SimulationResult write(Simulator simulator, SimulationOptions options, long seed) throws IOException {
        TraceRecorder recorder = new TraceRecorder();
        SimulationResult result = simulator.run(options, seed, recorder);
        Violation violation = result.violation();
        String sentence = violation == null ? null : violation.what() + ": " + violation.detail();
        String command = Finding.replay(Replay.arguments(options, seed));
        TraceHeader header =
                new TraceHeader("pando sim, seed " + seed, seed, VersionCommand.commit(), command, sentence);
        TraceHtml.write(header, recorder.recording(), file);
        return result;
    }
}
