package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.cli.support.PandoFacade;
import dev.pando.core.membership.MemberId;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code pando status --wait-to-stop}. In the fake cluster, the voter at port 10241 is unreachable. */
@Tag("slow")
@Tag("real-clock")
final class WaitToStopTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    private int waitToStop(String member) {
        return cli.run("status", "--via", "h:1", "--json", "--wait-to-stop", member);
    }

    @Test
    void waitsUntilTheMissingVoterIsBack() {
        AtomicInteger polls = new AtomicInteger();
        cluster.onStatus = () -> cluster.otherState = polls.incrementAndGet() == 1 ? "unreachable" : "ok";

        assertThat(waitToStop("127.0.0.1:10240")).isZero();

        assertThat(polls).hasValue(2);
        assertThat(cli.err()).isEqualTo("waiting for 127.0.0.1:10241 (voter, unreachable)\n");
        assertThat(cli.out()).hasLineCount(1).doesNotContain("unreachable");
    }

    @Test
    void waitsForAVoterThatLacksCommittedEntriesAndForALearnerButNotForAReplica() {
        cluster.otherState = "ok";
        cluster.third = new MemberId(1, 3);
        AtomicInteger polls = new AtomicInteger();
        List<String> roles = List.of("voter", "learner", "replica");
        cluster.onStatus = () -> cluster.thirdRole = roles.get(polls.getAndIncrement());

        assertThat(waitToStop("127.0.0.1:10240")).isZero();

        assertThat(cli.err())
                .isEqualTo(
                        "waiting for host:10242 (voter, catching-up)\nwaiting for host:10242 (learner, catching-up)\n");
    }

    @Test
    void aLearnerAndTheMissingVoterItselfMayStopAtOnce() {
        cluster.third = new MemberId(1, 3);
        assertThat(waitToStop("host:10242")).isZero();
        assertThat(cli.err()).isEmpty();

        cluster.thirdRole = "voter";
        assertThat(waitToStop("127.0.0.1:10241")).isZero();
        assertThat(cli.err()).isEmpty();
    }

    @Test
    void anUnknownMemberIsAUsageError() {
        assertThat(waitToStop("host:1")).isEqualTo(2);
        assertThat(cli.err()).contains("no member matches 'host:1'");
    }

    @Test
    void givesUpWhenTheClusterHasNoQuorum(@TempDir Path dir) {
        try (Member member =
                Raft.options().segmentBytes(256 << 10).dataDir(dir.resolve("1")).start(":0")) {
            String address = member.self().address();
            Raft.options()
                    .segmentBytes(256 << 10)
                    .dataDir(dir.resolve("2"))
                    .join(":0", List.of(address))
                    .close();
            CompletableFuture<Void> down = new CompletableFuture<>();
            Member.Subscription terms = member.onTerm(term -> {
                if (term.leader().isEmpty()) {
                    down.complete(null);
                }
            });
            down.join();
            terms.close();
            Cli real = new Cli(PandoFacade.PANDO);

            assertThat(real.run("status", "--via", address, "--wait-to-stop", address, "--timeout", "2s"))
                    .isEqualTo(4);
            assertThat(real.out()).isEmpty();
        }
    }

    @Test
    void waitsForAHaltedVoterThatHasTheWholeLog() {
        AtomicInteger polls = new AtomicInteger();
        cluster.otherMatchIndex = Long.MAX_VALUE;
        cluster.onStatus = () -> cluster.otherState = polls.incrementAndGet() == 1 ? "halted" : "ok";

        assertThat(waitToStop("127.0.0.1:10240")).isZero();
        assertThat(cli.err()).isEqualTo("waiting for 127.0.0.1:10241 (voter, halted)\n");
    }

    @Test
    void aFullDiskEndsTheWaitAfterTheTimeoutExceptInAPreStopHook() {
        String[] command = {"status", "--via", "h:1", "--wait-to-stop", "127.0.0.1:10240", "--timeout", "1ms"};
        cluster.otherMatchIndex = Long.MAX_VALUE;
        cluster.otherState = "disk-full";
        assertThat(cli.run(command)).isEqualTo(1);
        assertThat(cli.err()).contains("a voter's disk is full: 127.0.0.1:10241");

        AtomicInteger polls = new AtomicInteger();
        cluster.onStatus = () -> cluster.otherState = polls.incrementAndGet() < 3 ? "disk-full" : "ok";
        cli.variable("PANDO_ADVERTISE", "127.0.0.1:10240");
        assertThat(cli.run(command)).isZero();
    }
}
