package dev.pando.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClosedException;
import dev.pando.runtime.env.MemberLoops;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

final class FailuresTest {
    @Test
    void anExceptionWithoutAMessageIsNamedByItsClass() {
        assertThat(Failures.messageOf(new StackOverflowError())).isEqualTo("java.lang.StackOverflowError");
        assertThat(Failures.messageOf(new IllegalStateException(" "))).isEqualTo("java.lang.IllegalStateException");
        assertThat(Failures.messageOf(new IllegalStateException("Broken."))).isEqualTo("Broken.");
        assertThat(MemberLoops.storageFailed(new ClosedChannelException()))
                .hasMessageContaining("has stopped: java.nio.channels.ClosedChannelException");
    }

    @Test
    void aStopCauseIsStatedOnceHoweverOftenItIsWrapped() {
        ClosedException reason = Failures.closed("The member has stopped.", new StackOverflowError());

        assertThat(Failures.closed("No barrier.", Failures.closed("Closed.", reason)))
                .hasMessage("No barrier. Cause: java.lang.StackOverflowError.");
    }

    @Test
    void aNormalCloseAddsNoCause() {
        assertThat(Failures.closed("No barrier.", new ClosedException("The member is closed.")))
                .hasMessage("No barrier.");
        assertThat(Failures.closed("No barrier.", null)).hasMessage("No barrier.");
    }
}
