package dev.pando.spring.boot;

import dev.pando.Member;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/** Reports {@link MemberHealth} to Spring Boot 3. */
final class MemberHealthIndicator extends AbstractHealthIndicator {
    private final Member member;

    MemberHealthIndicator(Member member) {
        super(MemberHealth.CHECK_FAILED);
        this.member = member;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        MemberHealth current = MemberHealth.of(member);
        health.status(current.status()).withDetails(current.details());
    }
}
