package dev.pando.status;

import dev.pando.Status;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Marks the witnesses, the voters that run no state machines, in a status packet. The packet's member list has no field
 * for that. The marks therefore travel among the metrics, where older clients ignore them: bit {@code i} of the metric
 * {@code witnesses.N} marks the member at position {@code 64 * N + i} of the list.
 */
public final class WitnessMarks {

    private static final String PREFIX = "witnesses.";

    private WitnessMarks() {}

    static void add(List<Status.MemberStatus> members, Map<String, Long> metrics) {
        for (int position = 0; position < members.size(); position++) {
            if (members.get(position).isWitness()) {
                metrics.merge(metric(position), bit(position), (one, other) -> one | other);
            }
        }
    }

    /** Returns the witnesses among the packet's members. */
    public static Set<MemberId> of(Packet.StatusReply reply) {
        Set<MemberId> witnesses = new TreeSet<>();
        for (int position = 0; position < reply.members().size(); position++) {
            long bits = reply.vitals().figures().getOrDefault(metric(position), 0L);
            if ((bits & bit(position)) != 0) {
                witnesses.add(reply.members().get(position).id());
            }
        }
        return witnesses;
    }

    private static String metric(int position) {
        return PREFIX + (position / Long.SIZE);
    }

    private static long bit(int position) {
        return 1L << (position % Long.SIZE);
    }
}
