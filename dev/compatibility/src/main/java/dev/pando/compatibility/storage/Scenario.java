package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.StoredData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Data of one kind, which a release writes and the current build reads.
 *
 * @param name the name of the scenario's directory in the sandbox
 * @param write the arguments of the program that writes, after which comes the scenario's directory
 * @param reads the same for each way to read the data
 */
record Scenario(String name, Class<?> program, String write, List<String> reads) {
    private static final String ACKNOWLEDGED = "acknowledged.txt";

    /** Has the release write the data, and kills it. What it has acknowledged is saved beside the data. */
    void writeWith(Build release, Sandbox sandbox) throws IOException, InterruptedException {
        Path directory = Files.createDirectory(sandbox.path(name));
        Child writer = sandbox.program(release, program, arguments(write, directory));
        List<String> acknowledged = writer.linesBefore(StoredData.WRITTEN);
        writer.kill();
        Files.write(directory.resolve(ACKNOWLEDGED), acknowledged);
    }

    /** Reads each scenario's data, even if an earlier one fails. */
    static Check.Result readAll(List<Scenario> scenarios, Build current, Sandbox sandbox) throws InterruptedException {
        List<String> counts = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (Scenario scenario : scenarios) {
            try {
                int items = scenario.readWith(current, sandbox);
                counts.add(scenario.name() + " " + items);
            } catch (IOException e) {
                problems.add(scenario.name() + ": " + e.getMessage());
            }
        }
        return new Check.Result("stored items: " + String.join(", ", counts), problems);
    }

    /** Returns the number of acknowledged items; fails unless each way to read them yields exactly those. */
    private int readWith(Build current, Sandbox sandbox) throws IOException, InterruptedException {
        Path directory = sandbox.path(name);
        List<String> acknowledged = Files.readAllLines(directory.resolve(ACKNOWLEDGED));
        sandbox.cli(current)
                .runSuccessfully("verify", StoredData.dataDirectory(directory).toString());
        for (String action : reads) {
            List<String> read = sandbox.program(current, program, arguments(action, directory))
                    .finishSuccessfully();
            Optional<String> difference = Transcripts.difference(acknowledged, read);
            if (difference.isPresent()) {
                throw new IOException(action + ": " + difference.get());
            }
        }
        return acknowledged.size();
    }

    private static List<String> arguments(String action, Path directory) {
        return Stream.concat(Stream.of(action.split(" ")), Stream.of(directory.toString()))
                .toList();
    }
}
