package dev.pando.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-clock")
@Tag("extended")
final class FailureLogsTest {
    @Test
    void onlyAFailedTestNamesItsLog() throws Exception {
        List<String> flags = List.of("-D" + FailureLogs.DIRECTORY + "=reports");
        String name = FailsOnce.class.getName();
        Path log = Path.of("reports", name + "-output.txt");

        try (ChildJvm child = ChildJvm.start(flags, HangWatchdogTest.RunTests.class, name)) {
            assertThat(child.remainingOutput())
                    .contains(name + ".fails failed. Its log, if any, is in " + log)
                    .containsOnlyOnce("Its log");
        }
    }

    static final class FailsOnce {
        @Test
        void fails() {
            throw new AssertionError("deliberate");
        }

        @Test
        void passes() {}
    }
}
