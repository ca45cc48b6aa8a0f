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
 * The digests of one state machine's results, which a member sends to the others so that they can detect a divergence.
 * This record converts them to and from a {@link Packet.Checksums} ({@code docs/reference/wire-format.md}).
 *
 * <p>The packet has the state machine's name, and rows of three numbers. A plain report has one row for each
 * {@link Checkpoint}. A report <em>with details</em> has four: checksum, JSON shape, JSON outline and rejections. Rows
 * for the {@link #fields} and the {@link #code} follow them.
 *
 * <p>Older versions of Pando take any difference between checksums for a divergence, but ignore a packet for a state
 * machine that they do not know. A report whose encoding may differ therefore has a suffix on its name. Unlike a new
 * frame type, this also works between new members whose protocol level is capped.
 *
 * @param format the id of the sender's result format
 * @param fields the JSON fields of some results: by log index, and then by the checksum of a field's path, the checksum
 *     of its value
 */
record ChecksumReport(long format, CodeId code, List<Checkpoint> checkpoints, Map<Long, Map<Long, Long>> fields) {
    /** The name, a zero byte, and two hexadecimal numbers: the format, and how many checkpoints have details. */
    private static final Pattern WITH_SUFFIX =
            Pattern.compile("(?s)(?<machine>.*)\\x00(?<format>[0-9a-f]{16})(?<count>[0-9a-f]{2})");

    /** The format id of a codec that nothing sets apart. A name without a suffix implies it. */
    static final long DEFAULT_FORMAT = 0;

    private static final int ROWS_PER_DETAILED_CHECKPOINT = 4;

    /** The index of the row that holds the {@link CodeId}. No command has it. */
    private static final long CODE_ROW = 0;

    /** The rows for the code, and for the fields of the samples and the last result. */
    private static final int MAX_FURTHER_ROWS = 1 + (FieldSamples.SENT + 1) * JsonStructure.MAX_FIELDS;

    private static final int MAX_WITH_DETAILS =
            (Packet.Checksums.MAX_CHECKPOINTS - MAX_FURTHER_ROWS) / ROWS_PER_DETAILED_CHECKPOINT;

    /** The report must have a checkpoint. */
    Packet.Checksums toPacket(String machine, long instance, boolean isFromStart) {
        List<Checkpoint> sent = new ArrayList<>(checkpoints);
        Checkpoint last = sent.get(sent.size() - 1);
        boolean hasDetails = last.sum().hasJson() || (format != DEFAULT_FORMAT && last.rejections() != 0);
        if (hasDetails && sent.size() > MAX_WITH_DETAILS) {
            removeExcess(sent);
        }
        List<Packet.Checkpoint> rows = new ArrayList<>();
        for (Checkpoint checkpoint : sent) {
            addCheckpointRows(checkpoint, hasDetails, rows);
        }
        addFieldAndCodeRows(rows);
        String name = machine;
        if (hasDetails || format != DEFAULT_FORMAT) {
            byte count = (byte) (hasDetails ? sent.size() : 0);
            name += '\0' + HexFormat.of().toHexDigits(format) + HexFormat.of().toHexDigits(count);
        }
        return new Packet.Checksums(name, instance, isFromStart, rows);
    }

    /**
     * Removes the oldest checkpoints so that the rest fit into a packet. The first one stays, as do those with fields.
     * The sums on both sides of the gap still cover the removed commands.
     */
    private void removeExcess(List<Checkpoint> sent) {
        int excess = sent.size() - MAX_WITH_DETAILS + FieldSamples.SENT;
        sent.subList(1, 1 + excess).removeIf(checkpoint -> !fields.containsKey(checkpoint.index()));
    }

    private static void addCheckpointRows(Checkpoint checkpoint, boolean hasDetails, List<Packet.Checkpoint> rows) {
        long index = checkpoint.index();
        Digest result = checkpoint.result();
        Digest sum = checkpoint.sum();
        rows.add(new Packet.Checkpoint(index, result.checksum(), sum.checksum()));
        if (hasDetails) {
            rows.add(new Packet.Checkpoint(index, result.shape(), sum.shape()));
            rows.add(new Packet.Checkpoint(index, result.outline(), sum.outline()));
            rows.add(new Packet.Checkpoint(index, /* result= */ 0, checkpoint.rejections()));
        }
    }

    private void addFieldAndCodeRows(List<Packet.Checkpoint> rows) {
        for (Map.Entry<Long, Map<Long, Long>> result : fields.entrySet()) {
            long index = result.getKey();
            result.getValue().forEach((path, value) -> rows.add(new Packet.Checkpoint(index, path, value)));
        }
        if (!code.equals(CodeId.UNKNOWN)) {
            rows.add(new Packet.Checkpoint(CODE_ROW, code.build(), code.settings()));
        }
    }

    static String machineOf(Packet.Checksums packet) {
        Matcher name = WITH_SUFFIX.matcher(packet.machine());
        return name.matches() ? name.group("machine") : packet.machine();
    }

    static ChecksumReport of(Packet.Checksums packet) {
        List<Packet.Checkpoint> rows = packet.checkpoints();
        Matcher name = WITH_SUFFIX.matcher(packet.machine());
        if (!name.matches()) {
            return withoutDetails(DEFAULT_FORMAT, rows);
        }
        long format = HexFormat.fromHexDigitsToLong(name.group("format"));
        int count = HexFormat.fromHexDigits(name.group("count"));
        if (count == 0) {
            return withoutDetails(format, rows);
        }
        int countInPacket = Math.min(count, rows.size() / ROWS_PER_DETAILED_CHECKPOINT);
        return withDetails(format, rows, countInPacket);
    }

    private static ChecksumReport withoutDetails(long format, List<Packet.Checkpoint> rows) {
        List<Checkpoint> checkpoints = rows.stream()
                .map(row -> new Checkpoint(
                        row.index(),
                        Digest.withoutJson(row.result()),
                        Digest.withoutJson(row.sum()),
                        /* rejections= */ 0))
                .toList();
        return new ChecksumReport(format, CodeId.UNKNOWN, checkpoints, Map.of());
    }

    private static ChecksumReport withDetails(long format, List<Packet.Checkpoint> rows, int count) {
        List<Checkpoint> checkpoints = new ArrayList<>();
        for (int row = 0; row < ROWS_PER_DETAILED_CHECKPOINT * count; row += ROWS_PER_DETAILED_CHECKPOINT) {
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
        for (Packet.Checkpoint row : rows.subList(ROWS_PER_DETAILED_CHECKPOINT * count, rows.size())) {
            if (row.index() == CODE_ROW) {
                code = new CodeId(row.result(), row.sum());
            } else {
                long path = row.result();
                long value = row.sum();
                Map<Long, Long> valuesByPath = fields.computeIfAbsent(row.index(), index -> new TreeMap<>());
                valuesByPath.put(path, value);
            }
        }
        return new ChecksumReport(format, code, checkpoints, fields);
    }
}
