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

/**
 * A child process of {@link WriteStallTest}, with three members. The first leader's disk has space for small flushes,
 * but not for a compaction, so RocksDB eventually stalls its writes. Another member must then take over, and no write
 * may be lost. A failed assertion gives the process a non-zero exit code.
 */
final class FullLeaderDisk {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("store", Codec.longs(), Codec.longs());
    private static final QueryType<Long, Long> COUNT = new QueryType<>(Codec.longs(), Codec.longs());

    /** The number of level-0 files that starts a compaction. */
    private static final int COMPACTION_FILES = 4;

    /** Less than a compaction needs to rewrite the large value. */
    private static final long FREE_BYTES = 4 << 20;

    private static final long LARGE_VALUE_KIB = 8000;
    private static final long SMALL_VALUE_KIB = 4;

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
            addKey(a, LARGE_VALUE_KIB);
            long keys = 1;
            a.compactAsync().join();
            fill(dir.resolve("small"), FREE_BYTES);

            // The first compaction fills the disk until it fails. A flush in that moment would halt the state machine.
            // So write only enough files to start it, and then wait until it has failed and freed its space.
            while (metrics(a).backgroundErrors() == 0) {
                boolean areAllKeysFlushed = metrics(a).level0Files() == keys;
                if (areAllKeysFlushed && keys < COMPACTION_FILES) {
                    addKey(a, SMALL_VALUE_KIB);
                    keys++;
                }
            }
            while (dir.resolve("small").toFile().getUsableSpace() < FREE_BYTES / 4) {
                Thread.onSpinWait();
            }

            // Level-0 files now accumulate until the leader stalls.
            while (!seesAnotherLeader(b, a)) {
                addKey(b, SMALL_VALUE_KIB);
                keys++;
            }
            addKey(c, SMALL_VALUE_KIB);
            keys++;

            assertThat(b.machine(TYPE).queries(COUNT).read(0L)).isEqualTo(keys);
            assertThat(a.readiness().state()).as("%s", a.status().events()).isEqualTo(Readiness.State.STUCK);
            assertThat(metrics(a).isStalled()).isTrue();
        }
    }

    private static void addKey(Member member, long valueKibibytes) {
        long addedKeys = member.machine(TYPE).submit(valueKibibytes, RealClock.TIMEOUT);
        assertThat(addedKeys).isOne();
    }

    private static boolean seesAnotherLeader(Member observer, Member formerLeader) {
        return observer.status()
                .leader()
                .filter(leader -> !leader.equals(formerLeader.self().id()))
                .isPresent();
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
