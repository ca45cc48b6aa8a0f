package dev.pando.storage.snapshot;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.Disk;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The file that records how far each state machine has applied the log beyond the snapshot. Most writes are not fsynced,
 * because a host writes one file for each of its groups when it closes.
 */
public final class AppliedFile {
    private static final String TITLE = "pando-applied ";
    private static final String FORMAT = "1";
    private static final String CLUSTER = "cluster";
    private static final String MACHINE = "machine";
    private static final String CEILING = "ceiling";
    private static final String RUN = "run";
    private static final String SEEN = "seen";

    /**
     * The bounds of the last applied entry, by state machine id.
     *
     * @param applied the lower bounds
     * @param ceilings the upper bounds. The member durably removes one before it applies a later entry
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
        ChecksummedText text =
                disk.exists(path) ? ChecksummedText.decode(ChecksummedText.read(disk, path), TITLE) : null;
        if (text == null || !text.format().equals(FORMAT)) {
            return new Bounds(Map.of(), Map.of(), Runs.NONE);
        }
        boolean isSameCluster = cluster.equals(text.optional(CLUSTER));
        Map<Integer, Long> ceilings = indexes(text, CEILING);
        return new Bounds(
                isSameCluster ? indexes(text, MACHINE) : Map.of(),
                ceilings.isEmpty() || disk.exists(marker()) ? ceilings : Map.of(),
                isSameCluster ? runs(text) : Runs.NONE);
    }

    /** The marker is in a folder that every release cleans at its start. A custom log store has no log folder. */
    private Path marker() throws IOException {
        Path log = folder.resolve("log");
        Path cleaned = disk.exists(log) ? log : folder.resolve("snapshots");
        return cleaned.resolve(DurableFiles.CEILINGS_MARKER);
    }

    private Runs runs(ChecksummedText text) throws IOException {
        try {
            List<Runs.Accounted> accounted = text.values(RUN).stream()
                    .map(value -> value.split(" ", 3))
                    .map(words -> new Runs.Accounted(
                            Long.parseLong(words[0]), Integer.parseInt(words[1]), Long.parseLong(words[2])))
                    .toList();
            List<Runs.Seen> seen = text.values(SEEN).stream()
                    .map(value -> value.split(" ", 3))
                    .map(words -> new Runs.Seen(words[0], Long.parseLong(words[1]), Long.parseLong(words[2])))
                    .toList();
            return new Runs(accounted, seen);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new IOException(path + " has an invalid run.", e);
        }
    }

    private Map<Integer, Long> indexes(ChecksummedText text, String name) throws IOException {
        Map<Integer, Long> indexes = new TreeMap<>();
        for (String value : text.values(name)) {
            int space = Math.max(0, value.indexOf(' '));
            try {
                indexes.put(Integer.valueOf(value.substring(0, space)), Long.valueOf(value.substring(space + 1)));
            } catch (NumberFormatException e) {
                throw new IOException(path + " has the invalid value '" + value + "'.", e);
            }
        }
        return indexes;
    }

    public void write(Bounds bounds) throws IOException {
        StringBuilder text = new StringBuilder(TITLE + FORMAT + "\n" + CLUSTER + " " + cluster + "\n");
        bounds.applied().forEach((machine, index) -> text.append(MACHINE + " " + machine + " " + index + "\n"));
        bounds.ceilings().forEach((machine, index) -> text.append(CEILING + " " + machine + " " + index + "\n"));
        for (Runs.Accounted each : bounds.runs().accounted()) {
            text.append(RUN + " " + each.run() + " " + each.machine() + " " + each.index() + "\n");
        }
        for (Runs.Seen each : bounds.runs().seen()) {
            text.append(SEEN + " " + each.member() + " " + each.run() + " " + each.endIndex() + "\n");
        }
        byte[] bytes = ChecksummedText.encode(text.toString());
        try (Disk.File file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
            file.write(ByteBuffer.wrap(bytes), 0);
            if (file.size() > bytes.length) {
                file.truncate(bytes.length);
            }
        }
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

    /** Records that the state machines of a restored member have applied nothing of its log. */
    public void writeUnused(List<Integer> machines) throws IOException {
        Map<Integer, Long> ceilings = new TreeMap<>();
        machines.forEach(machine -> ceilings.put(machine, 0L));
        if (!ceilings.isEmpty()) {
            write(new Bounds(ceilings, ceilings, Runs.NONE));
        }
    }
}
