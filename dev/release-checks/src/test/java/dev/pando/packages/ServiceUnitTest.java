package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
final class ServiceUnitTest {
    private static final Path DEPLOY = Project.root().folder().resolve("deploy");
    private static final Path UNIT = DEPLOY.resolve("systemd/pando.service");
    private static final Path ANALYZE = Path.of("/usr/bin/systemd-analyze");

    @TempDir
    Path dir;

    /** `run` would take an unmounted disk for a lost one. StateDirectory must not create the required directory. */
    @Test
    void unitRequiresItsDataDisk() throws IOException {
        String unit = Files.readString(UNIT);
        assertThat(unit.lines().filter(line -> line.startsWith("Exec")))
                .singleElement()
                .asString()
                .startsWith("ExecStart=/usr/bin/pando run ")
                .contains(" --data /var/lib/pando/member ");
        assertThat(unit.lines())
                .contains(
                        "RequiresMountsFor=/var/lib/pando/member",
                        "AssertPathIsDirectory=/var/lib/pando/member",
                        "StateDirectory=pando");
    }

    @Test
    void unitPassesSystemdVerification() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(ANALYZE), ANALYZE + " is not installed.");
        String launcher = "/bin/sh"; // systemd requires an existing program, and Pando is not installed here
        String unit = Files.readString(UNIT).replace("/usr/bin/pando", launcher);
        Path copy = Files.writeString(dir.resolve("pando.service"), unit);
        Process process = new ProcessBuilder(List.of(ANALYZE.toString(), "verify", "--man=no", copy.toString()))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(output).isEmpty();
        assertThat(process.exitValue()).isZero();
    }
}
