package dev.pando.status;

import dev.pando.Status.Failure;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Carries {@link Failure}s in a status packet. Like {@link AccessReports}, they travel as events of kinds that earlier
 * versions forward but ignore, such as {@code FAILING_SNAPSHOT}. Stateless.
 */
public final class FailureReports {
    private static final String PREFIX = "FAILING_";

    /** Leaves most of a packet's capacity for the other events. */
    private static final int MAX_FAILURES = 100;

    private static final Map<String, Failure.Kind> KINDS =
            Stream.of(Failure.Kind.values()).collect(Collectors.toUnmodifiableMap(kind -> PREFIX + kind, kind -> kind));

    private FailureReports() {}

    /** Returns the events, followed by the failures. */
    static List<Packet.MemberEvent> append(List<Packet.MemberEvent> events, List<Failure> failures) {
        if (failures.isEmpty()) {
            return events;
        }
        Stream<Packet.MemberEvent> reports =
                failures.stream().limit(MAX_FAILURES).map(FailureReports::encode);
        return Stream.concat(events.stream(), reports).toList();
    }

    private static Packet.MemberEvent encode(Failure failure) {
        String kind = PREFIX + failure.kind();
        return new Packet.MemberEvent(
                /* number= */ 0, /* atMs= */ 0, kind, /* term= */ 0, failure.member(), failure.message());
    }

    /** Returns whether an event carries a failure, even one of a kind that this version does not know. */
    public static boolean isReport(Packet.MemberEvent event) {
        return event.kind().startsWith(PREFIX);
    }

    /** Returns a packet's failures, without the kinds that this version does not know. */
    public static List<Failure> of(Packet.StatusReply reply) {
        List<Failure> failures = new ArrayList<>();
        for (Packet.MemberEvent event : reply.vitals().events()) {
            Failure.Kind kind = KINDS.get(event.kind());
            MemberId member = event.about();
            if (kind != null && member != null) {
                failures.add(new Failure(kind, member, event.detail()));
            }
        }
        return failures;
    }
}
