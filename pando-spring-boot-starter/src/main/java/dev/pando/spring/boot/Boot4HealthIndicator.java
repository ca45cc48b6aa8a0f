package dev.pando.spring.boot;

import dev.pando.Member;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Reports {@link MemberHealth} to Spring Boot 4. */
final class Boot4HealthIndicator extends AbstractHealthIndicator {
    private final Member member;

    Boot4HealthIndicator(Member member) {
        super(MemberHealth.CHECK_FAILED);
        this.member = member;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        MemberHealth current = MemberHealth.of(member);
        health.status(current.status()).withDetails(current.details());
    }
}
