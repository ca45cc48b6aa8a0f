package dev.pando.campaigns.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.NotDoneException;
import dev.pando.client.connection.KnownAddresses;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the recoveries for which the operator has given up the old cluster, or has declared a clone. */
@Tag("slow")
final class DeclaredRecoveryTest extends RecoveryScenario {
    @ParameterizedTest
    @ValueSource(strings = {"abc", "a bc", "bc a", "b a c"})
    void givenUpSiteStopsInWhicheverOrderItReturns(String order) {
        List<Node> newSite = failOver(Declaration.GIVE_UP_OLD);

        startInOrder(order);

        assertDisplaced("replaced by " + newSite.get(0).generation, a, b, c);
        assertThat(site.nodes(Node::canCommit)).isEqualTo(newSite);
        assertThat(site.nodes(Node::showsAlarm)).isEmpty();
    }

    @Test
    void givenUpClusterStopsAlthoughItHasALeaderAndNewAddresses() {
        List<Node> newSite = failOver(Declaration.GIVE_UP_OLD);
        newSite.forEach(Node::stop);
        a.machine.move();
        start(a, b, c);
        passSeconds(5);
        assertThat(site.nodes(Node::canCommit)).containsExactly(a, b, c);

        start(newSite.toArray(Node[]::new));
        passSeconds(5);

        assertDisplaced("replaced by " + newSite.get(0).generation, a, b, c);
    }

    @Test
    void clientChoosesTheSuccessorOfAGivenUpClusterThatCannotKnowOfIt() {
        Node copy = copyOf(a);
        stopAllAndRecover(copy, Declaration.GIVE_UP_OLD);
        separate(copy, a, b, c);
        start(a, b, c);
        KnownAddresses addresses = via(a, b, copy);

        assertThat(failureOfRead(client(addresses))).isNull();
        assertThat(addresses.cluster()).isEqualTo(copy.generation.cluster);
    }

    @Test
    void givingUpARunningClusterTakesASecondRecovery() {
        Node copy = copyOf(a);
        operator.commands.recover(copy, Declaration.GIVE_UP_OLD);
        passSeconds(5);
        assertDisplaced(oldCluster + ", which is still running", copy);
        assertThat(site.nodes(Node::canCommit)).containsExactly(a, b, c);

        operator.commands.recover(copy, Declaration.GIVE_UP_OLD);
        passSeconds(5);

        assertDisplaced("replaced by " + copy.generation, a, b, c);
        assertThat(copy.canCommit()).isTrue();
    }

    @Test
    void undeclaredRepetitionOfAStoppedRecoveryStopsAgain() {
        Node copy = copyOf(a);
        operator.commands.recover(copy);
        passSeconds(5);

        operator.commands.recover(copy);
        passSeconds(5);

        assertDisplaced(oldCluster + ", which is still running", copy);
        assertThat(site.nodes(Node::canCommit)).containsExactly(a, b, c);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cloneRunsBesideItsOriginalAndConnectsToNoOldAddress(boolean keepsName) {
        Node clone = copyOf(a);
        clone.peers = List.of(clone);
        clone.borrowedAddress = keepsName ? a.address() : null;

        // The oracle fails the test if the clone connects to an old address.
        operator.commands.recover(clone, Declaration.CLONE);
        passSeconds(10);
        restart(clone, a);

        assertThat(site.nodes(Node::canCommit)).containsExactly(a, b, c, clone);
        assertThat(site.nodes(Node::showsAlarm)).isEmpty();
    }

    @Test
    void memberThatJoinsACloneConnectsToNoOldAddressWheneverItCrashes() {
        Node clone = copyOf(a);
        clone.peers = List.of(clone);
        operator.commands.recover(clone, Declaration.CLONE);
        passSeconds(3);
        Node joiner = site.add();
        joiner.peers = List.of(clone, joiner);

        for (int uptimeMs = 2; uptimeMs < 100; uptimeMs += 2) {
            joiner.start();
            world.time().runFor(uptimeMs * 1_000_000L);
            site.observe();
            joiner.machine.crash();
        }
        start(joiner);

        assertThat(joiner.generation).isSameAs(clone.generation);
        assertThat(joiner.canCommit()).isTrue();
    }

    @Test
    void cloneStopsNoMemberThatReturnsWithoutTheOriginal() {
        Node clone = copyOf(a);
        stopAllAndRecover(clone, Declaration.CLONE);

        start(b, c);
        passSeconds(5);

        assertThat(site.nodes(Node::canCommit)).containsExactly(b, c, clone);
        assertThat(failureOfRead(client(via(b, clone)))).isInstanceOf(NotDoneException.class);
    }

    @Test
    void cloneOfARecoveredClusterForgetsThatClustersPredecessor() {
        stopAllAndRecover(a, Declaration.GIVE_UP_OLD);
        Node clone = copyOf(a);
        a.stop();
        operator.commands.recover(clone, Declaration.CLONE);

        start(b, c);
        passSeconds(5);

        assertThat(site.nodes(Node::canCommit)).containsExactly(b, c, clone);
    }
}
