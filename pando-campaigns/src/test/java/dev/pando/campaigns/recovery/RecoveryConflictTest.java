package dev.pando.campaigns.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Alarm;
import dev.pando.NotDoneException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the undeclared recoveries whose original, the member a, runs again in the old cluster. */
@Tag("slow")
final class RecoveryConflictTest extends RecoveryScenario {
    /** Fails over without a declaration, and lets the whole old site return. Returns the new site. */
    private List<Node> conflict() {
        List<Node> newSite = failOver(Declaration.NONE);
        startInOrder("a bc");
        assertAllServeWithTheAlarm();
        return newSite;
    }

    private void assertAllServeWithTheAlarm() {
        assertThat(site.nodes(Node::canCommit)).isEqualTo(site.nodes());
        assertConflictShowsOn(site.nodes());
    }

    private static void assertConflictShowsOn(List<Node> nodes) {
        for (Node node : nodes) {
            assertThat(node.serving().briefStatus().alarms())
                    .as("the alarms of %s", node)
                    .extracting(Alarm::kind)
                    .containsExactly(Alarm.Kind.RECOVERY_CONFLICT);
        }
    }

    private void await(CompletableFuture<?> command) {
        passSeconds(5);
        assertThat(command).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"abc", "a bc", "a b c", "ab c"})
    void oldSiteThatReturnsWithTheOriginalStopsNeitherCluster(String order) {
        List<Node> newSite = failOver(Declaration.NONE);
        CompletableFuture<byte[]> write = client(via(newSite.get(0))).submit(IdSet.DATA, (long) WRITTEN_ID);
        await(write);

        startInOrder(order);
        passSeconds(10);

        assertAllServeWithTheAlarm();
        assertThat(idsAt(newSite.get(1))).contains(WRITTEN_ID);
    }

    @Test
    void membersThatReturnBeforeTheOriginalStopButTheOriginalDoesNot() {
        List<Node> newSite = failOver(Declaration.NONE);

        startInOrder("bc a");

        assertDisplaced("replaced by " + newSite.get(0).generation, b, c);
        assertConflictShowsOn(List.of(a));
        assertConflictShowsOn(newSite);
        assertThat(site.nodes(Node::canCommit)).isEqualTo(newSite);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rehearsalThatLaterBootsBesideProductionStopsNothing(boolean keepsName) {
        Node copy = copyOf(a);
        copy.borrowedAddress = keepsName ? a.address() : null;
        stopAllAndRecover(copy);
        copy.stop();
        start(a, b, c);
        await(client(via(b)).submit(IdSet.DATA, (long) WRITTEN_ID));

        start(copy);
        passSeconds(10);

        assertAllServeWithTheAlarm();
        assertThat(idsAt(a)).contains(WRITTEN_ID);
    }

    @Test
    void earlierCopyOfAMemberThatWasRecoveredInPlaceRaisesTheAlarm() {
        Node.Image before = a.image();
        stopAllAndRecover(a);
        addMember();
        addMember();
        a.load(before);

        startInOrder("a bc");

        assertAllServeWithTheAlarm();
    }

    @Test
    void conflictOutlastsRestartsAndTheAbsenceOfTheOriginal() {
        List<Node> newSite = conflict();

        a.stop();
        restart(b, c);
        restart(newSite.toArray(Node[]::new));
        passSeconds(10);
        start(a);

        assertAllServeWithTheAlarm();
    }

    @Test
    void memberThatWasDownLearnsOfTheConflictFromAPeerWhileTheOriginalIsDown() {
        failOver(Declaration.NONE);
        start(a, b);
        a.stop();

        start(c);
        passSeconds(5);

        assertConflictShowsOn(List.of(b, c));
    }

    @Test
    void membersThatReturnAfterTheOriginalHasGoneDoNotServeWithoutAnAlarm() {
        List<Node> newSite = failOver(Declaration.NONE);
        start(a);
        a.stop();

        start(b, c);

        assertDisplaced("replaced by " + newSite.get(0).generation, b, c);
    }

    @Test
    void newClientAndEmptyMemberThatReachBothSidesFail() {
        Node recovered = conflict().get(0);

        assertThat(failureOfRead(client(via(recovered, b))))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll(oldCluster.toString(), recovered.generation.cluster.toString());
        assertThat(addMember().generation).isNull();
    }

    @Test
    void newClientThatReachesBothSidesFailsWhileTheOriginalIsDown() {
        Node recovered = conflict().get(0);
        a.stop();

        assertThat(failureOfRead(client(via(recovered, b)))).isInstanceOf(NotDoneException.class);
    }

    @Test
    void givingUpThroughAnyMemberStopsTheOldClusterAndEndsTheAlarm() {
        List<Node> newSite = conflict();

        await(operator.commands.giveUpOld(newSite.get(2)));

        assertDisplaced("replaced by " + newSite.get(0).generation, a, b, c);
        assertThat(site.nodes(Node::canCommit)).isEqualTo(newSite);
        assertThat(site.nodes(Node::showsAlarm)).isEmpty();
    }

    @Test
    void givingUpReachesAMemberThatWasDownAndOutlastsItsRestart() {
        List<Node> newSite = conflict();
        Node late = newSite.get(1);
        List.of(a, b, c, late).forEach(Node::stop);
        passSeconds(5);
        await(operator.commands.giveUpOld(newSite.get(2)));
        start(late);
        newSite.forEach(Node::stop);

        start(late, a, b, c);

        assertDisplaced("replaced by " + late.generation, a, b, c);
        assertThat(late.showsAlarm()).isFalse();
    }

    @Test
    void stoppingTheNewClusterAndDismissingEndsTheAlarmOnAllOldMembers() {
        conflict().forEach(Node::stop);

        await(operator.commands.dismissAlarm(b));
        restart(a, b, c);

        assertThat(site.nodes(Node::canCommit)).containsExactly(a, b, c);
        assertThat(site.nodes(Node::showsAlarm)).isEmpty();
    }

    @Test
    void onlyADeclarationStopsMembersAfterTheirAlarmWasDismissed() {
        List<Node> newSite = conflict();
        await(operator.commands.dismissAlarm(b));
        a.stop();
        restart(b, c);
        passSeconds(10);
        assertThat(site.nodes(Node::canCommit)).contains(b, c);

        await(operator.commands.giveUpOld(newSite.get(0)));

        assertDisplaced("replaced by " + newSite.get(0).generation, b, c);
    }

    @Test
    void givingUpStopsAnOriginalThatWasFoundAtANewAddress() {
        List<Node> newSite = failOver(Declaration.NONE);
        Node neighbour = newSite.get(2);
        neighbour.stop();
        a.machine.swapAddresses(neighbour.machine);
        startInOrder("a bc");
        start(neighbour);
        b.stop();
        c.stop();
        restart(a);
        assertConflictShowsOn(List.of(a, newSite.get(0)));

        await(operator.commands.giveUpOld(newSite.get(0)));

        assertDisplaced("replaced by " + newSite.get(0).generation, a);
    }

    @Test
    void memberLearnsOfTheConflictInAnOldClusterWithoutALeader() {
        Node d = addMember();
        Node e = addMember();
        Node copy = copyOf(a);
        List.of(a, b).forEach(node -> node.peers = List.of(a, b));
        d.stop();
        e.stop();
        stopAllAndRecover(copy);

        startInOrder("a b");

        assertConflictShowsOn(List.of(a, b, copy));
    }
}
