package dev.pando.storage.snapshot;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.Disk;
import dev.pando.storage.files.ChecksummedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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

    /**
     * The bounds of the last applied entry, by state machine id.
     *
     * @param applied the lower bounds
     * @param ceilings the upper bounds. The member durably removes one before it applies a later entry
     */
    public record Bounds(Map<Integer, Long> applied, Map<Integer, Long> ceilings) {}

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
            return new Bounds(Map.of(), Map.of());
        }
        boolean isSameCluster = cluster.equals(text.optional(CLUSTER));
        return new Bounds(isSameCluster ? indexes(text, MACHINE) : Map.of(), indexes(text, CEILING));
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
        byte[] bytes = ChecksummedText.encode(text.toString());
        try (Disk.File file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
            file.write(ByteBuffer.wrap(bytes), 0);
            if (file.size() > bytes.length) {
                file.truncate(bytes.length);
            }
        }
    }

    /** Makes the last write durable. */
    public void sync() throws IOException {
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
            write(new Bounds(ceilings, ceilings));
        }
    }
}
