package dev.pando.lab.bench;

import dev.pando.lab.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Options and argument checks shared by all benchmarks. */
final class LoadOptions {
    static final int MAX_SECONDS = 86_400;
    private static final int MAX_MEMBERS = 9;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Where to create the members' temporary data directories; choose the disk to measure. Default:"
                            + " the system's temporary directory.")
    private @Nullable Path dir;

    @Option(names = "--json", description = "Print one JSON object per run, one per line.")
    private boolean json;

    boolean json() {
        return json;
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

    void checkPayload(int bytes, int maxEntryBytes) {
        check(bytes >= 0 && bytes <= maxEntryBytes / 2, "--payload must be 0 to half of --max-entry, not " + bytes);
    }

    void checkRange(String option, int value, int min, int max) {
        check(value >= min && value <= max, option + " must be " + min + " to " + max + ", not " + value);
    }

    void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(command.commandLine(), otherwise);
        }
    }
}
