package dev.pando.runtime.divergence;

import dev.pando.MachineType;
import dev.pando.internal.evolution.JsonStructure;
import dev.pando.internal.evolution.MachineCode;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.internal.format.Checksums;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rolling checksum of the results of one state machine instance, and its values at earlier commands. Runs on the
 * state machine loop.
 *
 * <p>The checksum is a sum that starts at 0 with each instance, so no snapshot stores it. Two instances that started at
 * different indexes are compared by how much their sums grew between two commands that both have applied.
 *
 * <p>Checkpoints thin out with age. One is kept for the first command, for each recent command, and for the first
 * command in each recent window of 64, 4,096 and 262,144 indexes. All members choose the same commands, so they have
 * checkpoints in common even if one lags far behind.
 */
public final class ResultChecksums {
    /** Stands for the result of any rejected command. The reason is prose, which may vary by locale or version. */
    public static final long REJECTED = 0x52454A4543544544L;

    private static final int LEVELS = 4;

    /** Each level's windows are 64 times as wide as those of the level below. */
    private static final int BITS_PER_LEVEL = 6;

    private static final int KEPT_COMMANDS = 1_024;
    private static final int KEPT_WINDOWS = 256;

    /** The most memory that the checkpoints of recent commands take. */
    public static final int RECENT_BYTES = 8 * Long.BYTES * KEPT_COMMANDS;

    private static final int FEW_COMMANDS = 16;

    /** The most commands in a packet whose mismatch is reported by exact index. The sums cover the others. */
    private static final int SENT_COMMANDS = 4;

    /** Enough windows to span one window of the next level. */
    private static final int SENT_WINDOWS = 1 << BITS_PER_LEVEL;

    /** The largest result that is kept, so that its fields can be compared. */
    private static final int MAX_KEPT_BYTES = 1_024;

    private final String machine;
    private final ResultFormat format;
    private final @Nullable MachineCode code;
    private final FieldSamples samples = new FieldSamples();
    private final CheckpointRing[] levels = new CheckpointRing[LEVELS];

    private @Nullable Checkpoint first;
    private long lastIndex;
    private long sum;
    private long shapeSum;
    private long outlineSum;

    /** See {@link Checkpoint#rejections}. */
    private long rejections;

    /** The last command's result, if it is JSON and small. */
    private byte @Nullable [] lastJson;

    private boolean isWrong;

    /** @param instance the state machine, as its factory has returned it */
    public static ResultChecksums of(MachineType<?, ?> type, Object instance) {
        ResultFormat format = ResultFormat.of(type);
        MachineCode code = format.isClosed() ? null : new MachineCode(instance, type.results());
        return new ResultChecksums(type.name(), format, code);
    }

    /** Returns empty checksums for the same instance. */
    public ResultChecksums restarted() {
        return new ResultChecksums(machine, format, code);
    }

    /** @param code null if only the format identifies the encoding */
    ResultChecksums(String machine, ResultFormat format, @Nullable MachineCode code) {
        this.code = code;
        this.format = format;
        this.machine = machine;
        for (int level = 0; level < LEVELS; level++) {
            levels[level] = new CheckpointRing(level == 0 ? KEPT_COMMANDS : KEPT_WINDOWS);
        }
    }

    /** Adds the next command's result. Unless that is JSON, this allocates nothing once the rings have grown. */
    public void add(long index, long timeMs, long checksum, byte[] encoded) {
        JsonStructure json = JsonStructure.of(encoded, format);
        if (json == null) {
            add(index, checksum);
        } else {
            add(index, checksum, json.shape(), json.outline());
            lastJson = encoded.length <= MAX_KEPT_BYTES ? encoded : null;
            if (samples.isDue(index, timeMs)) {
                samples.add(Objects.requireNonNull(find(index)), timeMs, JsonStructure.fieldsOf(encoded, format));
            }
        }
    }

    /** Adds the next command's rejection, or a result that is not JSON. */
    public void add(long index, long checksum) {
        add(index, checksum, 0, 0);
        lastJson = null;
    }

    private void add(long index, long checksum, long shape, long outline) {
        long result = withIndex(index, checksum);
        shapeSum += shape;
        outlineSum += outline;
        sum += result;
        if (checksum == REJECTED && tracksRejections()) {
            rejections += result;
        }
        if (first == null) {
            Digest digest = new Digest(result, shape, outline);
            first = new Checkpoint(index, digest, digest, rejections);
        }
        long changedBits = index ^ lastIndex;
        for (int level = 0; level < LEVELS && changedBits != 0; level++, changedBits >>>= BITS_PER_LEVEL) {
            levels[level].add(index, result, sum);
            if (outlineSum != 0 || rejections != 0) {
                levels[level].addDetails(shape, outline, shapeSum, outlineSum, rejections);
            }
        }
        lastIndex = index;
    }

    /** Returns whether rejections have a sum of their own. With a stable encoding, the sum of all results suffices. */
    boolean tracksRejections() {
        return format.kind() != ResultFormat.Kind.STABLE;
    }

    /** Mixes the index into a checksum, so that swapped results do not cancel. */
    static long withIndex(long index, long checksum) {
        return Checksums.extend(Checksums.extend(0, index), checksum);
    }

    public ResultFormat format() {
        return format;
    }

    /** Only JSON results need the code's id, so other applications never pay for reading the class path. */
    CodeId codeId() {
        return code == null || outlineSum == 0 ? CodeId.UNKNOWN : new CodeId(code.build(), code.settings());
    }

    /** Returns the JSON fields of a command's result; empty if they are unknown. */
    Map<Long, Long> fieldsAt(long index) {
        FieldSamples.Sample sample = samples.find(index);
        if (sample != null) {
            return sample.fields();
        }
        return index != lastIndex || lastJson == null ? Map.of() : JsonStructure.fieldsOf(lastJson, format);
    }

    /** Returns what to send to a member that has been sent the checkpoints up to an index. */
    ChecksumReport reportAfter(long index) {
        Map<Long, Map<Long, Long>> fields = new TreeMap<>();
        samples.after(index).forEach(sample -> fields.put(sample.checkpoint.index(), sample.fields()));
        fields.put(lastIndex, fieldsAt(lastIndex));
        return new ChecksumReport(format.id(), codeId(), after(index), fields);
    }

    /** Forgets the recent commands other than those that members at the same index send. The windows cover them. */
    void trim() {
        levels[0].keepNewest(SENT_COMMANDS);
        samples.keepNewest(1);
    }

    /** Keeps fewer recent commands, to save memory. A mismatch is then more often reported as a range of indexes. */
    public void keepFew() {
        if (levels[0].size() > 3 * FEW_COMMANDS) {
            levels[0].keepNewest(FEW_COMMANDS);
        }
    }

    /** Notes that the instance has diverged, so that its results must not count against another member's. */
    public void markWrong() {
        isWrong = true;
    }

    public boolean isWrong() {
        return isWrong;
    }

    /** The state machine's name. */
    public String machine() {
        return machine;
    }

    /** The index of the last command; 0 if there is none. */
    long lastIndex() {
        return lastIndex;
    }

    @Nullable Checkpoint find(long index) {
        Checkpoint found = first != null && first.index() == index ? first : null;
        for (int level = 0; level < LEVELS && found == null; level++) {
            found = levels[level].find(index);
        }
        FieldSamples.Sample sample = samples.find(index);
        return sample == null ? found : sample.checkpoint;
    }

    /** Returns the checkpoints to send to a member that has been sent those up to an index, in index order. */
    List<Checkpoint> after(long index) {
        Map<Long, Checkpoint> selected = new TreeMap<>();
        if (first != null && first.index() > index) {
            selected.put(first.index(), first);
        }
        for (int level = 0; level < LEVELS; level++) {
            levels[level].copyNewest(index, level == 0 ? SENT_COMMANDS : SENT_WINDOWS, selected);
        }
        samples.after(index).forEach(sample -> selected.put(sample.checkpoint.index(), sample.checkpoint));
        return List.copyOf(selected.values());
    }
}
