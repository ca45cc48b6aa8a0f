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

    private Counters(MachineContext context) {
        super(
                context,
                VALUES,
                (family, options) -> options.setWriteBufferSize(128 << 10).setTargetFileSizeBase(256 << 10),
                "copy",
                "padding");
    }

    public static void main(String[] args) throws Exception {
        Child.exitOnFailure();
        List<String> voters = List.of(args[2].split(",", -1));
        RaftOptions options = Raft.options()
                .dataDir(Path.of(args[0]))
                .peers(voters)
                .segmentBytes(64 << 10)
                .compaction(situation -> situation.entries() >= 200)
                .machineInDirectory(TYPE, Counters::new);
        try (Member member =
                (voters.contains(args[1]) ? options : options.readReplica().advertise(args[1])).run(args[1])) {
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
        byte[] padding = new byte[1000]; // causes flushes and compactions between checkpoints
        new Random(context.index()).nextBytes(padding);
        batch.family("padding").put(Codec.longs().encode(context.index() % 4000), padding);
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
