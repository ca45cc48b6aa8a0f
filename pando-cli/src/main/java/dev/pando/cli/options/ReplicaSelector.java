package dev.pando.cli.options;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.storage.offline.OfflineHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option with which an offline command selects one replica in a stopped host's data directory. */
public final class ReplicaSelector {
    @Option(names = "--group", paramLabel = "NAME", description = "The group to use, if DIR is a host's.")
    private @Nullable String group;

    public @Nullable String group() {
        return group;
    }

    /** Returns the group's directory in a host's, or else the given directory. */
    public Path resolve(Path directory) {
        return resolve(directory, OfflineHost::replicasOf);
    }

    /** Finds the candidates for a group's directory. */
    interface Finder {
        List<Path> find(Path host, String group) throws IOException;
    }

    Path resolve(Path directory, Finder finder) {
        boolean isHost = OfflineHost.isHost(directory);
        if (isHost && group != null) {
            return replicaIn(directory, group, finder);
        }
        if (isHost || group != null) {
            throw new CommandException(
                    ExitCode.USAGE,
                    isHost
                            ? directory + " is the data directory of a host; give --group NAME. `pando verify "
                                    + directory + "` lists the groups."
                            : directory + " is not the data directory of a host; check it, or leave out --group");
        }
        return directory;
    }

    private static Path replicaIn(Path host, String group, Finder finder) {
        List<Path> found;
        try {
            found = finder.find(host, group);
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.USAGE,
                    host + " cannot be read: " + ErrorReport.of(e).message(),
                    e);
        }
        if (found.size() == 1) {
            return found.get(0);
        }
        throw new CommandException(
                ExitCode.USAGE,
                found.isEmpty()
                        ? host + " has no replica of group '" + group + "'; `pando verify " + host
                                + "` lists the groups"
                        : "the host has several replicas of group '" + group + "'; instead of --group, give one of "
                                + found);
    }
}
