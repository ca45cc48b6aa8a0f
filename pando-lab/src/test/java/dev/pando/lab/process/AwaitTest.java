package dev.pando.lab.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.cli.support.CommandException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class AwaitTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void availableValueIsReturnedEvenWithAZeroTimeout() throws InterruptedException {
        assertThat(Await.value(() -> "", Duration.ZERO, () -> Optional.of(7))).isEqualTo(7);
    }

    @Test
    void conditionIsPolledUntilItHolds() throws InterruptedException {
        AtomicInteger polls = new AtomicInteger();
        Await.until(() -> "", TIMEOUT, () -> polls.incrementAndGet() == 3);

        assertThat(polls).hasValue(3);
    }

    @Test
    void timeoutDescribesTheAwaitedCondition() {
        AtomicInteger polls = new AtomicInteger();
        assertThatThrownBy(() -> Await.until(
                        () -> "member 3 is a voter; it was looked for " + (polls.get() > 0),
                        Duration.ofMillis(1),
                        () -> polls.incrementAndGet() == 0))
                .isInstanceOf(CommandException.class)
                .hasMessage("timed out after 0 s waiting until member 3 is a voter; it was looked for true");
    }
}
