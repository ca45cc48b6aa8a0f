package dev.pando.spring.boot;

import dev.pando.Member;
import dev.pando.Readiness;
import dev.pando.Status;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/**
 * Reports {@link Member#readiness}: UP if the member is ready, DOWN if it has stopped or a state machine has halted, and
 * otherwise OUT_OF_SERVICE, which ends without a restart. Reads only local state, so the check is cheap.
 */
final class MemberHealthIndicator extends AbstractHealthIndicator {
    private final Member member;

    MemberHealthIndicator(Member member) {
        super("The Pando health check failed.");
        this.member = member;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        Status status = member.status();
        health.withDetail("member", member.self().toString())
                .withDetail("cluster", status.cluster().toString())
                .withDetail("term", status.term())
                .withDetail("leader", status.leader().map(Object::toString).orElse("none"))
                .withDetail("commitIndex", status.commitIndex())
                .withDetail("appliedIndex", status.appliedIndex())
                .withDetail("spareVoters", status.spareVoters());
        Readiness readiness = member.readiness();
        switch (readiness.state()) {
            case READY -> health.up();
            case STOPPED, HALTED -> health.down().withDetail("trouble", readiness.reason());
            case DISK_UNWRITABLE, NO_QUORUM, RESTORING, CATCHING_UP ->
                health.outOfService().withDetail("trouble", readiness.reason());
        }
    }
}
