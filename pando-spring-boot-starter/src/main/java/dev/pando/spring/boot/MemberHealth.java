package dev.pando.spring.boot;

import dev.pando.Member;
import dev.pando.Readiness;
import dev.pando.Status;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What the health indicator reports, without Spring Boot's health types, which differ between Boot 3 and Boot 4.
 *
 * @param status from {@link Member#readiness}: UP if the member is ready, DOWN if it has stopped or a state machine has
 *     halted, and otherwise OUT_OF_SERVICE, which ends without a restart. A client is UP while it reaches a ready
 *     member
 */
record MemberHealth(String status, Map<String, Object> details) {
    static final String CHECK_FAILED = "The Pando health check failed.";

    /** A member reads only local state, so its check is cheap. A client opens a connection. */
    static MemberHealth of(Member member) {
        if (member instanceof AbsentMember client) {
            return new MemberHealth(client.reachesCluster() ? "UP" : "OUT_OF_SERVICE", Map.of("client", true));
        }
        Status status = member.status();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("member", member.self().toString());
        if (member.self().isWitness()) {
            details.put("witness", true);
        }
        details.put("cluster", status.cluster().toString());
        details.put("term", status.term());
        details.put("leader", status.leader().map(Object::toString).orElse("none"));
        details.put("commitIndex", status.commitIndex());
        details.put("appliedIndex", status.appliedIndex());
        details.put("spareVoters", status.spareVoters());
        Readiness readiness = member.readiness();
        if (readiness.state() != Readiness.State.READY) {
            details.put("trouble", readiness.summary()); // the application may show the details to every caller
        }
        String code = switch (readiness.state()) {
            case READY -> "UP";
            case STOPPED, HALTED -> "DOWN";
            case DISK_UNWRITABLE, NO_QUORUM, RESTORING, CATCHING_UP, STUCK, INCOMPATIBLE -> "OUT_OF_SERVICE";
        };
        return new MemberHealth(code, details);
    }
}
