package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.FieldSums;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;

/**
 * The checkpoints of one state machine instance, which a member sends to the others so that they can detect a
 * divergence. This record converts them to and from {@link Packet.Checksums} ({@code docs/reference/wire-format.md}).
 *
 * <p>A packet has the state machine's name, and rows of three numbers. Each checkpoint has one row. The sums of its
 * fields follow in rows with index 0, and the keys of those sums precede the first checkpoint in the same way.
 *
 * <p>Such a row holds two values, and an odd count is padded with 0. A long report takes several packets, each of which
 * repeats the keys.
 *
 * @param keys the keys of the {@link FieldSums}; empty for a recipe
 */
@SuppressWarnings("ArrayRecordComponent") // the array is never modified
record ChecksumReport(long[] keys, List<Checkpoint> checkpoints) {
    static final long[] NO_KEYS = {};

    /** Ends the name in a report of release 0.7, unless the state machine is a recipe. */
    private static final String SUFFIX = "\0";

    /** The index of a row that holds two keys or two sums. No command has it. */
    private static final long EXTRA_ROW = 0;

    List<Packet.Checksums> toPackets(String machine, long instance, boolean isFromStart) {
        int extraRows = (keys.length + 1) / 2;
        int perPacket = (Packet.Checksums.MAX_CHECKPOINTS - extraRows) / (1 + extraRows);
        List<Packet.Checksums> packets = new ArrayList<>();
        for (int from = 0; from < checkpoints.size(); from += perPacket) {
            List<Packet.Checkpoint> rows = new ArrayList<>();
            addExtraRows(keys, rows);
            for (Checkpoint checkpoint : checkpoints.subList(from, Math.min(from + perPacket, checkpoints.size()))) {
                rows.add(new Packet.Checkpoint(checkpoint.index(), checkpoint.result(), checkpoint.sum()));
                addExtraRows(checkpoint.fields(), rows);
            }
            packets.add(new Packet.Checksums(machine, instance, isFromStart && from == 0, rows));
        }
        return packets;
    }

    private static void addExtraRows(long[] values, List<Packet.Checkpoint> rows) {
        for (int i = 0; i < values.length; i += 2) {
            long second = i + 1 < values.length ? values[i + 1] : 0;
            rows.add(new Packet.Checkpoint(EXTRA_ROW, values[i], second));
        }
    }

    static String machineOf(Packet.Checksums packet) {
        String name = packet.machine();
        return name.endsWith(SUFFIX) ? name.substring(0, name.length() - SUFFIX.length()) : name;
    }

    static ChecksumReport of(Packet.Checksums packet) {
        List<Packet.Checkpoint> rows = packet.checkpoints();
        long[] keys = extraValues(rows, 0);
        List<Checkpoint> checkpoints = new ArrayList<>();
        for (int position = 0; position < rows.size(); position++) {
            Packet.Checkpoint row = rows.get(position);
            if (row.index() != EXTRA_ROW) {
                long[] fields = keys.length == 0 ? FieldSums.ZERO : extraValues(rows, position + 1);
                checkpoints.add(new Checkpoint(row.index(), row.result(), row.sum(), fields, /* rank= */ 0));
            }
        }
        return new ChecksumReport(keys, checkpoints);
    }

    private static long[] extraValues(List<Packet.Checkpoint> rows, int from) {
        int count = 0;
        while (from + count < rows.size() && rows.get(from + count).index() == EXTRA_ROW) {
            count++;
        }
        long[] values = new long[2 * count];
        for (int i = 0; i < count; i++) {
            values[2 * i] = rows.get(from + i).result();
            values[2 * i + 1] = rows.get(from + i).sum();
        }
        return values;
    }
}
