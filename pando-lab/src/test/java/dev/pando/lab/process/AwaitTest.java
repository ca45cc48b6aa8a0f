package dev.pando.lab.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.cli.support.CommandException;
import dev.pando.testsupport.RealClock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-clock")
final class AwaitTest {

    @Test
    void availableValueIsReturnedEvenWithAZeroTimeout() throws InterruptedException {
        assertThat(Await.value(() -> "", Duration.ZERO, () -> Optional.of(7))).isEqualTo(7);
    }

    @Test
    void conditionIsPolledUntilItHolds() throws InterruptedException {
        AtomicInteger polls = new AtomicInteger();
        Await.until(() -> "", RealClock.TIMEOUT, () -> polls.incrementAndGet() == 3);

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
