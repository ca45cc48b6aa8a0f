package dev.pando.campaigns.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClusterReplacedException;
import dev.pando.NotDoneException;
import dev.pando.Peer;
import dev.pando.Recovery;
import dev.pando.RemovedException;
import dev.pando.client.ThreadlessClient;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.core.membership.MemberId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what happens after a recovery when members of the predecessor run too. */
@Tag("slow")
final class ReturningMembersTest extends RecoveryScenario {
    @Test
    void memberThatJoinedLaterStopsAMajorityThatDoesNotKnowItsAddress() {
        a.stop();
        a.machine.move(); // to a new address
        stopAllAndRecover(a);
        Node later = addMember();
        a.stop();
        later.stop();
        start(later, b, c);

        assertDisplaced("replaced by " + a.generation, b, c);
    }

    @Test
    void displacedDataCanBeRecovered() {
        stopAllAndRecover(a);
        start(b);
        try (Recovery plan = b.openRecovery(Node.DATA)) {
            assertThat(plan.displacedBy()).contains(a.generation.cluster);
            assertThat(plan.givenUp()).extracting(Peer::address).containsExactlyInAnyOrder(a.address(), c.address());
        }

        stopAllAndRecover(b);

        assertThat(b.canCommit()).isTrue();
    }

    @Test
    void recoveryBesideARunningMajorityStopsAtItsFirstStart() {
        operator.commands.recover(a);
        passSeconds(5);

        assertDisplaced(oldCluster + ", which is still running", a);
        assertThat(site.nodes(Node::canCommit)).containsExactly(b, c);
    }

    @Test
    void newClientAndEmptyMemberChooseTheSuccessorOfAMajorityThatCannotKnowOfIt() {
        stopAllAndRecover(c);
        separate(c, a, b);
        start(a, b);
        KnownAddresses addresses = via(a, b, c);

        assertThat(failureOfRead(client(addresses))).isNull();
        assertThat(addresses.cluster()).isEqualTo(c.generation.cluster);
        assertThat(a.canCommit()).isTrue();
        Node joined = addMember();
        assertThat(joined.generation).isSameAs(c.generation);
    }

    @Test
    void clientThatHasMetTheSuccessorNeverGoesBack() {
        ThreadlessClient client = client(via(a, b, c));
        assertThat(failureOfRead(client)).isNull();
        stopAllAndRecover(a);
        assertThat(failureOfRead(client)).isInstanceOf(ClusterReplacedException.class);
        a.stop();
        start(b, c);

        assertThat(b.canCommit()).isTrue();
        assertThat(failureOfRead(client)).isInstanceOf(ClusterReplacedException.class);
    }

    @Test
    void clientOfTwoRecoveriesFailsAndNamesBoth() {
        stopAllAndRecover(a);
        stopAllAndRecover(b);
        start(a);

        assertThat(failureOfRead(client(via(a, b))))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll(a.generation.cluster + " at " + a, b.generation.cluster + " at " + b);
    }

    @Test
    void clientDoesNotChooseAnUnrelatedClusterWhileAKnownSuccessorIsDown() {
        operator.backUp();
        stopAllAndRecover(a);
        separate(a, b, c);
        Node unrelated = site.add();
        operator.commands.restore(unrelated);
        start(b, c);
        ThreadlessClient client = client(via(unrelated, a, b));
        assertThat(failureOfRead(client)).isInstanceOf(NotDoneException.class);

        a.stop();
        passSeconds(5);

        assertThat(failureOfRead(client)).hasMessageContainingAll(oldCluster + " at " + b, "at " + unrelated);
    }

    @Test
    void clientPrefersARestoredClusterUnlessTheBackupsSourceHasAMajority() {
        operator.backUp();
        List.of(b, c).forEach(Node::stop);
        Node restored = site.add();
        operator.commands.restore(restored);
        passSeconds(5);
        KnownAddresses addresses = via(a, b, restored);
        assertThat(failureOfRead(client(addresses))).isNull();
        assertThat(addresses.cluster()).isEqualTo(restored.generation.cluster);

        start(b);

        assertThat(failureOfRead(client(via(a, b, restored)))).isInstanceOf(NotDoneException.class);
    }

    @Test
    void removedMemberStopsAlthoughNewMembersHaveAllAddressesThatItKnows() {
        a.stop();
        passSeconds(5);
        site.add().join(a.status.self());
        passSeconds(10);
        for (Node node : List.of(b, c)) {
            MemberId replaced = node.status.self();
            node.wipe();
            passSeconds(5);
            node.join(replaced);
            passSeconds(10);
        }

        start(a);

        assertThat(a.failure).isInstanceOf(RemovedException.class);
    }

    @Test
    void copyStopsAtItsFirstStartIfItReachesOneMemberThatCanCommit() {
        Node copy = copyOf(a);
        a.stop();
        passSeconds(5);
        separate(copy, c);

        operator.commands.recover(copy);
        passSeconds(5);

        assertDisplaced(oldCluster + ", which is still running", copy);
        assertThat(site.nodes(Node::canCommit)).containsExactly(b, c);
    }

    @Test
    void clientChoosesARecoveredCopyWhileItsPredecessorRunsWithoutTheOriginal() {
        Node copy = copyOf(a);
        stopAllAndRecover(copy);
        separate(copy, b, c);
        start(b, c);
        KnownAddresses addresses = via(b, copy);

        assertThat(failureOfRead(client(addresses))).isNull();
        assertThat(addresses.cluster()).isEqualTo(copy.generation.cluster);
    }

    @Test
    void membersThatACopyHasDisplacedNameTheRemedyThatKeepsTheirWrites() {
        Node copy = copyOf(a);
        CompletableFuture<byte[]> write = client(via(b)).submit(IdSet.DATA, (long) WRITTEN_ID);
        passSeconds(3);
        assertThat(write).isCompleted();
        stopAllAndRecover(copy);
        start(b, c);
        assertDisplaced("`pando recover`", b, c);

        copy.stop();
        stopAllAndRecover(b);

        assertThat(idsAt(b)).contains(WRITTEN_ID);
    }

    @Test
    void clientDoesNotTrustACopyWhoseOriginalRunsAtAnAddressThatItWasNotGiven() {
        Node copy = copyOf(a);
        stopAllAndRecover(copy);
        separate(copy, a, b, c);
        start(a, b, c);

        assertThat(failureOfRead(client(via(copy, b))))
                .hasMessageContainingAll(oldCluster.toString(), copy.generation.cluster.toString());
    }
}
