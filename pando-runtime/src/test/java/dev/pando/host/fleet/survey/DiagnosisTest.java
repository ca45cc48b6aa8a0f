package dev.pando.host.fleet.survey;

import static dev.pando.host.fleet.survey.ScriptedFleet.NEW;
import static dev.pando.host.fleet.survey.ScriptedFleet.OLD;
import static dev.pando.host.fleet.survey.ScriptedFleet.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Alarm;
import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.host.fleet.metadata.Succession;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.storage.host.HostFence;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Which troubles a listing of a fleet reports, and which remedies it offers the operator.
 *
 * <p>Each letter is a host of the {@link ScriptedFleet}, so "abc" is three hosts. OLD and NEW are two clusters of its
 * one group. A trouble is written as "kind: remedy, remedy", and a remedy as its action followed by its host and
 * cluster, if it has them: "orphan: backup b OLD, adopt OLD".
 */
final class DiagnosisTest {
    private final ScriptedFleet fleet = new ScriptedFleet();

    @Test
    void surplusReplicaBesideADrainWithoutATargetMayNeedAnotherHost() {
        fleet.run(OLD, "ab");
        fleet.fail(OLD, "c");
        fleet.drained = "b";

        assertThat(fleet.list().troubles())
                .flatExtracting(Trouble::remedies)
                .extracting(Trouble.Remedy::action)
                .containsExactly(Trouble.Action.REBALANCE, Trouble.Action.ADD_HOST);
    }

    @Test
    void alarmsAreListedOnceWithCommandsThatGoToAHostThatReportsThem() {
        fleet.run(OLD, "abc");
        Alarm disputed = new Alarm(Alarm.Kind.DISPUTED, List.of(idOf("a"), idOf("b")), "They differ.", "");
        Alarm outvoted = new Alarm(Alarm.Kind.OUTVOTED, List.of(idOf("c")), "It is wrong.", "");
        fleet.notices.put("b", new Request.Notice("replaying", List.of(disputed)));
        fleet.notices.put("c", new Request.Notice("halted", List.of(disputed, outvoted)));

        GroupListing listing = fleet.list();

        assertThat(listing.troubles())
                .flatExtracting(Trouble::remedies)
                .extracting(Trouble.Remedy::command)
                .containsExactly(
                        "pando dismiss-alarm --group g --via b",
                        "pando replace-state a --yes --group g --via b",
                        "pando replace-state b --yes --group g --via b",
                        "pando replace-state c --yes --group g --via b");
        assertThat(listing.groups().get(0).trouble()).isEqualTo("They differ. It is wrong.");
        assertThat(listing.groups().get(0).replicas())
                .extracting(GroupListing.Replica::memberState)
                .containsExactly("", "replaying", "halted");
    }

    @Test
    void aLostHostIsReplacedThenDrainedThenRemoved() {
        fleet.run(OLD, "abc");
        assertThat(troubles()).isEmpty();

        fleet.down = "c";
        assertThat(troubles()).containsExactly("host-unreachable: start-host c, add-host");

        fleet.hosts = "abcde";
        fleet.down = "ce";
        assertThat(troubles())
                .containsExactly(
                        "host-unreachable: start-host c, drain c", "host-unreachable: start-host e, remove-host e");
    }

    @Test
    void aLostMajorityIsRecoveredOnlyOnce() {
        fleet.run(OLD, "abc");
        fleet.down = "bc";
        fleet.hasQuorum = false;
        assertThat(troubles())
                .containsExactly(
                        "no-metadata-quorum: start-host b, start-host c, rebuild-fleet",
                        "group-down: start-host b, start-host c, recover-host a",
                        "host-unreachable: start-host b, add-host",
                        "host-unreachable: start-host c, add-host");

        fleet.fence(NEW, "a");
        fleet.hasQuorum = true;
        assertThat(troubles())
                .containsExactly(
                        "recovery-pending:",
                        "host-unreachable: start-host b, add-host",
                        "host-unreachable: start-host c, add-host");
    }

    @Test
    void aMajorityOfWipedDisksIsRecoveredByGroup() {
        fleet.run(OLD, "bac");
        fleet.wipe("b");
        fleet.wipe("c");
        assertThat(troubles()).containsExactly("group-down: recover-group a OLD");
    }

    @Test
    void aGroupWithoutASurvivorIsLostOnlyOnceItsHostIsGivenUp() {
        fleet.hosts = "abcd";
        fleet.run(OLD, "d");
        fleet.down = "d";
        assertThat(troubles())
                .containsExactly("group-down: start-host d, remove-host d", "host-unreachable: start-host d, drain d");

        fleet.hosts = "abc";
        assertThat(troubles())
                .containsExactly("group-lost: start-host d, restore, delete OLD", "host-lost: start-host d, drain d");
        assertThat(description(1)).contains("was removed, but groups still have replicas");
    }

    @Test
    void aConflictOffersEachClusterAndDeletesNone() {
        fleet.recordOwner(OLD, "a");
        fleet.recordOwner(NEW, "b");
        fleet.fence(OLD, "a");
        fleet.fence(NEW, "b");
        assertThat(troubles()).containsExactly("group-conflict: adopt OLD, adopt NEW");
    }

    @Test
    void aPredecessorIsKeptEvenIfItsHostsAreNeeded() {
        fleet.run(NEW, "a");
        fleet.successions.put(NEW, new Succession(List.of(OLD), List.of("b", "c"), /* hasServed= */ true));
        assertThat(troubles()).containsExactly("single-voter: ensure");

        fleet.recordOrphan(OLD, "abc");
        fleet.fence(OLD, "bc");
        assertThat(troubles()).containsExactly("single-voter: add-host", "orphan: backup b OLD, adopt OLD");
        assertThat(description(0)).contains("An orphan of this name occupies b, c.", "Orphans");
    }

    @Test
    void aRecoveryMayBeDeletedOnlyIfItNeverServedAndItsSourceWorks() {
        fleet.run(OLD, "bac");
        fleet.recordOrphan(NEW, "c");
        fleet.fence(NEW, "c");
        fleet.successions.put(NEW, new Succession(List.of(OLD), List.of("a", "b"), /* hasServed= */ true));
        assertThat(troubles()).containsExactly("replica-missing: add-host", "orphan: backup c NEW, adopt NEW");
        assertThat(description(0)).contains("An orphan of this name occupies c.");
        assertThat(fleet.list().troubles().get(1).remedies().get(1).condition()).contains("--yes");

        fleet.successions.put(NEW, new Succession(List.of(OLD), List.of("a", "b"), /* hasServed= */ false));
        assertThat(troubles()).containsExactly("replica-missing: delete NEW", "orphan: delete NEW, adopt NEW");

        fleet.wipe("b");
        assertThat(troubles())
                .containsExactly("group-down: recover-group a OLD, adopt NEW", "orphan: backup c NEW, adopt NEW");
    }

    @Test
    void aReplicaOfAWorkingGroupIsResumedOrReplaced() {
        fleet.run(OLD, "abc");
        fleet.fail(OLD, "c");
        assertThat(troubles()).containsExactly("replica-failed: resume c, replace c");

        fleet.wipe("c");
        assertThat(troubles()).containsExactly("replica-missing: replace c, rebalance");
    }

    @Test
    void lostHostsAreRemovedIfOnlyFailedReplicasSurvive() {
        fleet.recordOwner(OLD, "ab");
        fleet.fail(OLD, "a");
        fleet.down = "b";

        assertThat(troubles()).contains("group-down: start-host b, resume a, recover-host a, remove-host b");
    }

    @Test
    void aFencedReplicaIsNotResumed() {
        fleet.recordOwner(OLD, "a");
        fleet.fence(OLD, "a");
        assertThat(troubles()).containsExactly("group-down:", "replica-stopped:");
    }

    @Test
    void aSecondRebuildIsMergedInsteadOfRecoveringItsGroups() {
        fleet.run(OLD, "ab");
        fleet.rebuiltSeparately = "b";
        assertThat(troubles()).containsExactly("second-rebuild: merge b", "group-down:");
    }

    @Test
    void aCopyIsUnfencedOnlyIfItsOriginalIsDown() {
        fleet.fences.put("b", new HostFence(HostFence.Kind.COPY, "c", List.of()));
        assertThat(troubles()).containsExactly("host-fenced: stop-host b");

        fleet.down = "c";
        assertThat(troubles())
                .containsExactly(
                        "host-fenced: stop-host b, unfence b", "host-unreachable: start-host c, remove-host c");
    }

    @Test
    void aCopiedFleetIsNotRebuiltAgain() {
        fleet.hosts = "a";
        fleet.hasQuorum = false;
        fleet.fences.put("a", new HostFence(HostFence.Kind.REBUILT_COPY, "x", List.of()));
        assertThat(troubles()).containsExactly("fleet-is-copy: stop-host a, unfence a");
    }

    @Test
    void anUnknownHostDoesNotReportALostQuorum() {
        fleet.hosts = "a";
        fleet.unknown = "a";
        fleet.hasQuorum = false;
        assertThat(troubles()).containsExactly("host-unknown: restart-host a");
    }

    @Test
    void anUnrelatedHostIsMergedOnlyAsTheLastChoice() {
        fleet.unrelated = "c";
        assertThat(troubles()).containsExactly("host-unrelated: stop-host c, remove-host c, merge c");
    }

    @Test
    void anUnrelatedHostBringsNoGroupToADrainedAddressThatNeverEnrolled() {
        fleet.run(OLD, "ab");
        fleet.fail(NEW, "c");
        fleet.unrelated = "c";
        fleet.enrolling = "c";
        fleet.drained = "c";
        fleet.via = "abc";
        assertThat(troubles()).containsExactly("host-unrelated: stop-host c, remove-host c, merge c");
    }

    @Test
    void theTrashOffersAClusterThatHasNoOtherReplica() {
        fleet.trash.put("c", OLD);
        assertThat(troubles()).containsExactly("trash: backup c OLD, adopt OLD");

        fleet.run(OLD, "ab");
        assertThat(troubles()).containsExactly("trash: backup c OLD");
    }

    private String description(int position) {
        return fleet.list().troubles().get(position).description();
    }

    private List<String> troubles() {
        return fleet.list().troubles().stream().map(DiagnosisTest::describe).toList();
    }

    private static String describe(Trouble trouble) {
        return trouble.kind().label() + ":"
                + trouble.remedies().stream().map(DiagnosisTest::describe).collect(Collectors.joining(","));
    }

    private static String describe(Trouble.Remedy remedy) {
        String cluster =
                remedy.cluster().map(id -> id.equals(OLD) ? " OLD" : " NEW").orElse("");
        return (" " + remedy.action().label() + " " + remedy.host()).stripTrailing() + cluster;
    }
}
