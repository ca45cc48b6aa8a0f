package dev.pando.storage.snapshot;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.Disk;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The file that records how far each state machine of a member has applied the log beyond the snapshot.
 *
 * <p>If a command halts a state machine, an operator may ask to skip that entry. A skip must not undo an entry that a
 * member has already applied, even before a restart. This file therefore keeps a lower bound of each state machine's
 * last applied index and, if one is known, an upper bound, the <i>ceiling</i>.
 *
 * <p>Older releases apply entries without removing the ceilings. Ceilings therefore count only while an empty
 * <i>marker</i> file exists, which those releases delete when they start.
 *
 * <p>Most writes are not fsynced, because a host writes one file for each of its groups when it closes. One thread at a
 * time uses the file. {@code docs/reference/storage-format.md} describes its lines.
 *
 * <p>A failed write or fsync stops the member, unless the disk is full. If a full disk prevents the removal of a
 * ceiling, the member deletes the file instead.
 */
public final class AppliedFile {
    private static final String TITLE = "pando-applied ";
    private static final String FORMAT = "1";
    private static final String CLUSTER = "cluster";
    private static final String MACHINE = "machine";
    private static final String CEILING = "ceiling";
    private static final String RUN = "run";
    private static final String SEEN = "seen";
    private static final Bounds NO_BOUNDS = new Bounds(Map.of(), Map.of(), Runs.NONE);

    /**
     * The bounds of the last applied entry, by state machine id.
     *
     * @param applied the lower bounds
     * @param ceilings the upper bounds. The member durably removes one before it applies a later entry
     * @param runs the runs of this member that the bounds cover, and the runs of other members that it has seen
     */
    public record Bounds(Map<Integer, Long> applied, Map<Integer, Long> ceilings, Runs runs) {}

    private final Disk disk;
    private final Path folder;
    private final Path path;
    private final String cluster;

    public AppliedFile(Disk disk, Path groupFolder, ClusterId cluster) {
        this.disk = disk;
        this.folder = groupFolder;
        this.path = groupFolder.resolve("applied");
        this.cluster = cluster.toString();
    }

    /** Returns no bounds if the file is missing or torn, and no lower bounds if it is from before a recovery. */
    public Bounds read() throws IOException {
        if (!disk.exists(path)) {
            return NO_BOUNDS;
        }
        ChecksummedText text = ChecksummedText.read(disk, path, TITLE, FORMAT);
        if (text == null) {
            return NO_BOUNDS;
        }
        boolean isSameCluster = cluster.equals(text.optional(CLUSTER)); // a recovery changes the cluster id
        Map<Integer, Long> ceilings = indexes(text, CEILING);
        Map<Integer, Long> applied = isSameCluster ? indexes(text, MACHINE) : Map.of();
        if (!ceilings.isEmpty() && !disk.exists(marker())) {
            ceilings = Map.of(); // an older release may have applied entries beyond them
        }
        Runs runs = isSameCluster ? runs(text) : Runs.NONE;
        return new Bounds(applied, ceilings, runs);
    }

    /** The marker is in a folder that every release cleans at its start. A custom log store has no log folder. */
    private Path marker() throws IOException {
        Path log = folder.resolve("log");
        Path cleaned = disk.exists(log) ? log : folder.resolve("snapshots");
        return cleaned.resolve(DurableFiles.CEILINGS_MARKER);
    }

    private Runs runs(ChecksummedText text) throws IOException {
        try {
            List<Runs.Accounted> accounted =
                    text.values(RUN).stream().map(AppliedFile::parseAccounted).toList();
            List<Runs.Seen> seen =
                    text.values(SEEN).stream().map(AppliedFile::parseSeen).toList();
            return new Runs(accounted, seen);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new IOException(path + " has an invalid run.", e);
        }
    }

    private static Runs.Accounted parseAccounted(String value) {
        String[] words = value.split(" ", 3);
        long run = Long.parseLong(words[0]);
        int machine = Integer.parseInt(words[1]);
        long index = Long.parseLong(words[2]);
        return new Runs.Accounted(run, machine, index);
    }

    private static Runs.Seen parseSeen(String value) {
        String[] words = value.split(" ", 3);
        String member = words[0];
        long run = Long.parseLong(words[1]);
        long endIndex = Long.parseLong(words[2]);
        return new Runs.Seen(member, run, endIndex);
    }

    /** Parses the lines of the form {@code NAME MACHINE INDEX}, and returns the indexes by state machine id. */
    private Map<Integer, Long> indexes(ChecksummedText text, String name) throws IOException {
        Map<Integer, Long> indexes = new TreeMap<>();
        for (String value : text.values(name)) {
            int space = Math.max(0, value.indexOf(' ')); // without a space, the id is empty and so invalid
            try {
                int machine = Integer.parseInt(value.substring(0, space));
                long index = Long.parseLong(value.substring(space + 1));
                indexes.put(machine, index);
            } catch (NumberFormatException e) {
                throw new IOException(path + " has the invalid value '" + value + "'.", e);
            }
        }
        return indexes;
    }

    private byte[] encode(Bounds bounds) {
        StringBuilder text = new StringBuilder(TITLE + FORMAT + "\n" + CLUSTER + " " + cluster + "\n");
        bounds.applied().forEach((machine, index) -> text.append(MACHINE + " " + machine + " " + index + "\n"));
        bounds.ceilings().forEach((machine, index) -> text.append(CEILING + " " + machine + " " + index + "\n"));
        for (Runs.Accounted accounted : bounds.runs().accounted()) {
            text.append(RUN + " " + accounted.run() + " " + accounted.machine() + " " + accounted.index() + "\n");
        }
        for (Runs.Seen seen : bounds.runs().seen()) {
            text.append(SEEN + " " + seen.member() + " " + seen.run() + " " + seen.endIndex() + "\n");
        }
        return ChecksummedText.encode(text.toString());
    }

    /** Overwrites the file in place. Call {@link #sync} if the write must be durable. */
    public void write(Bounds bounds) throws IOException {
        DurableFiles.overwriteWithoutSync(disk, path, encode(bounds));
        if (!bounds.ceilings().isEmpty() && !disk.exists(marker())) {
            createMarker();
        }
    }

    private void createMarker() throws IOException {
        sync(); // otherwise a crash could leave the marker with stale ceilings
        Path marker = marker();
        Path parent = Objects.requireNonNull(marker.getParent());
        disk.createDirectories(parent);
        disk.create(marker).close();
        disk.syncDirectory(parent);
    }

    /** Makes the last write durable, if it got as far as creating the file. */
    public void sync() throws IOException {
        if (!disk.exists(path)) {
            return;
        }
        try (Disk.File file = disk.open(path)) {
            file.sync();
        }
        disk.syncDirectory(folder);
    }

    /** Deletes the file durably. A missing file, like a torn one, gives no bounds. */
    public void delete() throws IOException {
        disk.delete(path);
        disk.syncDirectory(folder);
    }

    /** Records that the state machines of a restored member have applied nothing of its log. */
    public void writeUnused(List<Integer> machines) throws IOException {
        if (machines.isEmpty()) {
            return;
        }
        Map<Integer, Long> zeroIndexes = new TreeMap<>();
        machines.forEach(machine -> zeroIndexes.put(machine, 0L));
        write(new Bounds(zeroIndexes, zeroIndexes, Runs.NONE));
    }
}
