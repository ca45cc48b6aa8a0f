package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CommandRejectedException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.Sqlite;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.Sweep;
import java.sql.Connection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs random JDBC calls in a transactional service, while its members restart. */
@Tag("slow")
@Tag("real-clock")
class RandomJdbcClusterTest {
    record Run(long seed, boolean isComparable) implements Command<Seen> {}

    record Seen(String results, String rows) {}

    record Dump() implements Query<String> {}

    private static final Service SERVICE =
            Service.named("jdbc").command("run", Run.class).query("dump", Dump.class);

    static int[] seeds() {
        return Sweep.seeds(4, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void resultsEqualThePlainDriversAndEveryMemberHasTheRowsThatTheHandlerSaw(int seed) throws Exception {
        RaftOptions options = SERVICE.transactional(Sqlite.schema(JdbcScript.SCHEMA))
                .handlerTimeout(RealClock.TIMEOUT)
                .onCommand(
                        Run.class,
                        (db, run) ->
                                new Seen(new JdbcScript(run.seed(), run.isComparable()).run(db), RecordedPair.dump(db)))
                .onQuery(Dump.class, (db, dump) -> RecordedPair.dump(db))
                .register(Raft.options()
                        .electionTimeout(RealClock.ELECTION_TIMEOUT)
                        .segmentBytes(1 << 20));
        SplittableRandom random = new SplittableRandom(seed);
        try (TestCluster cluster = TestCluster.start(options);
                Connection plain = JdbcScript.openPlain()) {
            ServiceClient client = SERVICE.of(cluster.newClient());
            Map<Long, CompletableFuture<Seen>> calls = new LinkedHashMap<>();
            random.longs(40).forEach(script -> calls.put(script, client.submitAsync(new Run(script, true))));
            for (Map.Entry<Long, CompletableFuture<Seen>> call : calls.entrySet()) {
                String results = new JdbcScript(call.getKey(), true).run(plain);
                assertThat(call.getValue().join()).isEqualTo(new Seen(results, RecordedPair.dump(plain)));
            }
            for (int i = 0; i < 3; i++) {
                cluster.member(i).compactAsync().join();
                String rows = runIncomparable(client, random);
                cluster.restart(cluster.member(i));
                assertThat(cluster.members())
                        .map(member -> SERVICE.of(member).read(new Dump()))
                        .containsOnly(rows);
            }
        }
    }

    /** Returns the rows that the last successful handler saw. */
    private static String runIncomparable(ServiceClient client, SplittableRandom random) {
        String rows = "";
        for (int i = 0; i < 20; i++) {
            try {
                rows = client.submit(new Run(random.nextLong(), false)).rows();
            } catch (CommandRejectedException e) {
                assertThat(e).hasMessageFindingMatch(JdbcScript.FAILURES);
            }
        }
        return rows;
    }
}
