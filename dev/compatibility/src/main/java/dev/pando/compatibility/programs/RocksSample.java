package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.QueryType;
import dev.pando.RaftOptions;
import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.rocksdb.RocksStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A state machine on RocksDB, with two column families. Each command stores a value under its index, deletes an older
 * value now and then, and counts itself. A command that is applied twice, or not at all, therefore changes the content.
 */
final class RocksSample implements RecipeSample {
    private static final MachineType<byte[], Long> TYPE = new MachineType<>("rocks", Codec.bytes(), Codec.longs());
    private static final QueryType<String, String> CONTENT = new QueryType<>(Codec.strings(), Codec.strings());

    /** Enough for an empty payload, and for one that is larger than a segment. */
    private static final int COMMANDS_PER_ROUND = 25;

    /** Each command whose number is a multiple of this deletes the oldest value. */
    private static final int DELETE_INTERVAL = 10;

    private final List<String> values = new ArrayList<>();
    private long commands;

    @Override
    public RaftOptions register(RaftOptions options) {
        return options.machineInDirectory(TYPE, Values::new);
    }

    @Override
    public void write(Member member, int round) {
        for (int i = 0; i < COMMANDS_PER_ROUND; i++) {
            commands++;
            byte[] value = StoredData.payload((int) commands);
            long index = member.machine(TYPE).submit(value);
            values.add(valueLine(index, value));
            if (commands % DELETE_INTERVAL == 0) {
                values.remove(0);
            }
        }
    }

    @Override
    public List<String> acknowledged() {
        return content(values.stream(), commands).toList();
    }

    @Override
    public List<String> read(Member member) {
        return member.machine(TYPE).queries(CONTENT).read("").lines().toList();
    }

    private static Stream<String> content(Stream<String> values, long commands) {
        return Stream.concat(values, Stream.of(commands + " commands"));
    }

    private static String valueLine(long index, byte[] value) {
        return "value " + index + ": " + StoredData.digest(value);
    }

    private static final class Values extends RocksStateMachine<byte[], Long, String, String> {
        private static final String TOTALS = "totals";
        private static final byte[] COUNT = "count".getBytes(UTF_8);

        Values(MachineContext context) {
            super(context, CONTENT, TOTALS);
        }

        @Override
        protected Long apply(CommandContext context, byte[] value, RocksBatch batch) {
            long count = count(batch) + 1;
            batch.family(TOTALS).put(COUNT, Codec.longs().encode(count));
            batch.put(Codec.longs().encode(context.index()), value);
            if (count % DELETE_INTERVAL == 0) {
                byte[] oldestKey =
                        batch.scan(null, null).findFirst().orElseThrow().getKey();
                batch.delete(oldestKey);
            }
            return context.index();
        }

        @Override
        protected String read(String ignored, RocksReader reader) {
            Stream<String> values = reader.scan(null, null)
                    .map(entry -> valueLine(Codec.longs().decode(entry.getKey()), entry.getValue()));
            return content(values, count(reader)).collect(Collectors.joining("\n"));
        }

        private static long count(RocksReader reader) {
            byte[] count = reader.family(TOTALS).get(COUNT);
            return count == null ? 0 : Codec.longs().decode(count);
        }
    }
}
