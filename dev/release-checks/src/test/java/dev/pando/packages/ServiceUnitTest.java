package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServiceUnitTest {
    private static final Path DEPLOY = Project.root().folder().resolve("deploy");
    private static final Path ANALYZE = Path.of("/usr/bin/systemd-analyze");

    @TempDir
    Path dir;

    /** `run` would take an unmounted disk for a lost one. StateDirectory must not create the required directory. */
    @Test
    void unitRequiresItsDataDiskAndPassesSystemdVerification() throws IOException, InterruptedException {
        String unit = Files.readString(DEPLOY.resolve("systemd/pando.service"));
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
        if (Files.isExecutable(ANALYZE)) {
            verify(unit.replace("/usr/bin/pando", DEPLOY.resolve("bin/pando").toString())); // it is not installed here
        }
    }

    private void verify(String unit) throws IOException, InterruptedException {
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
