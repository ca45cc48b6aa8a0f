package dev.pando.cli.options;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.internal.Failures;
import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.StorageException;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.storage.offline.OfflineHost;
import dev.pando.storage.store.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Options and helpers of the commands that work on a stopped member's data directory. */
public final class OfflineOptions {
    @Parameters(
            paramLabel = "DIR",
            converter = PathOrUrl.Converter.class,
            description = "The data directory of a stopped member or host.")
    private PathOrUrl location = new PathOrUrl("");

    @Option(names = "--json", description = "Print JSON.")
    public boolean json;

    @Mixin
    private ReplicaSelector replica = new ReplicaSelector();

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description =
                    "With --group: use the replica whose cluster id starts with this, even if it is in the trash.")
    private @Nullable String cluster;

    /** Returns the argument, which may be a URL. */
    public String location() {
        return location.text();
    }

    public Path directory() {
        return PathConverter.parse(location.text());
    }

    /** Returns whether the options ask for one replica of a host. */
    public boolean hasGroup() {
        return replica.group() != null || cluster != null;
    }

    /** Returns the directory of the member, or of the selected replica. */
    public Path memberDirectory() {
        if (cluster != null && replica.group() == null) {
            throw new CommandException(ExitCode.USAGE, "--cluster selects a host's replica; also give --group NAME");
        }
        return replica.resolve(directory(), this::candidates);
    }

    /** Prefers the host's current replica to those in its trash. */
    private List<Path> candidates(Path host, String group) throws IOException {
        List<Path> found = ofCluster(OfflineHost.replicasOf(host, group));
        if (found.isEmpty()) {
            found = ofCluster(OfflineHost.trashedReplicasOf(host, group));
        }
        if (found.isEmpty() && cluster != null) {
            throw new CommandException(
                    ExitCode.USAGE,
                    host + " has no replica of group '" + group + "' with cluster " + cluster
                            + "; `pando groups list` shows which hosts have one");
        }
        return found;
    }

    private List<Path> ofCluster(List<Path> replicas) {
        String prefix = cluster;
        return replicas.stream()
                .filter(path ->
                        prefix == null || OfflineHost.clusterOf(path).toString().startsWith(prefix))
                .toList();
    }

    /** @throws CommandException with exit code 2 if the directory is in use or unreadable */
    public OfflineDirectory open() {
        try {
            return OfflineDirectory.open(memberDirectory());
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    public CommandException unreadable(IOException error) {
        if (error instanceof DataDirectoryInUseException) {
            return new CommandException(
                    ExitCode.USAGE,
                    "A running " + (OfflineHost.isHost(directory()) ? "host" : "member") + " is using " + directory()
                            + ": stop it first, or use a copy of the directory.",
                    error);
        }
        String message = error instanceof StorageException
                ? Failures.messageOf(error)
                : directory() + " cannot be read: " + ErrorReport.of(error).message();
        return new CommandException(ExitCode.USAGE, message, error);
    }

    /** Formats a finding's location and description as text. */
    public static String text(Finding finding) {
        return finding.file() + " at offset " + finding.offset()
                + (finding.index() > 0 ? " (entry " + finding.index() + ")" : "") + ": " + finding.what();
    }

    public static ObjectNode json(Finding finding) {
        ObjectNode node = Json.object();
        node.put("file", finding.file().toString());
        node.put("offset", finding.offset());
        node.put("index", finding.index() > 0 ? finding.index() : null);
        node.put("what", finding.what());
        return node;
    }
}
