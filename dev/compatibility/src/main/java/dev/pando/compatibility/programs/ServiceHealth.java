package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.Status;
import java.util.List;

/** Serves a compatibility check's requests about a member's protocol level and alarms. */
final class ServiceHealth {
    private ServiceHealth() {}

    /** Returns an application that runs these requests, and passes all others on. */
    static MemberRequests.Application before(MemberRequests.Application others) {
        return (request, member) -> switch (request) {
            case "level" -> List.of(Integer.toString(member.committedProtocolLevel()));
            case "alarms" -> List.of(member.status().alarms().toString());
            case "await-level" -> {
                awaitLevel(member);
                yield List.of();
            }
            default -> others.respond(request, member);
        };
    }

    /** Waits until the level has risen as far as it does by itself. Only the current build runs this. */
    private static void awaitLevel(Member member) throws InterruptedException {
        StoredData.await("the protocol level to rise", () -> {
            Status status = member.clusterStatus().join();
            return member.committedProtocolLevel() >= status.nextProtocolLevel();
        });
    }
}
