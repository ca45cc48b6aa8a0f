package dev.pando.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "table", description = "Prints the medians of results as Markdown tables for the documentation.")
final class TableCommand implements Callable<Integer> {
    @Parameters(arity = "1..*", description = "Results files.")
    private List<Path> files = List.of();

    @Option(names = "--details", description = "Prints every setting and figure with its range instead.")
    private boolean isDetailed;

    @Override
    public Integer call() throws IOException {
        Results results = Results.read(files);
        print(isDetailed ? new Details(results).text() : new Summary(results).text());
        return 0;
    }

    /** Prints in UTF-8 whatever the locale, because the text goes into Markdown files. */
    static void print(String text) {
        System.out.writeBytes(text.getBytes(UTF_8));
        System.out.flush();
    }
}
