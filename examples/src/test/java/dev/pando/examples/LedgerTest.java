package dev.pando.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.Queries;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testkit.MachineSimulation;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("real-clock")
final class LedgerTest {
    private static final int ACCOUNTS = 5;

    @TempDir
    Path dir;

    private RaftOptions options(String name) {
        return Raft.options().segmentBytes(64 << 10).dataDir(dir.resolve(name));
    }

    @Test
    void restartedMemberAndJoinerHaveEachTransferOnce() {
        RaftOptions first = options("one").machineInDirectory(Ledger.TYPE, Ledger::new);
        try (Member member = first.start("127.0.0.1:0")) {
            Machine<String, Long> ledger = member.machine(Ledger.TYPE);
            // Fills more than a segment, so that compaction deletes entries and the joiner needs a checkpoint.
            IntStream.range(0, 5000)
                    .mapToObj(i -> ledger.submitAsync("deposit ann 1"))
                    .toList()
                    .forEach(CompletableFuture::join);
            ledger.submit("transfer ann bob 30");
            assertThat(member.compactAsync().join().firstIndex()).isGreaterThan(1);
            assertThat(ledger.submit("transfer bob ann 5")).isEqualTo(25);
            assertThatThrownBy(() -> ledger.submit("transfer bob ann 26")).hasMessage("bob has insufficient funds.");
        }
        try (Member member = first.resume("127.0.0.1:0");
                Member joiner = first.dataDir(dir.resolve("two"))
                        .join("127.0.0.1:0", member.self().address())) {
            for (Member replica : List.of(member, joiner)) {
                Queries<String, String> queries = replica.machine(Ledger.TYPE).queries(Ledger.QUERIES);
                assertThat(Stream.of("balance ann", "history bob", "total").map(queries::read))
                        .containsExactly("4975", "[-5, 30]", "5000");
            }
        }
    }

    @Test
    void simulationFindsNoDefect() {
        var reports = MachineSimulation.inDirectory(Ledger.TYPE, Ledger::new, LedgerTest::randomCommand)
                .queries(Ledger.QUERIES, LedgerTest::randomQuery)
                .seeds(1)
                .run();

        assertThat(reports).hasSize(1);
    }

    private static String randomCommand(RandomGenerator random) {
        String action = random.nextBoolean() ? "deposit" : "transfer a0";
        return action + " " + randomAccount(random) + " 3";
    }

    private static String randomQuery(RandomGenerator random) {
        String kind = random.nextBoolean() ? "balance" : "history";
        return kind + " " + randomAccount(random);
    }

    private static String randomAccount(RandomGenerator random) {
        return "a" + random.nextInt(ACCOUNTS);
    }
}
