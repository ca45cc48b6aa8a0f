package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.MemberEvent;
import dev.pando.StateMachine;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Members compare checksums of their results to detect a state machine that has diverged. During an upgrade, two
 * releases may encode the same result differently, so the results can be compared only in part. The status must show
 * this. A divergence must be detected at once in a shared field, and otherwise after the upgrade.
 *
 * <p>A template describes a release's encoding: its "#" is replaced by the current sum, and its "?" by whether that is
 * 150.
 */
@Tag("slow")
final class PartialComparisonTest {
    private static final MachineType<Long, String> TYPE = new MachineType<>("m", Codec.longs(), Codec.strings());

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final List<SimulatedMachine> all = new ArrayList<>();
    /** The instance that was created last, on any member. */
    private Sum newest;

    private static final class Sum implements StateMachine<Long, String> {
        private final String template;
        private long sum;

        Sum(String template) {
            this.template = template;
        }

        @Override
        public String apply(CommandContext context, Long command) {
            sum += command;
            return template.replace("#", Long.toString(sum)).replace("?", Boolean.toString(sum == 150));
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write((int) sum);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = in.read();
        }
    }

    private void install(SimulatedMachine host, int version, String template) {
        host.tune(options -> options.electionTimeout(Duration.ofSeconds(2)).machine(TYPE.withVersion(version), () -> {
            newest = new Sum(template);
            return newest;
        }));
    }

    private void start(String template) {
        for (int i = 0; i < 3; i++) {
            SimulatedMachine host = cluster.machine();
            install(host, 0, template);
            cluster.up(host, all.isEmpty() ? Intent.START : Intent.JOIN, all.toArray(SimulatedMachine[]::new));
            all.add(host);
        }
    }

    /** Compacts the log first, so that the new code has no command to replay. */
    private void upgrade(int position, int version, String template) {
        SimulatedMachine host = all.get(position);
        cluster.await(member(host).compactAsync());
        restart(host, version, template);
    }

    private void restart(SimulatedMachine host, int version, String template) {
        host.kill();
        ResultsFiles.delete(host); // leaves the comparison to the other members
        install(host, version, template);
        cluster.up(host, Intent.RESUME);
        cluster.runFor(10_000);
    }

    private void submit() {
        cluster.await(member(all.get(0)).machine(TYPE).submitAsync(1L));
        cluster.runFor(5_000);
    }

    private static long partlyCompared(SimulatedMachine host) {
        return member(host).status().vitals().partlyComparedMachines();
    }

    /** Returns, for each member, whether one of its events contains the text. */
    private List<Boolean> haveReported(String text) {
        return all.stream().map(host -> hasReported(host, text)).toList();
    }

    private static boolean hasReported(SimulatedMachine host, String text) {
        return member(host).status().events().stream()
                .map(MemberEvent::detail)
                .anyMatch(detail -> detail.contains(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | old #      | {"new":#}
            1 | {"old":#}  | {"new":#}
            """)
    void divergenceDuringAnUpgradeIsDetectedByTheFirstResultAfterIt(int version, String before, String after) {
        start(before);
        submit();
        upgrade(/* position= */ 2, version, after);
        newest.sum += 100; // the upgraded member diverges
        for (int position = 1; position >= 0; position--) {
            submit();
            assertThat(all).map(PartialComparisonTest::partlyCompared).containsOnly(1L);
            cluster.runFor(30_000);
            assertThat(all).map(PartialComparisonTest::partlyCompared).containsOnly(1L);
            upgrade(position, version, after);
        }
        assertThat(haveReported("is halted")).containsOnly(false);

        submit();

        assertThat(haveReported("has diverged, and is halted")).containsExactly(false, false, true);
        assertThat(all).map(PartialComparisonTest::partlyCompared).containsOnly(0L);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | # false              | # ?
            1 | # false              | # ?
            0 | {"a":#,"b":[false]}  | {"c":#,"b":[?],"a":#}
            1 | {"a":#,"b":[false]}  | {"c":#,"b":[?],"a":#}
            """)
    void oneChangedResultInTheReplayHaltsTheFirstUpgradedMember(int version, String before, String after) {
        start(before);
        submitMany(100);
        cluster.await(member(all.get(2)).compactAsync());
        submitMany(900);
        cluster.runFor(30_000);

        restart(all.get(2), version, after);

        assertThat(haveReported("has diverged, and is halted")).containsExactly(false, false, true);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a":#,"b":0} | {"b":0,"a":#} | false
            [#,0]         | [0,#]         | false
            none          | {"a":#}       | true
            """)
    void atTheSameVersionTheFormOfAResultCountsButItsOrderDoesNot(String before, String after, boolean isHalted) {
        start(before);
        submit();

        restart(all.get(2), /* version= */ 0, after);

        assertThat(haveReported("has diverged, and is halted")).containsExactly(false, false, isHalted);
    }

    private void submitMany(int count) {
        for (int i = 0; i < count; i++) {
            cluster.await(member(all.get(0)).machine(TYPE).submitAsync(1L));
        }
    }
}
