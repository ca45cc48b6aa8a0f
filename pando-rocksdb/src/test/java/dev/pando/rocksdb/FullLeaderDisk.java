package dev.pando.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.QueryType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;

/** The process of {@link WriteStallTest}: three members, whose first leader has a small disk. */
final class FullLeaderDisk {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("store", Codec.longs(), Codec.longs());
    private static final QueryType<Long, Long> COUNT = new QueryType<>(Codec.longs(), Codec.longs());

    private FullLeaderDisk() {}

    /** A command adds that many KiB under random keys, so each compaction rewrites all data. Each batch is flushed. */
    private static final class Store extends RocksStateMachine<Long, Long, Long, Long> {
        Store(MachineContext context) {
            super(context, COUNT, (family, options) -> options.setWriteBufferSize(1));
        }

        @Override
        protected Long apply(CommandContext context, Long keys, RocksBatch batch) {
            Random random = new Random(context.index());
            byte[] value = new byte[1024];
            for (long i = 0; i < keys; i++) {
                random.nextBytes(value);
                batch.put(Arrays.copyOf(value, 16), value);
            }
            return keys;
        }

        @Override
        protected Long read(Long query, RocksReader reader) {
            return reader.scan(null, null).count();
        }
    }

    public static void main(String[] args) throws Exception {
        Path dir = Path.of(args[0]);
        RaftOptions options = Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(256 << 10)
                .machineInDirectory(TYPE, Store::new);
        try (Member a = options.dataDir(dir.resolve("small/a")).start("127.0.0.1:0");
                Member b = options.dataDir(dir.resolve("b")).join("127.0.0.1:0", a.self().address());
                Member c = options.dataDir(dir.resolve("c")).join("127.0.0.1:0", a.self().address())) {
            long keys = a.machine(TYPE).submit(8000L, RealClock.TIMEOUT);
            a.compactAsync().join();
            fill(dir.resolve("small"), 4 << 20);

            while (b.status().leader().filter(leader -> !leader.equals(a.self())).isEmpty()) {
                keys += b.machine(TYPE).submit(4L, RealClock.TIMEOUT);
            }
            keys += c.machine(TYPE).submit(4L, RealClock.TIMEOUT);

            assertThat(b.machine(TYPE).queries(COUNT).read(0L)).isEqualTo(keys);
            assertThat(a.readiness().isReady()).isFalse();
            assertThat(a.storeMetrics().get(TYPE.name()).isStalled()).isTrue();
        }
    }

    private static void fill(Path disk, long freeBytes) throws IOException {
        try (OutputStream out = Files.newOutputStream(disk.resolve("filler"))) {
            while (disk.toFile().getUsableSpace() > freeBytes) {
                out.write(new byte[256 << 10]);
            }
        }
    }
}
