package dev.pando.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class WatchdogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Test
    void taskThatMakesProgressOutlastsTheTimeout() throws IOException {
        Watchdog watchdog = new Watchdog(TIMEOUT);
        InputStream in = watchdog.watch(InputStream.nullInputStream());
        long endNs = System.nanoTime() + TIMEOUT.toNanos() * 3 / 2;

        String result = watchdog.run(() -> {
            while (System.nanoTime() - endNs < 0) {
                assertThat(in.read(new byte[1])).isNegative();
            }
            return "done";
        });

        assertThat(result).isEqualTo("done");
    }
}
