package dev.pando.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.wal.SegmentedLog;
import dev.pando.transport.Hello;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "version",
        description = {
            "Shows the version, source commit, Java runtime and format versions. Include this output in"
                    + " bug reports.",
            "With --json: one object with version, commit, java, system, and formats with log, snapshot and wire."
        })
public final class VersionCommand implements Callable<Integer> {
    private static final String UNKNOWN = "unknown";

    private final CliContext environment;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    VersionCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        String java = System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version");
        String system = System.getProperty("os.name") + " " + System.getProperty("os.arch");
        if (json) {
            ObjectNode node = Json.object();
            node.put("version", version());
            node.put("commit", commit());
            node.put("java", java);
            node.put("system", system);
            node.putObject("formats")
                    .put("log", SegmentedLog.FORMAT)
                    .put("snapshot", FileSnapshotStore.FORMAT)
                    .put("wire", Hello.LEVEL);
            environment.println(Json.line(node));
        } else {
            environment.println("pando " + version());
            environment.println("commit   " + commit());
            environment.println("Java     " + java + ", " + system);
            environment.println("formats  log " + SegmentedLog.FORMAT + ", snapshot " + FileSnapshotStore.FORMAT
                    + ", wire " + Hello.LEVEL);
        }
        return ExitCode.OK.code();
    }

    /** Returns the version from the jar's manifest. */
    static String version() {
        String version = Main.class.getPackage().getImplementationVersion();
        return version == null ? "(not packaged)" : version;
    }

    /** Returns the source commit, which the {@code pando} script passes as a system property. */
    public static String commit() {
        String commit = System.getProperty("pando.commit", "");
        return commit.isEmpty() ? UNKNOWN : commit;
    }
}
