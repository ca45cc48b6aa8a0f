package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.MemberId;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members and clients transfer leadership and remove members, on real sockets and files. */
@Tag("real-clock")
@Tag("slow")
final class TransferAndRemovalTest {

    private static final RaftOptions OPTIONS = TestOptions.realClock().segmentBytes(256 << 10);

    @TempDir
    Path dir;

    private final List<Member> members = new ArrayList<>();

    @BeforeEach
    void startCluster() {
        members.add(OPTIONS.dataDir(dir.resolve("0")).start(":0"));
        String seed = members.get(0).self().address();
        for (int i = 1; i < 3; i++) {
            members.add(OPTIONS.dataDir(dir.resolve("" + i)).join(":0", List.of(seed)));
        }
    }

    @AfterEach
    void close() {
        members.forEach(Member::close);
    }

    /** Returns the leader once every member has heard from it. */
    private Member leader() {
        members.forEach(member -> member.sync().barrier());
        return members.stream().filter(Member::isLeader).findFirst().orElseThrow();
    }

    @SuppressWarnings("ReferenceEquality")
    private Member follower() {
        Member leader = leader();
        return members.stream().filter(member -> member != leader).findFirst().orElseThrow();
    }

    private static PandoClient connect(Member member) {
        return PandoClient.connect(List.of(member.self().address()));
    }

    @Test
    void repeatedTransfersNeitherLoseNorDuplicateAppends() {
        try (PandoClient client = connect(members.get(2))) {
            List<CompletableFuture<Appended>> appends = new ArrayList<>();
            List<String> sent = new ArrayList<>();
            for (int round = 0; round < 6; round++) {
                for (int i = 0; i < 300; i++) {
                    String text = "round " + round + ", line " + i;
                    sent.add(text);
                    appends.add(
                            i % 4 == 3
                                    ? client.appendAsync(text.getBytes(UTF_8))
                                    : members.get(i % 4).log().appendAsync(text.getBytes(UTF_8)));
                }
                Member target = members.get((members.indexOf(leader()) + 1) % 3);
                Member requester = members.get(round % 3);
                requester.transferLeadership(target.self().id());
                assertThat(requester.term().leader()).contains(target.self());
            }
            appends.forEach(CompletableFuture::join);
            assertThat(GrowingTest.read(members.get(0), sent.size())).containsExactlyInAnyOrderElementsOf(sent);
        }
    }

    @Test
    void leaderTransfersLeadershipBeforeCloseReturns() {
        Member closing = leader();
        long term = closing.term().number();
        closing.close();
        members.remove(closing);
        Member successor = leader();
        assertThat(successor.term().number()).as("the term after one election").isEqualTo(term + 1);
        successor.close(); // transfers again, because a quorum remains
        members.remove(successor);
        Member last = members.get(0);
        CompletableFuture<Term> led = new CompletableFuture<>();
        last.onTerm(current -> {
            if (current.leader().equals(Optional.of(last.self()))) {
                led.complete(current);
            }
        });
        assertThat(led)
                .succeedsWithin(RealClock.TIMEOUT)
                .extracting(Term::number)
                .isEqualTo(term + 2);
    }

    @Test
    void clientListsMembersAndTransfersLeadership() {
        Member target = follower();
        try (PandoClient client = connect(follower())) {
            Members before = client.members();
            assertThat(before.roster().voters())
                    .containsExactlyInAnyOrderElementsOf(
                            members.stream().map(Member::self).toList());
            assertThat(before.roster().learners()).isEmpty();
            assertThat(before.status().leader()).contains(leader().self().id());

            client.transferLeadership(target.self().id());
            assertThat(client.members().status().leader())
                    .contains(target.self().id());

            client.transferLeadership();
            assertThat(client.members().status().leader())
                    .isPresent()
                    .isNotEqualTo(
                            before.status().leader().map(id -> target.self().id()));
            assertThatThrownBy(() -> client.transferLeadership(new MemberId(1, 2)))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageStartingWith(
                            "Leadership was not transferred: The transfer target must be a voter other than the "
                                    + "leader, but was ");
        }
    }

    @Test
    void closedClientRejectsAdminOperations() {
        PandoClient client = connect(leader());
        client.close();
        MemberId id = follower().self().id();
        assertThatThrownBy(() -> client.remove(id)).isInstanceOf(ClosedException.class);
        assertThatThrownBy(() -> client.transferLeadership()).isInstanceOf(ClosedException.class);
        assertThatThrownBy(() -> client.transferLeadershipAsync(id).join()).hasCauseInstanceOf(ClosedException.class);
        assertThatThrownBy(() -> client.members()).isInstanceOf(ClosedException.class);
    }

    @Test
    void stoppedMemberCanBeRemovedButTheLastVoterCannot() {
        Member gone = follower();
        MemberId id = gone.self().id();
        gone.close();
        members.remove(gone);
        try (PandoClient client = connect(leader())) {
            client.remove(id);
            client.remove(id);
            assertThat(client.members().roster().voters()).hasSize(2);
            client.append("afterwards".getBytes(UTF_8));
        }
        Member requester = follower();
        requester.remove(id);
        assertThatThrownBy(() -> requester.remove(requester.self().id()))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("leave()");
        requester.leave();
        members.remove(requester);
        MemberId last = leader().self().id();
        try (PandoClient client = connect(leader())) {
            assertThatThrownBy(() -> client.remove(last))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessage("Member " + last.brief()
                            + " was not removed: The last voter can't be removed or demoted to a replica.");
        }
    }

    /** The first appends complete as one batch, so the batcher holds the last append while it waits for more. */
    @Test
    void appendMadeBeforeLeaveCompletes() {
        Member leaving = members.get(2);
        List<CompletableFuture<Appended>> together = Stream.generate(
                        () -> leaving.log().appendAsync("together".getBytes(UTF_8)))
                .limit(8)
                .toList();
        together.forEach(CompletableFuture::join);
        CompletableFuture<Appended> last = leaving.log().appendAsync("last".getBytes(UTF_8));
        CompletableFuture<Void> left = leaving.leaveAsync();
        assertThat(last.join().index()).isGreaterThan(together.get(7).join().index());
        left.join();
    }

    @Test
    void closeEndsATransferInFlightAndRejectsLaterOperations() {
        Member requester = leader();
        CompletableFuture<Void> transfer =
                requester.transferLeadershipAsync(follower().self().id());
        requester.close();
        transfer.orTimeout(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .handle((done, failure) -> failure)
                .thenAccept(failure -> assertThat(failure == null || failure instanceof OutcomeUnknownException)
                        .isTrue())
                .join();
        assertThatThrownBy(() -> requester.transferLeadershipAsync().join())
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(ClosedException.class);
        assertThatThrownBy(() -> requester.remove(new MemberId(1, 2))).isInstanceOf(ClosedException.class);
    }

    @Test
    void interruptedTransferFailsWithOutcomeUnknown() {
        Member leader = leader();
        Thread.currentThread().interrupt();

        assertThatThrownBy(leader::transferLeadership).isInstanceOf(OutcomeUnknownException.class);
        assertThat(Thread.interrupted()).isTrue();
    }
}
