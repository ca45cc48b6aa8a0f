package dev.pando.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.libraries.app.Redeploys;
import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
@Tag("slow")
final class RedeployTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    @Test
    void aNewClassLoaderResumesTheDataAndTheOldOneIsCollected() throws Exception {
        List<String> flags = List.of("-XX:SoftRefLRUPolicyMSPerMB=0"); // the JDK's caches hold classes softly

        Libraries.Output output = Libraries.CURRENT.run(
                dir, flags, Redeploys.class, Libraries.CURRENT.path(), dir.toString(), ports.address());

        assertThat(output.lines())
                .containsExactly(
                        "[1 orders, visits: 1, meters: true, hosted: 1, HTTP: true]",
                        "[2 orders, visits: 2, meters: true, hosted: 2, HTTP: true]",
                        "collected: true");
    }
}
