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

    /** A service that founded or joined could do so with an empty disk in the place of its own. */
    @Test
    void theUnitOnlyEverResumesAndSystemdHasNothingToSayAgainstIt() throws IOException, InterruptedException {
        String unit = Files.readString(DEPLOY.resolve("systemd/pando.service"));
        assertThat(unit.lines().filter(line -> line.startsWith("Exec")))
                .singleElement()
                .asString()
                .startsWith("ExecStart=/usr/bin/pando resume ");
        if (Files.isExecutable(ANALYZE)) {
            verify(unit.replace(
                    "/usr/bin/pando", DEPLOY.resolve("image/pando").toString())); // it is not installed here
        }
    }

    private void verify(String unit) throws IOException, InterruptedException {
        Path copy = Files.writeString(dir.resolve("pando.service"), unit);
        Process process = new ProcessBuilder(List.of(ANALYZE.toString(), "verify", "--man=no", copy.toString()))
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(said).isEmpty();
        assertThat(process.exitValue()).isZero();
    }
}
