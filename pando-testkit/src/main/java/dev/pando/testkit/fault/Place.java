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

/** A corruption target well before the last sync mark: a number of bytes from the start of a file or block. */
record Place(Path file, int bytes) {
    /** Returns one of the checkpoint files under a directory in half of the calls, and otherwise null. */
    static @Nullable Place checkpointFile(SeededRandom random, SimulatedMachine victim, Path directory) {
        List<Place> files = files(victim, directory, ".file").stream()
                .map(Place::whole)
                .filter(place -> place.bytes() > 0)
                .toList();
        return files.isEmpty() || random.nextBoolean() ? null : random.oneOf(files);
    }

    /** Returns the current snapshot file under a directory, or null. */
    static @Nullable Place snapshot(SimulatedMachine victim, Path directory) {
        List<Map.Entry<Path, byte[]>> snapshots = files(victim, directory, ".snapshot");
        return snapshots.isEmpty() ? null : whole(snapshots.get(snapshots.size() - 1));
    }

    private static Place whole(Map.Entry<Path, byte[]> file) {
        return new Place(file.getKey(), file.getValue().length);
    }

    /** Like {@link #find}, in the segments under a directory in which a member can detect this kind of fault. */
    static @Nullable Place inSegment(
            @Nullable LogEntry entry, SimulatedMachine victim, Path directory, FaultKind kind) {
        List<Map.Entry<Path, byte[]>> segments = files(victim, directory, ".log");
        // A truncated last segment just looks like a shorter log.
        int spared = kind == FaultKind.TRUNCATED_FILE ? 1 : 0;
        return find(entry, segments.subList(0, Math.max(0, segments.size() - spared)));
    }

    static List<Map.Entry<Path, byte[]>> files(SimulatedMachine victim, Path directory, String suffix) {
        return victim.disk().files().entrySet().stream()
                .filter(file -> file.getKey().startsWith(directory)
                        && file.getKey().toString().endsWith(suffix))
                .toList();
    }

    /** Returns the first of the files that holds the entry, up to the end of that entry; or null. */
    static @Nullable Place find(@Nullable LogEntry entry, List<Map.Entry<Path, byte[]>> files) {
        for (Map.Entry<Path, byte[]> file : files) {
            int end = entry == null ? -1 : endOf(entry, file.getValue());
            if (end >= 0) {
                return new Place(file.getKey(), end);
            }
        }
        return null;
    }

    /** Returns where an entry ends in a segment of any format, whose frames store the checksum before the payload; or -1. */
    private static int endOf(LogEntry entry, byte[] segment) {
        int crcAt = indexOf(
                segment, ByteBuffer.allocate(Integer.BYTES).putInt(entry.crc()).array(), 0);
        int payloadAt = crcAt < 0 ? -1 : indexOf(segment, entry.payload(), crcAt + Integer.BYTES);
        return payloadAt < 0 ? -1 : payloadAt + entry.payloadLength();
    }

    private static int indexOf(byte[] bytes, byte[] part, int from) {
        for (int at = from; at <= bytes.length - part.length; at++) {
            if (Arrays.equals(bytes, at, at + part.length, part, 0, part.length)) {
                return at;
            }
        }
        return -1;
    }
}
