package dev.pando.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.libraries.app.BrokenLogging;
import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
@Tag("slow")
final class BrokenLoggingTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    @Test
    void aProviderThatThrowsFailsAStartButNotARunningMember() throws Exception {
        List<String> flags = List.of("-Dslf4j.provider=" + BrokenLogging.class.getName());

        Libraries.Output output = Libraries.CURRENT.run(
                dir, flags, BrokenLogging.class, dir.toString(), ports.address(), ports.address());

        String cause = " could not start. Cause: java.lang.AbstractMethodError: the provider.";
        // A host's replicas start in the background, so the first log line may come before or after its start returns.
        String host = output.lines().contains("host: started") ? "host: started" : "host: The host" + cause;
        assertThat(output.lines())
                .containsExactly(
                        "start: The member" + cause,
                        "resume: The member" + cause,
                        "run: The member" + cause,
                        "join: The member" + cause,
                        host,
                        "a running member continues");
        assertThat(output.log()).containsOnlyOnce("Pando's log lines are being lost");
    }
}
