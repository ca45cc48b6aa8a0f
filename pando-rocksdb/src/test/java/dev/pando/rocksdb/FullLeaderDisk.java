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
import dev.pando.Readiness;
import dev.pando.StoreMetrics;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/** The process of {@link WriteStallTest}: three members, whose first leader has a small disk. */
final class FullLeaderDisk {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("store", Codec.longs(), Codec.longs());
    private static final QueryType<Long, Long> COUNT = new QueryType<>(Codec.longs(), Codec.longs());

    /** The number of level-0 files that starts a compaction. */
    private static final int COMPACTION_FILES = 4;

    private FullLeaderDisk() {}

    /** A command adds one key, with a value of the given size. Each batch is flushed. */
    private static final class Store extends RocksStateMachine<Long, Long, Long, Long> {
        Store(MachineContext context) {
            super(context, COUNT, (family, options) -> options.setWriteBufferSize(1));
        }

        @Override
        protected Long apply(CommandContext context, Long kibibytes, RocksBatch batch) {
            byte[] value = new byte[Math.toIntExact(kibibytes << 10)];
            new Random(context.index()).nextBytes(value);
            batch.delete(new byte[0]); // makes all files overlap
            batch.put(Codec.longs().encode(context.index()), value);
            return 1L;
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
                Member b = options.dataDir(dir.resolve("b"))
                        .join("127.0.0.1:0", a.self().address());
                Member c = options.dataDir(dir.resolve("c"))
                        .join("127.0.0.1:0", a.self().address())) {
            long keys = a.machine(TYPE).submit(8000L, RealClock.TIMEOUT);
            a.compactAsync().join();
            fill(dir.resolve("small"), 4 << 20);

            // The first compaction fills the disk until it fails. A flush in that moment would halt the state machine.
            while (metrics(a).backgroundErrors() == 0) {
                if (metrics(a).level0Files() == keys && keys < COMPACTION_FILES) {
                    keys += a.machine(TYPE).submit(4L, RealClock.TIMEOUT);
                }
            }
            while (dir.resolve("small").toFile().getUsableSpace() < 1 << 20) {
                Thread.onSpinWait();
            }

            while (b.status()
                    .leader()
                    .filter(leader -> !leader.equals(a.self().id()))
                    .isEmpty()) {
                keys += b.machine(TYPE).submit(4L, RealClock.TIMEOUT);
            }
            keys += c.machine(TYPE).submit(4L, RealClock.TIMEOUT);

            assertThat(b.machine(TYPE).queries(COUNT).read(0L)).isEqualTo(keys);
            assertThat(a.readiness().state()).as("%s", a.status().events()).isEqualTo(Readiness.State.STUCK);
            assertThat(metrics(a).isStalled()).isTrue();
        }
    }

    private static StoreMetrics metrics(Member member) {
        return member.storeMetrics().get(TYPE.name());
    }

    private static void fill(Path disk, long freeBytes) throws IOException {
        try (OutputStream out = Files.newOutputStream(disk.resolve("filler"))) {
            while (disk.toFile().getUsableSpace() > freeBytes) {
                out.write(new byte[256 << 10]);
            }
        }
    }
}
