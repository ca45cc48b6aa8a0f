package dev.pando.host.fleet.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.MetadataMachineTest.Replica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * How a fleet's metadata decides which cluster owns a group name, from protocol level 4 on. {@link LedgerInvariants}
 * defines the terms.
 *
 * <p>OLD, NEW and THIRD are clusters of the same group "g", and OLD owns the name when a test starts. Each command
 * passes through its codec, and each state through a snapshot.
 */
final class LedgerTest {
    private static final GroupRecord OLD = MetadataMachineTest.group(new ClusterId(10, 10), 1, "a:1");
    private static final GroupRecord NEW = MetadataMachineTest.group(new ClusterId(20, 20), 1, "a:1");
    private static final GroupRecord THIRD = MetadataMachineTest.group(new ClusterId(30, 30), 1, "a:1");
    private static final Succession RECOVERY =
            new Succession(List.of(OLD.cluster()), List.of("b:1"), /* hasServed= */ false);

    /** The token with which a caller identifies the operation that it submits. */
    private static final long TOKEN = -1;

    private final Replica fleet = fleetWithOldCluster(1);

    private static Replica fleetWithOldCluster(long id) {
        Replica replica = new Replica(id);
        replica.accept(new Command.Upgrade(), found(OLD));
        return replica;
    }

    /** Returns the command that imports a cluster which was found on a host. */
    private static Command found(GroupRecord group) {
        return new Command.Import(
                List.of(new Command.Claim(group, /* mayHaveOwned= */ true, Succession.NONE, Optional.empty())));
    }

    /** Returns the command that imports a recovery of OLD, and asks to depose the given owner, or none if null. */
    private static Command recovered(GroupRecord group, GroupRecord deposed) {
        return new Command.Import(
                List.of(new Command.Claim(group, /* mayHaveOwned= */ false, RECOVERY, Optional.ofNullable(deposed))));
    }

    /** Returns an operator's decision to give the name to a cluster, provided that it has the expected owners. */
    private static Command assign(GroupRecord chosen, ClusterId... expected) {
        return new Command.Assign("g", chosen.cluster(), Set.of(expected));
    }

    private List<ClusterId> owners() {
        return fleet.state().owners("g");
    }

    /** Merges the other fleet into {@link #fleet}. */
    private void absorb(Replica other) {
        other.accept(new Command.Cede(fleet.state().lineage()));
        fleet.accept(new Command.Absorb(other.state()));
    }

    @Test
    void onlyTheLedgersCommandsNeedLevelFour() {
        assertThat(Stream.of(new Command.TakeOver(), new Command.Fenced(1, new Command.Upgrade()), found(OLD))
                        .map(MetadataMachine.TYPE.commands()::requiredProtocolLevel))
                .containsExactly(1, 4, 4);
    }

    @Test
    void firstOfTwoRecoveriesGetsTheNameAndLeavesARecord() {
        fleet.accept(recovered(NEW, OLD), recovered(THIRD, OLD), recovered(THIRD, null));

        assertThat(owners()).containsExactly(NEW.cluster());
        assertThat(fleet.state().superseded("g")).containsExactlyInAnyOrder(OLD.cluster(), THIRD.cluster());
        assertThat(fleet.state().successionOf(NEW.cluster()))
                .isEqualTo(new Succession(List.of(OLD.cluster()), List.of("b:1"), /* hasServed= */ true));
        assertThat(fleet.state().successionOf(THIRD.cluster()).hasServed()).isFalse();
    }

    @Test
    void claimAgainstAnOutdatedRosterIsNotDecided() {
        GroupRecord changed = new GroupRecord("g", OLD.cluster(), false, 9, OLD.members(), "");
        fleet.accept(new Command.Report("a:1", List.of(new Command.Sighting(changed, null))), recovered(NEW, OLD));

        assertThat(fleet.state().named("g")).containsExactly(changed);
    }

    @Test
    void recoveryOfADeletedGroupIsAnOrphan() {
        fleet.accept(new Command.Forget("g", OLD.cluster()), recovered(NEW, null), found(OLD));

        assertThat(fleet.state().named("g")).containsExactly(NEW.asOrphan(true));
    }

    @Test
    void ofTwoOperatorsWhoResolveAConflictOnlyTheFirstSucceeds() {
        fleet.accept(found(NEW));
        assertThat(owners()).containsExactly(OLD.cluster(), NEW.cluster());

        Command first = assign(NEW, OLD.cluster(), NEW.cluster());
        fleet.accept(first, first);

        assertThat(fleet.apply(assign(OLD, OLD.cluster(), NEW.cluster()))).contains("Another caller");
        assertThat(owners()).containsExactly(NEW.cluster());
    }

    @Test
    void absentClusterCountsAsDeletedOnlyIfTombstonesAreMissing() {
        ClusterId issued = fleet.state().lineage().issue(7);
        assertThat(fleet.state().isUnknown("h", issued)).isTrue();

        Ledger ledger = fleet.state().ledger().orElseThrow().copy();
        // One tombstone too many evicts the oldest.
        IntStream.rangeClosed(0, Ledger.MAX_TOMBSTONES)
                .forEach(number -> ledger.addTombstone(new ClusterId(-1, number)));

        assertThat(ledger.tombstones()).hasSize(Ledger.MAX_TOMBSTONES);
        assertThat(fleet.state().withLedger(ledger).isDeleted("h", issued)).isTrue();
    }

    @Test
    void deletionBeforeTheUpgradeStaysInEffect() {
        Replica upgraded = new Replica(2);
        upgraded.accept(
                new Command.Report("a:1", List.of(new Command.Sighting(OLD, null))),
                new Command.Forget("g", OLD.cluster()),
                new Command.Upgrade(),
                found(OLD));

        assertThat(upgraded.state().groups()).isEmpty();
    }

    @Test
    void cancelledRestoreReturnsTheNameToTheLostCluster() {
        fleet.accept(new Command.Submit(
                TOKEN, Goal.restore(Map.of("g", new Goal.Upload(1, List.of("a:1"), 0)), 1, Set.of(OLD.cluster()))));
        assertThat(owners()).isEmpty();

        fleet.accept(new Command.Cancel(TOKEN));

        assertThat(owners()).containsExactly(OLD.cluster());
    }

    @Test
    void rebuildDuringARestoreReturnsTheNameToTheLostCluster() {
        fleet.accept(new Command.Submit(
                TOKEN, Goal.restore(Map.of("g", new Goal.Upload(1, List.of("a:1"), 0)), 1, Set.of(OLD.cluster()))));
        Replica rebuilt = new Replica(2);

        rebuilt.accept(new Command.Rebuild(Origin.NONE, fleet.state().excerpt(List.of("g"))));

        assertThat(rebuilt.state().owners("g")).containsExactly(OLD.cluster());
    }

    @Test
    void clusterCannotBeAdoptedWhileItsFilesAreBeingDeleted() {
        fleet.accept(new Command.Submit(TOKEN, Goal.deletion(List.of("g"))));

        assertThat(fleet.apply(assign(OLD))).contains("is being deleted");
        assertThat(owners()).isEmpty();
    }

    @Test
    void mergeEndsTheDeletionOfAClusterThatTheOtherFleetUses() {
        fleet.accept(new Command.Submit(TOKEN, Goal.deletion(List.of("g"))));

        absorb(fleetWithOldCluster(2));

        assertThat(owners()).containsExactly(OLD.cluster());
        assertThat(fleet.state().isBeingDeleted(OLD.cluster())).isFalse();
    }

    @Test
    void missedAdoptionIsAConflictOnlyUntilAnOperatorHasDecided() {
        Command adopted = new Command.Import(List.of(
                new Command.Claim(NEW, /* mayHaveOwned= */ true, RECOVERY.replacing(List.of()), Optional.empty())));
        fleet.accept(recovered(NEW, null), adopted);
        assertThat(owners()).containsExactly(OLD.cluster(), NEW.cluster());

        fleet.accept(assign(OLD, OLD.cluster(), NEW.cluster()), adopted);

        assertThat(owners()).containsExactly(OLD.cluster());
    }

    @Test
    void removedHostIsRecordedUntilItReturns() {
        fleet.accept(new Command.RemoveHost("a:1"));
        assertThat(fleet.state().ledger().orElseThrow().lostHosts())
                .extracting(HostRecord::id)
                .containsExactly(new MemberId(1, 1));
        assertThat(fleet.state().isLost(OLD)).isTrue();

        fleet.accept(new Command.Register("a:1", new MemberId(1, 1), ""));

        assertThat(fleet.state().ledger().orElseThrow().lostHosts()).isEmpty();
    }

    @Test
    void rebuildKeepsNamesOrphansTombstonesAndUnfinishedCreations() {
        ClusterId bound = fleet.state().lineage().issue(5);
        fleet.accept(
                recovered(NEW, OLD),
                new Command.Forget("gone", THIRD.cluster()),
                new Command.Bind("h", bound, 0, "a:1"));
        Replica rebuilt = new Replica(2);

        rebuilt.accept(new Command.Rebuild(new Origin(List.of("a:1"), List.of(), false), fleet.state()));

        assertThat(rebuilt.state().named("g")).containsExactlyInAnyOrder(NEW, OLD.asOrphan(true));
        assertThat(rebuilt.state().owners("h")).containsExactly(bound);
        assertThat(rebuilt.state().isDeleted("gone", THIRD.cluster())).isTrue();
    }

    @Test
    void mergeFollowsTheOnlyRecoveryOfAGroup() {
        Replica other = fleetWithOldCluster(2);
        other.accept(recovered(NEW, OLD));

        absorb(other);

        assertThat(owners()).containsExactly(NEW.cluster());
    }

    @Test
    void mergeOfOppositeDecisionsIsAConflict() {
        Replica other = fleetWithOldCluster(2);
        other.accept(recovered(NEW, OLD));
        fleet.accept(recovered(NEW, OLD), assign(OLD, NEW.cluster()));

        absorb(other);

        assertThat(owners()).containsExactlyInAnyOrder(OLD.cluster(), NEW.cluster());
    }

    @Test
    void fleetsThatInviteEachOtherAreNeverBothDissolved() {
        Replica higher = fleetWithOldCluster(2);
        Lineage higherLineage = higher.state().lineage();
        fleet.accept(new Command.Invite("b:1", higherLineage.id()));
        higher.accept(new Command.Invite("c:1", fleet.state().lineage().id()));

        assertThat(fleet.apply(new Command.Cede(higherLineage))).contains("is absorbing another");
        absorb(higher);
        assertThat(fleet.apply(new Command.Cede(higherLineage))).contains("has already absorbed");
    }

    @Test
    void establishedFleetIsNotDissolvedWithoutARequest() {
        assertThat(fleet.apply(new Command.Dissolve(new Replica(2).state().lineage(), Set.of())))
                .contains(Lineage.ESTABLISHED);
    }
}
