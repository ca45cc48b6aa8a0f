package dev.pando.storage.directory;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records divergences while the disk has no space for a new identity file.
 *
 * <p>A state machine has <i>diverged</i> if its results differ from those of the other members. The member must
 * remember that across a restart, or it would serve the wrong state from its snapshot. It normally does so in
 * {@link Identity#wrongSnapshots}. On a full disk, it creates a <i>marker</i> instead: a file whose name holds the
 * whole record, so that it needs no data block and a crash cannot tear it.
 *
 * <p>The caller must hold the directory's lock to change markers.
 *
 * <p>If no marker can be created, the member overwrites its identity in place, and retries every second. A full
 * copy-on-write file system may reject even that, and the divergence is then unrecorded until a retry succeeds.
 */
final class DivergenceMarkers {
    /** Captures the member's id, the state machine's id, and the index up to which snapshots are wrong. */
    private static final Pattern NAME = Pattern.compile("diverged\\.([^.]+)\\.([0-9a-f]{8})\\.([0-9a-f]{16})");

    private static final long NOT_DIVERGED = -1;

    private DivergenceMarkers() {}

    static List<String> names(Disk disk, Path directory) throws IOException {
        return disk.list(directory).stream().filter(NAME.asMatchPredicate()).toList();
    }

    /** Returns an identity with the divergences that its member's markers record. */
    static Identity addTo(Identity identity, List<String> names) {
        Map<Integer, Long> wrong = new TreeMap<>(identity.wrongSnapshots());
        for (String name : names) {
            Matcher marker = NAME.matcher(name);
            if (marker.matches() && marker.group(1).equals(identity.member().toString())) {
                int machine = Integer.parseUnsignedInt(marker.group(2), 16);
                long index = Long.parseUnsignedLong(marker.group(3), 16);
                wrong.merge(machine, index, Math::max);
            }
        }
        return identity.withWrongSnapshots(wrong);
    }

    /** Durably marks the divergences that the saved identity lacks, and returns that identity with them. */
    static Identity write(Disk disk, Path directory, Identity saved, Identity next) throws IOException {
        Identity marked = saved;
        for (Map.Entry<Integer, Long> wrong : next.wrongSnapshots().entrySet()) {
            int machine = wrong.getKey();
            long index = wrong.getValue();
            long savedIndex = saved.wrongSnapshots().getOrDefault(machine, NOT_DIVERGED);
            if (index > savedIndex) {
                String name = "diverged.%s.%08x.%016x".formatted(next.member(), machine, index);
                create(disk, directory.resolve(name));
                disk.syncDirectory(directory);
                marked = marked.withWrongSnapshot(machine, index);
            }
        }
        return marked;
    }

    private static void create(Disk disk, Path marker) throws IOException {
        if (disk.exists(marker)) {
            return;
        }
        try (Disk.File file = disk.create(marker)) {
            file.sync();
        } catch (DiskFullException e) { // the disk may be out of inodes, and a hard link needs none
            boolean isLinked = disk.link(marker.resolveSibling(DirectoryContents.IDENTITY), marker);
            if (!isLinked) {
                throw e;
            }
        }
    }

    /** Deletes the markers, once a new identity file is durable. */
    static void clear(Disk disk, Path directory) throws IOException {
        for (String name : names(disk, directory)) {
            disk.delete(directory.resolve(name));
            disk.syncDirectory(directory);
        }
    }
}
