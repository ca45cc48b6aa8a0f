package dev.pando.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Machine;
import dev.pando.MachineContext;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.QueryType;
import dev.pando.Raft;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.SmallDisk;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills the real disk of a cluster of one, and frees it again. */
@Tag("slow")
@Tag("real-clock")
final class FullDiskTest {
    @Test
    void stateMachineContinuesOnceThereIsSpace(@TempDir Path dir) throws Exception {
        SmallDisk disk = new SmallDisk(dir);
        assumeTrue(disk.canMount(), "A small disk needs a mount namespace, which requires root and unshare.");
        disk.runJvm(Store.class, dir.toString());
    }

    /** Adds a key for each command, and flushes each batch. */
    static final class Store extends RocksStateMachine<Long, Long, Long, Long> {
        private static final MachineType<Long, Long> TYPE = new MachineType<>("store", Codec.longs(), Codec.longs());
        private static final QueryType<Long, Long> COUNT = new QueryType<>(Codec.longs(), Codec.longs());

        Store(MachineContext context) {
            super(context, COUNT, (family, options) -> options.setWriteBufferSize(1));
        }

        @Override
        protected Long apply(CommandContext context, Long number, RocksBatch batch) {
            batch.put(Codec.longs().encode(number), new byte[100_000]);
            return number;
        }

        @Override
        protected Long read(Long unused, RocksReader reader) {
            return reader.scan(null, null).count();
        }

        public static void main(String[] arguments) throws Exception {
            SmallDisk disk = new SmallDisk(Path.of(arguments[0]));
            try (Member member = Raft.options()
                    .segmentBytes(256 << 10)
                    .appendTimeout(RealClock.TIMEOUT)
                    .machineInDirectory(TYPE, Store::new)
                    .dataDir(disk.directory().resolve("data"))
                    .start("127.0.0.1:0")) {
                Machine<Long, Long> store = member.machine(TYPE);
                store.submit(0L);
                member.compactAsync().join();
                disk.fill();

                long commands = 1 + submitUntilHalted(store);

                disk.free();
                member.awaitReady(RealClock.TIMEOUT);
                store.submit(commands);
                assertThat(store.queries(COUNT).read(0L)).isEqualTo(commands + 1);
            }
        }

        /** A flush fails in the background, so only a later command halts. Returns the number of committed commands. */
        private static long submitUntilHalted(Machine<Long, Long> store) {
            for (long number = 1; ; number++) {
                try {
                    store.submit(number);
                } catch (MachineHaltedException e) {
                    assertThat(e).hasMessageContaining("disk is full");
                    return number;
                }
            }
        }
    }
}
