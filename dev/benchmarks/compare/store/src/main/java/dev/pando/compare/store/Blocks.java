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
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** A full member of {@link WitnessRun}. Arguments: directory, address and voters. A command is a block to store. */
final class Blocks extends RocksStateMachine<byte[], Long, Long, Long> {
    static final MachineType<byte[], Long> TYPE = new MachineType<>("blocks", Codec.bytes(), Codec.longs());
    static final int BLOCK_BYTES = 10_000;

    private static final QueryType<Long, Long> INTACT = new QueryType<>(Codec.longs(), Codec.longs());

    private Blocks(MachineContext context) {
        super(context, INTACT);
    }

    public static void main(String[] args) throws Exception {
        Child.exitOnFailure();
        Path directory = Path.of(args[0]);
        String address = args[1];
        List<String> voters = List.of(args[2].split(",", -1));
        RaftOptions options = Raft.options().dataDir(directory).peers(voters).machineInDirectory(TYPE, Blocks::new);
        try (Member member = options.run(address)) {
            Child.serve((request, argument) -> switch (request) {
                case "leads" -> member.isLeader();
                case "received" -> member.status().vitals().storage().snapshotsReceived();
                case "intact" -> member.machine(TYPE).queries(INTACT).read(0L, Duration.ofMinutes(10));
                default -> throw new IllegalArgumentException("Unknown request: " + request);
            });
        }
    }

    /** Returns a block, which starts with its number and is otherwise incompressible. */
    static byte[] block(long number) {
        byte[] block = new byte[BLOCK_BYTES];
        new Random(number).nextBytes(block);
        System.arraycopy(Codec.longs().encode(number), 0, block, 0, Long.BYTES);
        return block;
    }

    @Override
    protected Long apply(CommandContext context, byte[] block, RocksBatch batch) {
        batch.put(Arrays.copyOf(block, Long.BYTES), block);
        return context.index();
    }

    /** Counts the blocks in which every byte is right. */
    @Override
    protected Long read(Long unused, RocksReader reader) {
        return reader.scan(null, null)
                .filter(entry ->
                        Arrays.equals(entry.getValue(), block(Codec.longs().decode(entry.getKey()))))
                .count();
    }
}
