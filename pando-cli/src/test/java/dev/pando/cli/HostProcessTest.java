package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.PandoClient;
import dev.pando.cli.output.Json;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code pando host} as a process. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Tag("real-clock")
final class HostProcessTest {
    @Test
    void aHostReadsItsSettingsExitsWithZeroOnSigtermAndResumesItsGroups(@TempDir Path folder) throws Exception {
        Path config =
                Files.writeString(folder.resolve("host.conf"), "listen = 127.0.0.1:0\ndata = data\nthreads = 2\n");
        List<String> command = CliProcess.command("host", "--json", "--config", config.toString());
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            try (PandoClient client = PandoClient.connect(
                    Json.parse(out.readLine()).path("address").asText())) {
                client.groups().create("g", 1);
            }

            process.toHandle().destroy(); // unlike Process.destroy, leaves the streams open

            assertThat(out.lines().map(line -> Json.parse(line).path("event").asText()))
                    .containsExactly("closed");
            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
        try (MemberInProcess again = MemberInProcess.run("host", folder.resolve("data"));
                PandoClient client = PandoClient.connect(again.address())) {
            assertThat(client.groups().list().groups().get(0).name()).isEqualTo("g");
        }
    }
}
