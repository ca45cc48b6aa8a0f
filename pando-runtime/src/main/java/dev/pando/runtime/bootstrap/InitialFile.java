package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.backup.InitialData;
import dev.pando.backup.InitialData.Content;
import dev.pando.backup.UsedFiles;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.internal.Failures;
import dev.pando.internal.descent.ClusterOrigins;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks a cluster against the file from which it should have started, the member's {@link InitialData}. The member
 * neither resumes nor joins a cluster whose {@linkplain ClusterOrigins id} shows that it started from something else.
 *
 * @param content null if this member lacks a valid file
 * @param isUsed whether the {@link UsedFiles record beside the file} shows that a cluster has started from it
 */
public record InitialFile(Path path, @Nullable Content content, boolean isUsed) {

    public static InitialFile of(InitialData data) {
        Content content = data.content();
        return new InitialFile(data.file(), content, content != null && UsedFiles.isUsed(data.file()));
    }

    /** @throws InvalidDataException if the data directory holds a cluster that did not start from this file */
    public void checkStored(Disk disk, Path directory) {
        try {
            DataDirectory.identityIn(disk, directory).ifPresent(identity -> checkStored(identity, directory));
        } catch (StorageException e) {
            throw new InvalidDataException(Failures.messageOf(e), e);
        }
    }

    void checkStored(Identity identity, Path directory) {
        String contradiction =
                contradiction(identity.cluster(), identity.ancestry().descent());
        if (contradiction != null) {
            throw new InvalidDataException("The member was not started, because " + directory + " holds "
                    + contradiction + " To start from the file, move the data directories of all members away. To"
                    + " keep their data, remove the option that names the file. Nothing was changed.");
        }
    }

    /** Describes a cluster that is known to have started from something else; null for any other cluster. */
    @Nullable String contradiction(ClusterId cluster, Descent descent) {
        List<ClusterId> lineage = new ArrayList<>(descent.predecessors());
        lineage.add(cluster);
        if (lineage.stream().anyMatch(this::hasStartedFromFile)) {
            return null;
        }
        if (content != null && lineage.contains(content.source())) {
            return "cluster " + cluster + ", from which the backup " + path + " was taken.";
        }
        ClusterId first = lineage.get(0);
        if (ClusterOrigins.hasStartedEmpty(first)) {
            return "cluster " + cluster + ", which started empty, and not from " + path + ".";
        }
        if (content != null && ClusterOrigins.wasRestored(first)) {
            return "cluster " + cluster + ", which started from other data than " + path + " holds.";
        }
        return null;
    }

    private boolean hasStartedFromFile(ClusterId cluster) {
        return content != null && ClusterOrigins.wasRestoredFrom(cluster, content.source(), content.trailerIndex());
    }
}
