package dev.pando.archive;

import dev.pando.Archive;
import dev.pando.ArchiveStore;
import dev.pando.InvalidDataException;
import dev.pando.StartException;
import dev.pando.backup.InitialData;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.descent.ClusterOrigins;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What an archive means for a member that starts: whether it restores a point, and whether it may bootstrap at all.
 * Options usually stay in the start command, so a start must neither ignore {@code restoreTo} nor repeat an old
 * restore. The ids of the archived clusters record from which points they began. Immutable.
 *
 * @param target null if nothing is to be restored
 * @param point what the target means; null without a target, and if the archive cannot tell
 * @param refusal why a member without data must not bootstrap a cluster; null if it may, or if the archive cannot be read
 * @param failure why the archive cannot be read; null if it can
 */
public record ArchiveStart(
        String location,
        @Nullable RestoreTarget target,
        Archive.@Nullable Point point,
        @Nullable String refusal,
        @Nullable IOException failure) {
    /** For a member without an archive. */
    public static final ArchiveStart NONE = new ArchiveStart("", null, null, null, null);

    private static final String REFUSED = "No cluster was created. ";

    /**
     * Reads the archive.
     *
     * @param file the backup or database from which the member would bootstrap, if any
     */
    public static ArchiveStart survey(
            ArchiveStore store, String location, @Nullable RestoreTarget target, InitialData.@Nullable Content file) {
        try {
            List<History> histories = History.allIn(store);
            if (target == null) {
                return new ArchiveStart(location, null, null, refuseOtherData(location, histories, file), null);
            }
            if (histories.isEmpty()) {
                String refusal = REFUSED + "The archive " + location + " is empty or does not exist, so "
                        + target.text() + " cannot be restored. Check its location, or remove restore-to.";
                return new ArchiveStart(location, target, null, refusal, null);
            }
            Archive.Point point = new ArchiveReader(store, location).find(histories, target);
            return new ArchiveStart(location, target, point, refuseRepeat(location, histories, target, point), null);
        } catch (IllegalArgumentException | InvalidDataException e) {
            return new ArchiveStart(location, target, null, REFUSED + e.getMessage(), null);
        } catch (IOException e) {
            return new ArchiveStart(location, target, null, null, e);
        }
    }

    private static @Nullable String refuseOtherData(
            String location, List<History> histories, InitialData.@Nullable Content file) {
        if (file != null) {
            return successorOf(histories, file.source(), file.trailerIndex())
                    .map(successor -> repeated(location, histories, "this file", successor))
                    .orElse(null);
        }
        if (histories.isEmpty()) {
            return null;
        }
        String option = histories.size() == 1 ? "restore-to=latest" : "restore-to with one of these points";
        return REFUSED + "The data directory is empty, but the archive " + location + " has data up to "
                + endsOf(histories) + ". If the members' disks are lost, add " + option + " (--restore-to,"
                + " restoreTo()). Otherwise check the data directory, or give a new cluster its own archive.";
    }

    private static String endsOf(List<History> histories) {
        return PointText.of(histories.stream().map(History::end).toList());
    }

    private static @Nullable String refuseRepeat(
            String location, List<History> histories, RestoreTarget target, Archive.Point point) {
        return successorOf(histories, point.cluster(), point.index())
                .map(successor -> repeated(location, histories, "the point " + target.text(), successor))
                .orElse(null);
    }

    private static Optional<ClusterId> successorOf(List<History> histories, ClusterId source, long index) {
        return histories.stream()
                .map(history -> history.cluster)
                .filter(cluster -> ClusterOrigins.wasRestoredFrom(cluster, source, index))
                .findAny();
    }

    private static String repeated(String location, List<History> histories, String origin, ClusterId successor) {
        return REFUSED + "The archive " + location + " shows that cluster " + successor + " has already started from "
                + origin + ", and its later writes would be missing. To give them up, move the folder " + successor
                + " out of the archive. Otherwise set restore-to to the end of the right cluster's history: "
                + endsOf(histories) + ".";
    }

    /** @throws StartException unless the member may bootstrap a cluster, from {@link #point} if there is one */
    public void requireBootstrap() {
        if (failure != null) {
            throw new StartException(
                    REFUSED + "The archive " + location + " may hold this cluster's data, but cannot be read: "
                            + failure,
                    failure);
        }
        if (refusal != null) {
            throw new StartException(refusal);
        }
    }

    /** Returns whether a start must compare an existing cluster with this target. */
    public static boolean isBinding(@Nullable RestoreTarget target) {
        return target != null && !target.isMoving();
    }

    /** Describes a cluster that is known not to have started from the target; null for any other cluster. */
    public @Nullable String contradiction(ClusterId cluster, List<ClusterId> predecessors) {
        if (target == null || !isBinding(target)) {
            return null;
        }
        List<ClusterId> lineage = new ArrayList<>(predecessors);
        lineage.add(cluster);
        Archive.Point origin = point;
        boolean isOther = origin == null
                ? ClusterOrigins.hasStartedEmpty(lineage.getFirst())
                : lineage.stream()
                        .noneMatch(id -> ClusterOrigins.wasRestoredFrom(id, origin.cluster(), origin.index()));
        if (!isOther) {
            return null;
        }
        return "cluster " + cluster + ", which did not start from the point " + target.text() + ". To restore that"
                + " point, stop all members and move their data directories away. To keep their data, remove"
                + " restore-to.";
    }
}
