package dev.pando.bench.service;

import java.io.IOException;
import java.nio.file.Path;

/** Runs {@link Rates} and {@link KeyHeap}. The argument is a scratch directory; the script {@code service} passes it. */
public final class ServiceBenchmark {
    private ServiceBenchmark() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Path scratch = Path.of(args[0]);
        Rates.run(scratch);
        System.out.println();
        KeyHeap.run(scratch);
    }
}
