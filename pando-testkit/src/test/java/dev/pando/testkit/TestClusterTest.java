package dev.pando.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClosedException;
import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.InterruptedOperationException;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the cluster that applications use in their own tests. */
final class TestClusterTest {
    private static final MachineType<String, String> TYPE = new MachineType<>("text", Codec.strings(), Codec.strings());
    private static final RaftOptions BASE = Raft.options().electionTimeout(Duration.ofMillis(500));
    private static final RaftOptions OPTIONS = BASE.machine(TYPE, Text::new);

    /** Concatenates its commands. */
    private static final class Text implements StateMachine<String, String> {
        private String text = "";

        @Override
        public String apply(CommandContext context, String command) {
            text += command;
            return text;
        }

        @Override
        public String query(String query) {
            return text;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(text.getBytes(ISO_8859_1));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            text = new String(in.readAllBytes(), ISO_8859_1);
        }
    }

    private static List<Member> others(TestCluster cluster, Member member) {
        return cluster.members().stream().filter(other -> !other.equals(member)).toList();
    }

    @Test
    void theClusterContinuesWithoutAStoppedLeaderWhichLaterCatchesUp() {
        try (TestCluster cluster = TestCluster.start(OPTIONS)) {
            assertThat(cluster.members())
                    .extracting(member -> member.self().address())
                    .containsExactly("member-0:1", "member-1:1", "member-2:1");
            Machine<String, String> remote = cluster.newClient().machine(TYPE);
            assertThat(remote.submit("a")).isEqualTo("a");
            Member old = cluster.awaitLeader();
            List<Member> rest = others(cluster, old);

            cluster.stop(old);

            assertThat(cluster.members()).isEqualTo(rest);
            assertThat(cluster.awaitLeader()).isIn(rest);
            assertThat(remote.submit("b")).isEqualTo("ab");
            Member restarted = cluster.restart(old);
            assertThat(restarted.self()).isEqualTo(old.self());
            assertThat(restarted).isIn(cluster.members());
            assertThat(restarted.machine(TYPE).read("")).isEqualTo("ab");
        }
    }

    @Test
    void anIsolatedLeaderIsReplacedAndMissesCommandsUntilTheNetworkHeals() {
        try (TestCluster cluster = TestCluster.start(OPTIONS)) {
            Member old = cluster.awaitLeader();
            assertThat(old.machine(TYPE).submit("a")).isEqualTo("a");

            cluster.partition(old);

            Member leader = cluster.awaitLeader();
            assertThat(leader).isIn(others(cluster, old));
            assertThat(leader.machine(TYPE).submit("b")).isEqualTo("ab");
            assertThat(cluster.newClient().machine(TYPE).submit("c")).isEqualTo("abc");
            assertThat(old.machine(TYPE).read("", Consistency.LOCAL)).isEqualTo("a");
            cluster.heal();
            assertThat(old.machine(TYPE).read("")).isEqualTo("abc");
        }
    }

    @Test
    void theMembersOfOneSideStillReachEachOther() {
        try (TestCluster cluster = TestCluster.start(OPTIONS)) {
            List<Member> majority = others(cluster, cluster.awaitLeader());
            cluster.partition(majority.get(0), majority.get(1));
            assertThat(cluster.awaitLeader()).isIn(majority);
        }
    }

    @Test
    void withoutAQuorumTheWaitTimesOutAndRestartingAllMembersKeepsTheData() {
        try (TestCluster cluster = TestCluster.start(2, OPTIONS.ephemeral())) {
            cluster.member(0).machine(TYPE).submit("a");
            cluster.stop(cluster.member(1));

            assertThatThrownBy(() -> cluster.awaitLeader(Duration.ofMillis(100)))
                    .isInstanceOf(NoLeaderException.class)
                    .hasMessageStartingWith("The test cluster had no leader that could commit within 100 ms. A majority"
                            + " of the voters must be running and connected: call restart() or heal().\n"
                            + "  member-0:1: term ")
                    .hasMessageEndingWith("\n  member-1:1: stopped");
            Thread.currentThread().interrupt();
            assertThatThrownBy(cluster::awaitLeader).isInstanceOf(InterruptedOperationException.class);
            assertThat(Thread.interrupted()).isTrue();

            cluster.restart(cluster.member(0));
            cluster.restart(cluster.member(1));
            assertThat(cluster.awaitLeader().machine(TYPE).submit("b")).isEqualTo("ab");
        }
    }

    @Test
    void aCorruptLogIsRepairedOverTheCustomTransport() throws IOException {
        try (TestCluster cluster = TestCluster.start(OPTIONS)) {
            Member member = cluster.member(2);
            member.machine(TYPE).submit("intact");
            member.machine(TYPE).submit(" text");
            cluster.stop(member);
            assertThat(replaceInFiles(cluster.directory().resolve("member-2"), "intact", "broken"))
                    .isPositive();

            assertThat(cluster.restart(member).machine(TYPE).read("")).isEqualTo("intact text");
        }
    }

    private static int replaceInFiles(Path directory, String from, String to) throws IOException {
        int changed = 0;
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                String content = Files.readString(file, ISO_8859_1);
                if (content.contains(from)) {
                    Files.writeString(file, content.replace(from, to), ISO_8859_1);
                    changed++;
                }
            }
        }
        return changed;
    }

    @Test
    void closingEndsAllThreadsAndDeletesTheData() throws InterruptedException {
        List<Thread> before = List.copyOf(Thread.getAllStackTraces().keySet());
        TestCluster cluster = TestCluster.start(BASE);
        PandoClient client;
        try (cluster) {
            client = cluster.newClient();
            client.append(new byte[1]);
            cluster.restart(cluster.member(1));
            cluster.partition(cluster.member(2));
        }

        assertThat(cluster.directory()).doesNotExist();
        assertThat(cluster.members()).isEmpty();
        assertThatThrownBy(() -> client.append(new byte[1])).isInstanceOf(ClosedException.class);
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!before.contains(thread) && thread.getName().startsWith("pando-")) {
                thread.join(30_000);
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
        cluster.close();
        assertThatIllegalStateException().isThrownBy(cluster::awaitLeader);
        assertThatIllegalStateException().isThrownBy(cluster::newClient);
        assertThatIllegalStateException().isThrownBy(() -> cluster.restart(cluster.member(0)));
    }

    @Test
    void aFailedStartStopsTheMembersThatHadStarted() throws InterruptedException {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        AtomicInteger created = new AtomicInteger();
        RaftOptions failing = BASE.machine(TYPE, () -> {
                    if (created.incrementAndGet() > 1) {
                        throw new IllegalStateException("Broken.");
                    }
                    return new Text();
                })
                .threadFactory(task -> {
                    Thread thread = new Thread(task);
                    thread.setDaemon(true);
                    threads.add(thread);
                    return thread;
                });

        assertThatThrownBy(() -> TestCluster.start(failing)).isInstanceOf(RaftException.class);

        for (Thread thread : threads) {
            thread.join(30_000);
            assertThat(thread.isAlive()).as(thread.getName()).isFalse();
        }
    }

    @Test
    void aCallersMistakesFailOnlyThatCall() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestCluster.start(0, OPTIONS))
                .withMessage("A test cluster needs at least 1 member, but the size was 0.");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestCluster.start(OPTIONS.insecure()))
                .withMessageStartingWith("insecure() configures the built-in TCP transport");
        try (TestCluster cluster = TestCluster.start(1, OPTIONS);
                TestCluster other = TestCluster.start(1, OPTIONS)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> cluster.member(1))
                    .withMessage("The test cluster has no member 1. Use 0 to 0.");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> cluster.stop(other.member(0)))
                    .withMessageContaining("does not belong to this test cluster");
            assertThatIllegalArgumentException().isThrownBy(cluster::partition);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> cluster.partition(cluster.member(0)))
                    .withMessage("A partition needs members on both sides, but 1 of 1 were given. Pass one side only.");
            assertThat(cluster.awaitLeader()).isSameAs(cluster.member(0));
        }
    }
}
