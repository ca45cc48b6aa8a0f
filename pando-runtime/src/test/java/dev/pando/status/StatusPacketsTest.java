package dev.pando.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.AccessStatus;
import dev.pando.MachinesStatus;
import dev.pando.MemberEvent;
import dev.pando.SampleVitals;
import dev.pando.Status;
import dev.pando.Vitals;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StatusPacketsTest {
    private static final MemberId A = new MemberId(0, 1);
    private static final MemberId B = new MemberId(0, 2);

    private static final Status STATUS = new Status(
            new ClusterId(3, 4),
            A,
            7,
            Optional.of(B),
            11,
            10,
            12,
            false,
            5,
            2,
            List.of(
                    new Status.MemberStatus(A, "a:1", "voter", "ok", 10, 2, 30, 400, 3, /* isWitness= */ false),
                    new Status.MemberStatus(B, "b:2", "leader", "unknown", -1, -1, -1, -1, -1, /* isWitness= */ false)),
            Optional.of(new MachinesStatus(9, 10, "halted", List.of())),
            "No peer replies.",
            SampleVitals.of(100),
            List.of(
                    new MemberEvent(1, 50, MemberEvent.Kind.LEADER, 7, Optional.of(B), "B leads."),
                    new MemberEvent(2, 60, MemberEvent.Kind.FAILURE, 7, Optional.empty(), "No room.")),
            1,
            AccessStatus.OFF,
            Map.of(),
            List.of(),
            List.of());

    @Test
    void statusRoundTripsThroughAPacket() {
        assertThat(StatusPackets.status(StatusPackets.packet(21, STATUS))).isEqualTo(STATUS);
    }

    @Test
    void metricsAreKeyedByName() {
        assertThat(StatusMetrics.of(STATUS.vitals()))
                .containsEntry("uptimeMs", 100L)
                .containsEntry("storage.firstIndex", 101L)
                .containsEntry("appends.commit.count", 112L)
                .containsEntry("waiting.unapplied", 134L)
                .containsEntry("archive.lagMs", 138L)
                .hasSize(39);
    }

    /** Another version of Pando may send such a status. */
    @Test
    void missingMetricsAreUnknownAndUnrecognizedItemsAreIgnored() {
        Packet.StatusReply all = StatusPackets.packet(21, STATUS);
        Packet.StatusReply other = new Packet.StatusReply(
                21,
                all.cluster(),
                all.self(),
                all.term(),
                all.leader(),
                all.commitIndex(),
                all.appliedIndex(),
                all.lastIndex(),
                all.canCommit(),
                all.configurationIndex(),
                all.level(),
                all.members(),
                all.machines(),
                all.obstacle(),
                new Packet.Vitals(
                        Map.of("uptimeMs", 5L, "moons", 2L),
                        List.of(new Packet.MemberEvent(3, 70, "ECLIPSE", 7, null, "It is dark."))));

        Status status = StatusPackets.status(other);

        assertThat(status.spareVoters()).isZero();
        assertThat(status.events()).isEmpty();
        assertThat(status.vitals().uptimeMs()).isEqualTo(5);
        assertThat(status.vitals().elections()).isEqualTo(new Vitals.Elections(-1, -1));
    }
}
