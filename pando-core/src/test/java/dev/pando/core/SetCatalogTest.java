package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.D;
import static dev.pando.core.Fixture.E;
import static dev.pando.core.Fixture.appended;
import static dev.pando.core.Fixture.joint;
import static dev.pando.core.Fixture.server;
import static dev.pando.core.Fixture.voters;
import static dev.pando.core.Fixture.withLearner;
import static dev.pando.core.Fixture.withReplicas;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.Outcome.Reason;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The catalog of state machines, which changes like any other part of the configuration. */
class SetCatalogTest {
    private static final CatalogEntry MAP = new CatalogEntry("map", "pando/map", false);
    private static final CatalogEntry OLD = new CatalogEntry("old", "", true);
    private static final List<CatalogEntry> CATALOG = List.of(MAP, OLD);
    private static final Configuration THREE = voters(A, B, C);

    @Test
    void catalogIsSetByAnEntryThatChangesNothingElse() {
        Member member = Member.leading(THREE.atLevel(2));
        member.core.step(new Event.SetCatalog(9, CATALOG));
        assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(9, 3, 2, false));
        assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(3, listed(THREE)));
    }

    @Test
    void theSameCatalogInAnyOrderAppendsNothing() {
        Member member = Member.leading(listed(THREE));
        member.core.step(new Event.SetCatalog(9, List.of(OLD, MAP)));
        assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(9, 1, 1, false));
        assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(1, listed(THREE)));
    }

    @Test
    void raisingTheLevelSetsTheCatalogInTheSameEntry() {
        Member member = Member.leading(THREE);
        member.core.step(new Event.RaiseLevel(9, 2, Set.of(B, C), CATALOG));
        assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(9, 3, 2, false));
        assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(3, listed(THREE)));
    }

    @Test
    void raisingToALevelAlreadyReachedKeepsTheCatalog() {
        Member member = Member.leading(listed(THREE));
        member.core.step(new Event.RaiseLevel(9, 2, Set.of(B, C), List.of(MAP)));
        assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(9, 1, 1, false));
        assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(1, listed(THREE)));
    }

    @Test
    void onlyALeaderSetsTheCatalog() {
        assertRejected(Member.following(B, A, C), Reason.NOT_LEADER, "This member is not the leader.");
    }

    @Test
    void level1HasNoCatalog() {
        assertRejected(
                Member.leading(THREE),
                Reason.IMPOSSIBLE,
                "The cluster is at protocol level 1, which has no catalog of state machines. Upgrade all members, and"
                        + " raise or unset maxProtocolLevel.");
    }

    @Test
    void catalogChangeWaitsForAnEntryOfTheLeadersTerm() {
        Member member = Member.withLog(A, THREE.atLevel(2), 1);
        member.elect();
        assertRejected(member, Reason.NOT_READY, "The leader has not committed an entry of its own term yet.");
    }

    @Test
    void catalogChangeWaitsForALeadershipTransfer() {
        Member member = Member.leading(THREE.atLevel(2));
        member.core.step(new Event.Transfer(8, B));
        member.drain();
        assertRejected(member, Reason.TRANSFERRING, "A leadership transfer is in progress.");
    }

    @Test
    void onlyOneChangeRunsAtATime() {
        String pending = "Another membership change is in progress: the configuration at index 3 is not committed yet.";
        Member adding = Member.leading(THREE.atLevel(2));
        adding.reconfigure(new Change.AddReplica(server(D)));
        adding.drain();
        assertRejected(adding, Reason.CHANGE_PENDING, pending);

        Member setting = Member.leading(THREE.atLevel(2));
        setting.core.step(new Event.SetCatalog(8, CATALOG));
        setting.drain();
        assertRejected(setting, Reason.CHANGE_PENDING, pending);
        assertRejected(setting, new Event.Readdress(9, new Server(B, "moved:1")), Reason.CHANGE_PENDING, pending);
    }

    @Test
    void everySingleMembershipChangeKeepsTheCatalog() {
        Configuration before = withReplicas(THREE, D);
        assertStep(before, new Change.AddLearner(server(E)), withReplicas(withLearner(THREE, E), D));
        assertStep(before, new Change.AddReplica(server(E)), withReplicas(THREE, D, E));
        assertStep(before, new Change.Promote(D), voters(A, B, C, D));
        assertStep(before, new Change.Demote(C), withReplicas(voters(A, B), C, D));
        assertStep(before, new Change.Remove(C), withReplicas(voters(A, B), D));
    }

    @Test
    void addressChangeKeepsTheCatalog() {
        Member member = Member.leading(listed(THREE));
        Server moved = new Server(B, "moved:1");
        member.core.step(new Event.Readdress(9, moved));
        assertThat(member.core.configuration())
                .isEqualTo(new ConfigurationAt(3, listed(Configuration.of(server(A), moved, server(C)))));
    }

    @Test
    void jointConsensusKeepsTheCatalog() {
        Member member = Member.leading(listed(THREE));
        member.reconfigure(new Change.Remove(B), new Change.Remove(C));
        assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(3, listed(joint(THREE, voters(A)))));
        acknowledge(member, 3, B, C);
        assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(4, listed(voters(A))));
    }

    @Test
    void aCatalogAtItsLimitsIsAccepted() {
        List<CatalogEntry> largest = catalog(4_096, 123);
        Member member = Member.leading(THREE.atLevel(2));
        member.core.step(new Event.SetCatalog(9, largest));
        assertThat(member.core.configuration())
                .isEqualTo(new ConfigurationAt(3, THREE.atLevel(2).withMachines(largest)));
    }

    @Test
    void aCatalogBeyondItsLimitsIsRejected() {
        String limits = " bytes, but the limits are 4096 state machines and 524288 bytes. Use fewer state machines or"
                + " shorter names.";
        assertImpossible(catalog(4_097, 5), "The catalog would list 4097 state machines in 40970" + limits);
        assertImpossible(catalog(4_096, 124), "The catalog would list 4096 state machines in 528384" + limits);
    }

    /** The surrogate would be encoded as '?', which sorts before 'b', so no member could decode the entry. */
    @Test
    void aNameThatUtf8CannotEncodeIsRejected() {
        String name = "a" + (char) 0xd800;
        assertImpossible(
                List.of(new CatalogEntry("ab", "", false), new CatalogEntry(name, "", false)),
                "The name or kind of state machine '" + name + "' has an unpaired surrogate. Use valid Unicode.");
    }

    private static List<CatalogEntry> catalog(int machines, int nameLength) {
        return IntStream.range(1_000, 1_000 + machines)
                .mapToObj(i -> new CatalogEntry(i + "x".repeat(nameLength - 4), "", false))
                .toList();
    }

    private static Configuration listed(Configuration members) {
        return members.atLevel(2).withMachines(CATALOG);
    }

    private static void acknowledge(Member leader, long index, MemberId... followers) {
        leader.drain();
        leader.persisted();
        for (MemberId follower : followers) {
            leader.receive(appended(follower, A, 2, index));
        }
        leader.drain();
    }

    private static void assertStep(Configuration before, Change change, Configuration after) {
        Member member = Member.leading(listed(before));
        member.receive(appended(B, A, 2, 2), appended(C, A, 2, 2), appended(D, A, 2, 2));
        member.drain();
        member.reconfigure(change);
        assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(3, listed(after)));
    }

    private static void assertImpossible(List<CatalogEntry> machines, String detail) {
        assertRejected(Member.leading(THREE.atLevel(2)), new Event.SetCatalog(9, machines), Reason.IMPOSSIBLE, detail);
        assertRejected(
                Member.leading(THREE), new Event.RaiseLevel(9, 2, Set.of(B, C), machines), Reason.IMPOSSIBLE, detail);
    }

    private static void assertRejected(Member member, Reason reason, String detail) {
        assertRejected(member, new Event.SetCatalog(9, CATALOG), reason, detail);
    }

    private static void assertRejected(Member member, Event request, Reason reason, String detail) {
        ConfigurationAt before = member.core.configuration();
        member.core.step(request);
        assertThat(member.drain().outcomes()).containsExactly(new Outcome.Refused(9, reason, A, detail));
        assertThat(member.core.configuration()).isEqualTo(before);
    }
}
