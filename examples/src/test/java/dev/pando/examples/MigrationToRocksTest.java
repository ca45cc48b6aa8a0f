package dev.pando.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.MachineContext;
import dev.pando.Member;
import dev.pando.QueryType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.rocksdb.RocksStateMachine;
import dev.pando.testkit.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Moves {@link Seats} from the heap to RocksDB. The first start on RocksDB imports the old snapshot and then takes a
 * checkpoint. The second start opens that checkpoint, and must not import again.
 */
@Tag("slow")
@Tag("real-clock")
final class MigrationToRocksTest {
    /** The protocol level from which a member stores checkpoints. */
    private static final int CHECKPOINT_LEVEL = 3;

    private static final QueryType<String, String> HOLDER = new QueryType<>(Codec.strings(), Codec.strings());

    @Test
    void heapSnapshotIsImportedAndThenReplacedByACheckpoint(@TempDir Path dir) {
        RaftOptions options = Raft.options().segmentBytes(64 << 10).dataDir(dir);
        try (Member member = options.machine(Seats.TYPE, Seats::new).start("127.0.0.1:0")) {
            member.machine(Seats.TYPE).submit("12A ann");
            member.compactAsync().join();
            member.machine(Seats.TYPE).submit("12B bob");
        }
        AtomicInteger imports = new AtomicInteger();
        for (int start = 0; start < 2; start++) {
            try (Member member = options.machineInDirectory(Seats.TYPE, context -> new RocksSeats(context, imports))
                    .resume("127.0.0.1:0")) {
                assertThat(member.machine(Seats.TYPE).read("12A")).isEqualTo("ann");
                assertThat(member.machine(Seats.TYPE).queries(HOLDER).read("12B"))
                        .isEqualTo("bob");
                do {
                    member.machine(Seats.TYPE).submit("12C eve");
                } while (member.committedProtocolLevel() < CHECKPOINT_LEVEL);
                member.compactAsync().join();
            }
        }
        assertThat(imports).hasValue(1);
    }

    /** Follows the guide's steps in a running cluster. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clusterMigratesOneMemberAtATime(boolean hasSnapshot) {
        AtomicInteger imports = new AtomicInteger();
        RaftOptions usual = Raft.options().segmentBytes(64 << 10);
        RaftOptions options = hasSnapshot ? usual : usual.compaction(CompactionPolicy.never());
        RaftOptions migrated = options.machineInDirectory(Seats.TYPE, context -> new RocksSeats(context, imports));
        try (TestCluster cluster = TestCluster.start(options.machine(Seats.TYPE, Seats::new))) {
            cluster.awaitLeader().machine(Seats.TYPE).submit("12A ann");
            cluster.members().forEach(member -> member.machine(Seats.TYPE).read("12A"));
            for (int i = 0; i < 3; i++) {
                cluster.stop(cluster.member(i));
                Member restarted = cluster.restart(cluster.member(i), migrated);
                assertThat(restarted.machine(Seats.TYPE).submit(i + "B bob")).isEqualTo("bob");
                assertThat(cluster.members())
                        .map(member -> member.machine(Seats.TYPE).read("12A"))
                        .containsOnly("ann");
            }
            compactAll(cluster);

            cluster.stop(cluster.member(0));
            cluster.restart(cluster.member(0), migrated);

            assertThat(cluster.members())
                    .map(member -> member.machine(Seats.TYPE).queries(HOLDER).read("2B"))
                    .containsOnly("bob");
            assertThat(imports).hasValue(hasSnapshot ? 3 : 0);
        }
    }

    private static void compactAll(TestCluster cluster) {
        for (Member member : cluster.members()) {
            member.machine(Seats.TYPE).read("12A"); // waits until the member has applied all commands
            member.compactAsync().join();
        }
    }

    private static final class RocksSeats extends RocksStateMachine<String, String, String, String> {
        private final AtomicInteger imports;

        RocksSeats(MachineContext context, AtomicInteger imports) {
            super(context, HOLDER);
            this.imports = imports;
        }

        @Override
        protected String apply(CommandContext context, String command, RocksBatch batch) {
            String[] words = command.split(" ", 2);
            batch.put(words[0].getBytes(UTF_8), words[1].getBytes(UTF_8));
            return words[1];
        }

        @Override
        protected String read(String seat, RocksReader reader) {
            return new String(reader.get(seat.getBytes(UTF_8)), UTF_8);
        }

        @Override
        public String query(String seat) {
            return read(seat);
        }

        @Override
        protected void restore(InputStream in, RocksBatch batch) throws IOException {
            imports.incrementAndGet();
            Properties holders = new Properties();
            holders.load(in);
            for (String seat : holders.stringPropertyNames()) {
                batch.put(seat.getBytes(UTF_8), holders.getProperty(seat).getBytes(UTF_8));
            }
        }
    }
}
