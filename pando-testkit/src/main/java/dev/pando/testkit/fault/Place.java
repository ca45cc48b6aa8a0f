package dev.pando.testkit.fault;

import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The part of a file that a simulated fault may corrupt. The static methods find such parts on a machine's disk, and
 * return null if there is none.
 *
 * <p>A member must be able to detect the corruption, but corruption at the end of a log looks like a write that a crash
 * has interrupted. In a log, a place therefore ends with an entry that the caller knows to be synced.
 *
 * @param bytes the length of the part, from the start of the file or of a block that the caller chooses
 */
public record Place(Path file, int bytes) {
    private static final int NOT_FOUND = -1;

    /** Returns one of the checkpoint files under a directory in half of the calls, and otherwise null. */
    public static @Nullable Place checkpointFile(SeededRandom random, SimulatedMachine victim, Path directory) {
        List<Place> files = files(victim, directory, ".file").stream()
                .map(Place::whole)
                .filter(place -> place.bytes() > 0)
                .toList();
        if (files.isEmpty()) {
            return null;
        }
        boolean sparesCheckpoint = random.nextBoolean();
        if (sparesCheckpoint) {
            return null;
        }
        return random.oneOf(files);
    }

    /** Returns the current snapshot file under a directory, or null. */
    public static @Nullable Place snapshot(SimulatedMachine victim, Path directory) {
        List<Map.Entry<Path, byte[]>> snapshots = files(victim, directory, ".snapshot");
        return snapshots.isEmpty() ? null : whole(snapshots.get(snapshots.size() - 1));
    }

    private static Place whole(Map.Entry<Path, byte[]> file) {
        return new Place(file.getKey(), file.getValue().length);
    }

    /** Like {@link #find}, in the segments under a directory in which a member can detect this kind of fault. */
    public static @Nullable Place inSegment(
            @Nullable LogEntry entry, SimulatedMachine victim, Path directory, FaultKind kind) {
        List<Map.Entry<Path, byte[]>> segments = files(victim, directory, ".log");
        // A truncated last segment just looks like a shorter log.
        if (kind == FaultKind.TRUNCATED_FILE && !segments.isEmpty()) {
            return find(entry, segments.subList(0, segments.size() - 1));
        }
        return find(entry, segments);
    }

    /** Returns the path and content of each file under a directory whose name has the suffix. */
    public static List<Map.Entry<Path, byte[]>> files(SimulatedMachine victim, Path directory, String suffix) {
        return victim.disk().files().entrySet().stream()
                .filter(file -> file.getKey().startsWith(directory)
                        && file.getKey().toString().endsWith(suffix))
                .toList();
    }

    /** Returns the first of the files that holds the entry, up to the end of that entry; or null. */
    public static @Nullable Place find(@Nullable LogEntry entry, List<Map.Entry<Path, byte[]>> files) {
        if (entry == null) {
            return null;
        }
        for (Map.Entry<Path, byte[]> file : files) {
            int end = endOf(entry, file.getValue());
            if (end != NOT_FOUND) {
                return new Place(file.getKey(), end);
            }
        }
        return null;
    }

    /**
     * Returns the offset at which an entry ends in a segment, or {@link #NOT_FOUND}. Every format stores an entry's
     * checksum before its payload, so this method searches for the two instead of parsing the segment.
     */
    private static int endOf(LogEntry entry, byte[] segment) {
        byte[] crc = ByteBuffer.allocate(Integer.BYTES).putInt(entry.crc()).array();
        int crcAt = indexOf(segment, crc, 0);
        if (crcAt == NOT_FOUND) {
            return NOT_FOUND;
        }
        int payloadAt = indexOf(segment, entry.payload(), crcAt + Integer.BYTES);
        if (payloadAt == NOT_FOUND) {
            return NOT_FOUND;
        }
        return payloadAt + entry.payloadLength();
    }

    private static int indexOf(byte[] bytes, byte[] part, int from) {
        for (int at = from; at <= bytes.length - part.length; at++) {
            if (Arrays.equals(bytes, at, at + part.length, part, 0, part.length)) {
                return at;
            }
        }
        return NOT_FOUND;
    }
}
