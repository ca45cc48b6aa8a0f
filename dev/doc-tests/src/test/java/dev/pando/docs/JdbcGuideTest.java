package dev.pando.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.Main;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the program of the driver's guide as three processes, with the guide's URL and certificates. A working directory
 * stands in for each machine. All peers are then local, so each URL also needs the option {@code advertise}.
 */
@Tag("slow")
@Tag("real-clock")
final class JdbcGuideTest {
    private static final List<String> HOSTS = List.of("host1", "host2", "host3");

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void stopProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void threeMembersShareOneUrlAndEachHasItsOwnCertificate() throws Exception {
        String program = find("(?s)```java\\R(.*?)```");
        List<String> peers = List.of(ports.address(), ports.address(), ports.address());
        String url = find("'(jdbc:pando:\\S*tls-dir\\S*)'");
        for (int i = 0; i < HOSTS.size(); i++) {
            url = url.replace(HOSTS.get(i) + ":10240", peers.get(i));
        }
        String certificates = folder.resolve("pando-tls").toString();
        pando("certs", find("bin/pando certs (\\S+)"), "--out", certificates);

        for (int i = 0; i < HOSTS.size(); i++) {
            start(HOSTS.get(i), program, url + "&advertise=" + peers.get(i));
        }
        for (int i = 0; i < HOSTS.size(); i++) {
            String prompt = Programs.nextLine(processes.get(i));
            String log = Files.readString(logOf(HOSTS.get(i)));
            assertThat(prompt).as(log).isEqualTo("Type a note.");
        }

        assertThat(type(processes.get(0), "one")).isEqualTo("one");
        assertThat(type(processes.get(1), "two")).isEqualTo("one,two");
        assertThat(type(processes.get(2), "three")).isEqualTo("one,two,three");
        assertThat(pando("status", "--via", String.join(",", peers), "--tls-dir", certificates))
                .contains(peers);
    }

    private void start(String host, String program, String url) throws IOException {
        Path machine = Files.createDirectory(folder.resolve(host));
        Files.writeString(machine.resolve("Notes.java"), program);
        Files.move(folder.resolve("pando-tls-holders/member-" + host), machine.resolve("tls"));
        ProcessBuilder builder = new ProcessBuilder(
                ChildJvm.JAVA, "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", ChildJvm.CLASS_PATH, "Notes.java", url);
        builder.directory(machine.toFile());
        builder.redirectError(logOf(host).toFile());
        processes.add(builder.start());
    }

    private Path logOf(String host) {
        return folder.resolve(host + ".log");
    }

    /** Types a note, and returns the line that the program prints. */
    private static String type(Process member, String note) throws Exception {
        Writer input = member.outputWriter(UTF_8);
        input.write(note + "\n");
        input.flush();
        return Programs.nextLine(member);
    }

    private static String pando(String... arguments) throws Exception {
        try (ChildJvm cli = ChildJvm.start(List.of(), Main.class, arguments)) {
            String output = cli.remainingOutput();
            assertThat(cli.exitCode()).as(output).isZero();
            return output;
        }
    }

    /** Returns the first group of the pattern's first match in the guide. */
    private static String find(String regex) throws IOException {
        String guide = Files.readString(Documentation.ROOT.resolve("docs/guide/jdbc.md"));
        Matcher match = Pattern.compile(regex).matcher(guide);
        assertThat(match.find()).as(regex).isTrue();
        return match.group(1);
    }
}
