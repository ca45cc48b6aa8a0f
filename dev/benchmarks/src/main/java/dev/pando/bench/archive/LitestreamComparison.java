package dev.pando.bench.archive;

import dev.pando.testsupport.SeaweedFs;
import java.nio.file.Path;
import java.util.List;

/** Runs the parts of the comparison against one S3 server. See {@code dev/benchmarks/litestream}. */
public final class LitestreamComparison {
    private static final List<String> PARTS = List.of("upload", "rate", "restore");

    private LitestreamComparison() {}

    /** Runs the benchmark in an empty directory, which is the only argument. */
    public static void main(String[] arguments) throws Exception {
        List<String> parts =
                List.of(System.getProperty("only", String.join(",", PARTS)).split(",", -1));
        if (!PARTS.containsAll(parts)) {
            throw new IllegalArgumentException("-Donly is " + parts + ", but must be a list of " + PARTS + ".");
        }
        Runtime.getRuntime().addShutdownHook(new Thread(LitestreamComparison::killChildren));
        Path directory = Path.of(arguments[0]);
        try (SeaweedFs server = SeaweedFs.start(directory.resolve("seaweedfs"))) {
            Sites sites = new Sites(directory, server);
            for (String part : parts) {
                switch (part) {
                    case "upload" -> new UploadPart(sites).run();
                    case "rate" -> new RatePart(sites).run();
                    default -> new RestorePart(sites).run();
                }
            }
        }
    }

    /** Ends the processes that a failed or interrupted run has left. */
    private static void killChildren() {
        ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
    }
}
