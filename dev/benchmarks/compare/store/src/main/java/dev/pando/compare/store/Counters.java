package dev.pando.compare.store;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.QueryType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.rocksdb.RocksStateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** A member of {@link KillRun}. Arguments: directory, address and voters. A command increments one counter. */
final class Counters extends RocksStateMachine<Long, Long, String, String> {
    static final MachineType<Long, Long> TYPE = new MachineType<>("counters", Codec.longs(), Codec.longs());
    static final List<String> FAMILIES = List.of("default", "copy");

    private static final QueryType<String, String> VALUES = new QueryType<>(Codec.strings(), Codec.strings());

    // Everything is small, so that kills often interrupt a flush, a compaction or a checkpoint.
    private static final int WRITE_BUFFER_BYTES = 128 << 10;
    private static final int TABLE_FILE_BYTES = 256 << 10;
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int ENTRIES_PER_CHECKPOINT = 200;
    private static final int PADDING_BYTES = 1_000;
    private static final int PADDING_KEYS = 4_000;

    private Counters(MachineContext context) {
        super(
                context,
                VALUES,
                (family, options) ->
                        options.setWriteBufferSize(WRITE_BUFFER_BYTES).setTargetFileSizeBase(TABLE_FILE_BYTES),
                "copy",
                "padding");
    }

    public static void main(String[] args) throws Exception {
        Child.exitOnFailure();
        Path directory = Path.of(args[0]);
        String address = args[1];
        List<String> voters = List.of(args[2].split(",", -1));
        RaftOptions options = Raft.options()
                .dataDir(directory)
                .peers(voters)
                .segmentBytes(SEGMENT_BYTES)
                .compaction(situation -> situation.entries() >= ENTRIES_PER_CHECKPOINT)
                .machineInDirectory(TYPE, Counters::new);
        if (!voters.contains(address)) {
            options = options.readReplica().advertise(address);
        }
        try (Member member = options.run(address)) {
            Child.serve(
                    (request, family) -> member.machine(TYPE).queries(VALUES).read(family, Duration.ofMinutes(1)));
        }
    }

    @Override
    protected Long apply(CommandContext context, Long counter, RocksBatch batch) {
        byte[] key = Codec.longs().encode(counter);
        long count = 0;
        for (String family : FAMILIES) {
            byte[] old = batch.family(family).get(key);
            count = old == null ? 1 : Codec.longs().decode(old) + 1;
            batch.family(family).put(key, Codec.longs().encode(count));
        }
        byte[] padding = new byte[PADDING_BYTES]; // causes flushes and compactions between checkpoints
        new Random(context.index()).nextBytes(padding);
        batch.family("padding").put(Codec.longs().encode(context.index() % PADDING_KEYS), padding);
        return count;
    }

    @Override
    protected String read(String family, RocksReader reader) {
        return reader.family(family)
                .scan(null, null)
                .map(entry -> Codec.longs().decode(entry.getValue()))
                .toList()
                .toString();
    }
}
