package dev.pando.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

final class LazyLogbackTest {
    @Test
    void printsOnlyWarningsAndErrorsInTheUsualFormat() {
        LogbackSetup.apply(LogSettings.defaults(""));
        Logger logger = new LazyLogback().getLoggerFactory().getLogger("dev.pando.Client");
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream original = System.err;
        System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            logger.info("Hidden.");
            logger.warn("Lost {}.", "a", new IOException("reset"));
            logger.error("Failed.");
        } finally {
            System.setErr(original);
        }

        assertThat(printed.toString(StandardCharsets.UTF_8))
                .containsSubsequence("[WARN] Client - Lost a.", "IOException: reset", "[ERROR] Client - Failed.")
                .doesNotContain("Hidden");
    }
}
