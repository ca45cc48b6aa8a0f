package dev.pando.storage.snapshot;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.Disk;
import dev.pando.storage.files.ChecksummedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The file that records how far each state machine has applied the log beyond the snapshot. Its indexes are lower bounds.
 * It is never fsynced, because a host writes one for each of its groups when it closes.
 */
public final class AppliedFile {
    private static final String TITLE = "pando-applied ";
    private static final String FORMAT = "1";
    private static final String CLUSTER = "cluster";
    private static final String MACHINE = "machine";

    private final Disk disk;
    private final Path path;
    private final String cluster;

    public AppliedFile(Disk disk, Path groupFolder, ClusterId cluster) {
        this.disk = disk;
        this.path = groupFolder.resolve("applied");
        this.cluster = cluster.toString();
    }

    /** Returns the indexes by state machine id; none if the file is missing, torn, or from before a recovery. */
    public Map<Integer, Long> read() throws IOException {
        if (!disk.exists(path)) {
            return Map.of();
        }
        ChecksummedText text = ChecksummedText.decode(ChecksummedText.read(disk, path), TITLE);
        if (text == null || !text.format().equals(FORMAT) || !cluster.equals(text.optional(CLUSTER))) {
            return Map.of();
        }
        Map<Integer, Long> indexes = new TreeMap<>();
        for (String value : text.values(MACHINE)) {
            int space = Math.max(0, value.indexOf(' '));
            try {
                indexes.put(Integer.valueOf(value.substring(0, space)), Long.valueOf(value.substring(space + 1)));
            } catch (NumberFormatException e) {
                throw new IOException(path + " has the invalid value '" + value + "'.", e);
            }
        }
        return indexes;
    }

    public void write(Map<Integer, Long> indexes) throws IOException {
        StringBuilder text = new StringBuilder(TITLE + FORMAT + "\n" + CLUSTER + " " + cluster + "\n");
        indexes.forEach((machine, index) -> text.append(MACHINE + " " + machine + " " + index + "\n"));
        byte[] bytes = ChecksummedText.encode(text.toString());
        try (Disk.File file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
            file.write(ByteBuffer.wrap(bytes), 0);
            if (file.size() > bytes.length) {
                file.truncate(bytes.length);
            }
        }
    }
}
