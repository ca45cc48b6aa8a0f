package dev.pando.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "chart", description = "Draws the throughput of all libraries and the host's limit as an SVG file.")
final class ChartCommand implements Callable<Integer> {
    @Parameters(arity = "1..*", description = "Results files.")
    private List<Path> files = List.of();

    @Option(
            names = "--out",
            defaultValue = "../../../docs/pictures/throughput.svg",
            description = "The file to write. Default: ${DEFAULT-VALUE}.")
    private Path out = Path.of("");

    @Override
    public Integer call() throws IOException {
        Files.writeString(out, new Chart(Results.read(files)).svg());
        System.out.println("Wrote " + out.toAbsolutePath().normalize());
        return 0;
    }
}
