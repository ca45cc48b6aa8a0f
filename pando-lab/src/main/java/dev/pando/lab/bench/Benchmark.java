package dev.pando.lab.bench;

import dev.pando.cli.options.ClusterOptions;
import dev.pando.cli.support.CheckedOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.lab.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base of all benchmarks, with their shared options and argument checks. */
abstract class Benchmark extends CheckedOptions implements Callable<Integer> {
    static final int MAX_SECONDS = 86_400;
    private static final int MAX_MEMBERS = 9;

    final CliContext environment;

    @Mixin
    ClusterOptions tuning = new ClusterOptions();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Where to create the members' temporary data directories; choose the disk to measure. Default:"
                            + " the system's temporary directory.")
    private @Nullable Path dir;

    @Option(names = "--json", description = "Print one JSON object per run, one per line.")
    boolean json;

    Benchmark(CliContext environment) {
        this.environment = environment;
    }

    Workspace workspace() throws IOException {
        if (dir == null) {
            return new Workspace("bench");
        }
        check(Files.isDirectory(dir), "--dir " + dir + " is not a directory");
        return new Workspace("bench", dir);
    }

    void checkMembers(int members) {
        checkRange("--members", members, 1, MAX_MEMBERS);
    }

    void checkPayload(int bytes) {
        check(
                bytes >= 0 && bytes <= tuning.maxEntryBytes() / 2,
                "--payload must be 0 to half of --max-entry, not " + bytes);
    }
}
