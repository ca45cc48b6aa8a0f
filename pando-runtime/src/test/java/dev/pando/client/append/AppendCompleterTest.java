package dev.pando.client.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.Appended;
import org.junit.jupiter.api.Test;

final class AppendCompleterTest {
    @Test
    void anAcknowledgedBlockingAppendSucceedsAlthoughSendingTheNextBatchFails() {
        ClientAppendLimiter limiter = new ClientAppendLimiter(1, 1);
        AppendCompleter completer = new AppendCompleter(limiter, Runnable::run, count -> {
            throw new IllegalStateException("The transport has failed.");
        });
        ClientPayload append = ClientPayload.blocking(new byte[1]);
        limiter.forceAcquire(1);
        completer.succeed(append, new Appended(7, 2));

        assertThatIllegalStateException().isThrownBy(completer::flush);
        completer.flush(); // as the client does when it stops

        assertThat(append.result()).isCompletedWithValue(new Appended(7, 2));
    }
}
