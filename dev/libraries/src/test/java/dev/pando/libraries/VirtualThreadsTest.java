package dev.pando.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.libraries.app.BlockedAppend;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
@Tag("slow")
final class VirtualThreadsTest {
    @TempDir
    Path dir;

    @Test
    void aBlockedAppendReleasesItsCarrierThread() throws Exception {
        List<String> oneCarrier =
                List.of("-Djdk.virtualThreadScheduler.parallelism=1", "-Djdk.virtualThreadScheduler.maxPoolSize=1");

        Libraries.Output output = Libraries.CURRENT.run(dir, oneCarrier, BlockedAppend.class, dir.toString());

        assertThat(output.lines()).containsExactly("starved: false");
    }
}
