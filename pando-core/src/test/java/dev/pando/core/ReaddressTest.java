package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.D;
import static dev.pando.core.Fixture.appended;
import static dev.pando.core.Fixture.ready;
import static dev.pando.core.Fixture.server;
import static dev.pando.core.Fixture.voters;
import static dev.pando.core.Fixture.withLearner;
import static dev.pando.core.Fixture.withReplicas;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.Outcome.Reason;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Server;
import org.junit.jupiter.api.Test;

/** Changes of a member's address. */
class ReaddressTest {

    @Test
    void addressChangeAppendsOneEntryForAnyRole() {
        assertReaddressed(voters(A, B, C), new Server(B, "host-x:2"));
        assertReaddressed(voters(A, B, C), new Server(A, "host-x:2")); // the leader
        assertReaddressed(withLearner(voters(A, B), C), new Server(C, "host-x:2"));
        assertReaddressed(withReplicas(voters(A, B), C), new Server(C, "host-x:2"));
    }

    private static void assertReaddressed(Configuration before, Server moved) {
        Member member = Member.leading(before);
        member.core.step(new Event.Readdress(9, moved));
        assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(9, 3, 2, false));
        Configuration now = member.core.configuration().configuration();
        assertThat(member.core.configuration().index()).isEqualTo(3);
        assertThat(now.server(moved.id())).contains(moved);
        assertThat(now.withAddress(server(moved.id()))).isEqualTo(before);
    }

    @Test
    void changeToTheCurrentAddressIsANoOp() {
        Member member = Member.leading(A, B, C);
        member.core.step(new Event.Readdress(9, server(B)));
        member.assertReady(ready(2).outcomes(new Outcome.Reconfiguring(9, 1, 1, false)));
        Server moved = new Server(B, "host-x:2");
        member.core.step(new Event.Readdress(9, moved));
        member.drain();
        member.core.step(new Event.Readdress(10, moved)); // a retry before the change is committed
        member.assertReady(ready(2).outcomes(new Outcome.Reconfiguring(10, 3, 2, false)));
    }

    @Test
    void addressInUseOrUnknownMemberIsRejected() {
        assertRejected(
                Member.leading(A, B, C),
                new Server(B, server(C).address()),
                Reason.IMPOSSIBLE,
                "The address host-c:1 belongs to member 00000000. If that member is permanently lost, "
                        + "join as its replacement.");
        assertRejected(Member.leading(A, B, C), server(D), Reason.IMPOSSIBLE, "There is no member 00000000.");
    }

    @Test
    void addressChangeIsRejectedWhileAnotherChangeIsPending() {
        Member member = Member.leading(A, B, C);
        member.receive(appended(B, A, 2, 2));
        member.receive(appended(C, A, 2, 2));
        member.drain();
        member.reconfigure(new Change.AddReplica(server(D)));
        member.drain();
        assertRejected(
                member,
                new Server(B, "host-x:2"),
                Reason.CHANGE_PENDING,
                "Another membership change is in progress: the configuration at index 3 is not committed yet.");
    }

    @Test
    void followerRejectsAnAddressChange() {
        Member member = Member.of(A, new HardState(1, null), 0, Fixture.config(1, 1, voters(A, B, C)));
        member.core.step(new Event.Readdress(9, new Server(B, "host-x:2")));
        assertThat(member.drain().outcomes())
                .containsExactly(new Outcome.Refused(9, Reason.NOT_LEADER, null, "This member is not the leader."));
        assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(1, voters(A, B, C)));
    }

    private static void assertRejected(Member member, Server moved, Reason reason, String detail) {
        ConfigurationAt before = member.core.configuration();
        member.core.step(new Event.Readdress(9, moved));
        assertThat(member.drain().outcomes()).containsExactly(new Outcome.Refused(9, reason, A, detail));
        assertThat(member.core.configuration()).isEqualTo(before);
    }
}
