package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.JsonStructure;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of a {@link Packet.Checksums} ({@code docs/reference/wire-format.md}).
 *
 * <p>Older versions of Pando take any difference between checksums for a divergence, but ignore a packet for a state
 * machine that they do not know. A report whose encoding may differ therefore has a suffix on its name. Unlike a new
 * frame type, this also works between new members whose protocol level is capped.
 *
 * @param format the id of the sender's result format
 * @param fields the JSON fields of some checkpoints' results, by index
 */
record ChecksumReport(long format, CodeId code, List<Checkpoint> checkpoints, Map<Long, Map<Long, Long>> fields) {
    /** The name, the format, and the number of checkpoints if they have details. */
    private static final Pattern WITH_SUFFIX = Pattern.compile("(?s)(.*)\\x00([0-9a-f]{16})([0-9a-f]{2})");

    /** A checkpoint with details, which are its JSON digests and rejections, takes four rows of the packet. */
    private static final int ROWS = 4;

    /** The index of the row that holds the {@link CodeId}. No command has it. */
    private static final long CODE_ROW = 0;

    /** The rows for the code, and for the fields of the samples and the last result. */
    private static final int MAX_FURTHER_ROWS = 1 + (FieldSamples.SENT + 1) * JsonStructure.MAX_FIELDS;

    private static final int MAX_WITH_DETAILS = (Packet.Checksums.MAX_CHECKPOINTS - MAX_FURTHER_ROWS) / ROWS;

    /** The report must have a checkpoint. */
    Packet.Checksums toPacket(String machine, long instance, boolean isFromStart) {
        List<Checkpoint> sent = new ArrayList<>(checkpoints);
        Checkpoint last = sent.get(sent.size() - 1);
        boolean hasDetails = last.sum().hasJson() || (format != 0 && last.rejections() != 0);
        if (hasDetails && sent.size() > MAX_WITH_DETAILS) { // the sums on both sides of the gap still cover it
            int excess = sent.size() - MAX_WITH_DETAILS + FieldSamples.SENT;
            sent.subList(1, 1 + excess).removeIf(each -> !fields.containsKey(each.index()));
        }
        List<Packet.Checkpoint> rows = new ArrayList<>();
        for (Checkpoint each : sent) {
            rows.add(new Packet.Checkpoint(
                    each.index(), each.result().checksum(), each.sum().checksum()));
            if (hasDetails) {
                rows.add(new Packet.Checkpoint(
                        each.index(), each.result().shape(), each.sum().shape()));
                rows.add(new Packet.Checkpoint(
                        each.index(), each.result().outline(), each.sum().outline()));
                rows.add(new Packet.Checkpoint(each.index(), 0, each.rejections()));
            }
        }
        fields.forEach((index, values) ->
                values.forEach((path, value) -> rows.add(new Packet.Checkpoint(index, path, value))));
        if (!code.equals(CodeId.UNKNOWN)) {
            rows.add(new Packet.Checkpoint(CODE_ROW, code.build(), code.settings()));
        }
        String name = machine;
        if (hasDetails || format != 0) {
            byte count = (byte) (hasDetails ? sent.size() : 0);
            name += '\0' + HexFormat.of().toHexDigits(format) + HexFormat.of().toHexDigits(count);
        }
        return new Packet.Checksums(name, instance, isFromStart, rows);
    }

    static String machineOf(Packet.Checksums packet) {
        Matcher name = WITH_SUFFIX.matcher(packet.machine());
        return name.matches() ? name.group(1) : packet.machine();
    }

    static ChecksumReport of(Packet.Checksums packet) {
        List<Packet.Checkpoint> rows = packet.checkpoints();
        Matcher name = WITH_SUFFIX.matcher(packet.machine());
        if (!name.matches()) {
            return withoutDetails(0, rows);
        }
        long format = HexFormat.fromHexDigitsToLong(name.group(2));
        int count = HexFormat.fromHexDigits(name.group(3));
        return count == 0
                ? withoutDetails(format, rows)
                : withDetails(format, rows, Math.min(count, rows.size() / ROWS));
    }

    private static ChecksumReport withoutDetails(long format, List<Packet.Checkpoint> rows) {
        List<Checkpoint> checkpoints = rows.stream()
                .map(row -> new Checkpoint(row.index(), new Digest(row.result(), 0, 0), new Digest(row.sum(), 0, 0), 0))
                .toList();
        return new ChecksumReport(format, CodeId.UNKNOWN, checkpoints, Map.of());
    }

    private static ChecksumReport withDetails(long format, List<Packet.Checkpoint> rows, int count) {
        List<Checkpoint> checkpoints = new ArrayList<>();
        for (int row = 0; row < ROWS * count; row += ROWS) {
            Packet.Checkpoint checksum = rows.get(row);
            Packet.Checkpoint shape = rows.get(row + 1);
            Packet.Checkpoint outline = rows.get(row + 2);
            Packet.Checkpoint rejections = rows.get(row + 3);
            checkpoints.add(new Checkpoint(
                    checksum.index(),
                    new Digest(checksum.result(), shape.result(), outline.result()),
                    new Digest(checksum.sum(), shape.sum(), outline.sum()),
                    rejections.sum()));
        }
        CodeId code = CodeId.UNKNOWN;
        Map<Long, Map<Long, Long>> fields = new TreeMap<>();
        for (Packet.Checkpoint row : rows.subList(ROWS * count, rows.size())) {
            if (row.index() == CODE_ROW) {
                code = new CodeId(row.result(), row.sum());
            } else {
                fields.computeIfAbsent(row.index(), index -> new TreeMap<>()).put(row.result(), row.sum());
            }
        }
        return new ChecksumReport(format, code, checkpoints, fields);
    }
}
