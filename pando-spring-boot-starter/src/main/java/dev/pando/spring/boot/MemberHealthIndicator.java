package dev.pando.spring.boot;

import dev.pando.MachinesStatus;
import dev.pando.Member;
import dev.pando.Status;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/**
 * Reports the member's health: UP if a command sent through it could be committed now, OUT_OF_SERVICE while the cluster
 * has no leader or quorum (temporary), and DOWN if the member has stopped or a state machine has halted (permanent). Reads
 * only local state, so the check is cheap.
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
        String trouble = status.machines().map(MachinesStatus::trouble).orElse("");
        if (member.closed().isDone()) {
            health.down().withDetail("trouble", "The member has stopped.");
        } else if (!trouble.isEmpty()) {
            health.down().withDetail("trouble", trouble);
        } else if (status.canCommit()) {
            health.up();
        } else {
            health.outOfService()
                    .withDetail("trouble", "The cluster cannot commit entries: it has no leader or no quorum.");
        }
    }
}
