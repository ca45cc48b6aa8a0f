package dev.pando.runtime.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Status.Failure;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.status.StatusPackets;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The cause of a projection's failure may quote an entry of a raw log. */
final class StatusRedactionTest {
    private static final MemberId SELF = new MemberId(0, 1);
    private static final String CAUSE = "a secret entry";

    private static Packet.StatusReply statusWithFailures() {
        Packet.MemberStatus peer = new Packet.MemberStatus(new MemberId(0, 2), "b:1", "voter", "ok", 1, 0, 0, 6);
        Packet.Vitals vitals = new Packet.Vitals(
                Map.of(),
                List.of(
                        new Packet.MemberEvent(1, 0, "FAILURE", 1, null, CAUSE),
                        new Packet.MemberEvent(0, 0, "FAILING_PROJECTION", 0, SELF, CAUSE),
                        new Packet.MemberEvent(0, 0, "FAILING_LATER_KIND", 0, SELF, CAUSE)));
        return new Packet.StatusReply(
                1, new ClusterId(3, 4), SELF, 1, SELF, 1, 1, 1, true, 1, 2, List.of(peer), null, "", vitals);
    }

    private static void assertFailureWithoutCause(Packet.StatusReply reply) {
        assertThat(reply.vitals().events()).map(Packet.MemberEvent::detail).doesNotContain(CAUSE);
        assertThat(StatusPackets.status(reply).failures()).map(Failure::kind).containsExactly(Failure.Kind.PROJECTION);
    }

    @Test
    void onlyACallerThatMayReadSeesTheCause() {
        Packet.StatusReply status = statusWithFailures();

        assertThat(StatusRedaction.apply(status, machine -> true)).isEqualTo(status);
        assertFailureWithoutCause(StatusRedaction.apply(status, machine -> false));
    }
}
