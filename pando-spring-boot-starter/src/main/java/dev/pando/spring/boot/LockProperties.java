package dev.pando.spring.boot;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the lock adapters.
 *
 * @param lease How long others wait for a FencedLock or a LockRegistry's lock after its holder dies. Should be several
 *     election timeouts.
 * @param owner Label of this instance in lock listings. Default: the member's address, or else the process id.
 */
@ConfigurationProperties("pando.lock")
record LockProperties(
        @DefaultValue("10s") Duration lease, @Nullable String owner) {}
