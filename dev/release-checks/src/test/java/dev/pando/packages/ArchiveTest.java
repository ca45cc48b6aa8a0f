package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The archive, as a user who has no checkout gets it. */
@Tag("real-clock")
final class ArchiveTest {
    @TempDir
    Path dir;

    private Installation installed;

    @BeforeEach
    void unpack() throws Exception {
        installed = Installation.in(dir);
    }

    @AfterEach
    void killAll() throws InterruptedException {
        installed.killAll();
    }

    @Test
    void hasExactlyTheseFiles() throws IOException {
        Path home = installed.home();
        try (Stream<Path> files = Files.walk(home)) {
            assertThat(files.filter(Files::isRegularFile)
                            .map(file -> home.relativize(file).toString())
                            .filter(name -> !name.startsWith("licenses/")))
                    .containsExactlyInAnyOrder(
                            "LICENSE",
                            "README.md",
                            "THIRD-PARTY.txt",
                            "bin/pando",
                            "completion/pando.bash",
                            "grafana/pando-hosts.json",
                            "grafana/pando.json",
                            "jdbc/pando-jdbc-all.jar",
                            "lib/lock-parent.pl",
                            "lib/pando.jar",
                            "prometheus/alerts.yaml",
                            "prometheus/prometheus.yaml",
                            "systemd/access.policy",
                            "systemd/pando.conf",
                            "systemd/pando.service",
                            "systemd/pando.sysusers");
        }
        assertThat(home.resolve("THIRD-PARTY.txt"))
                .content()
                .contains("info.picocli:picocli:", "org.eclipse.jetty:jetty-server:")
                .doesNotContain("dev.pando", "junit");
        assertThat(home.resolve("licenses/uplot/LICENSE")).isNotEmptyFile();
        assertThat(home.resolve("licenses/jackson-core/META-INF/NOTICE")).isNotEmptyFile();
    }

    @Test
    @Tag("slow")
    void runsTheDemoThroughALinkToAPathWithSpaces() throws Exception {
        String output = installed.output(List.of("pando", "demo", "--lines", "200", "--json"), Map.of());

        assertThat(output)
                .contains("\"missing\":0,\"invented\":0,\"repeated\":0,\"outOfOrder\":0,\"logsIdentical\":true");
    }

    @Test
    void bashCompletesACommand() throws Exception {
        // The compopt builtin works only while bash itself is completing.
        String script =
                "compopt() { :; }; source \"$0\"; COMP_WORDS=(pando trans); COMP_CWORD=1; COMP_LINE='pando trans';"
                        + " _complete_pando; echo \"${COMPREPLY[@]}\"";
        String file = installed.home().resolve("completion/pando.bash").toString();

        assertThat(installed.output(List.of("bash", "-c", script, file), Map.of()))
                .isEqualTo("transfer");
    }

    /** The launcher uses no cache if it sees a logging flag. Java therefore reads that flag from a pipe. */
    @Test
    @Tag("slow")
    @Timeout(600)
    void installedCacheHoldsTheClassesOfAMember() throws Exception {
        installed.output(List.of("pando", "version"), Map.of("PANDO_CDS", "install"));

        assertThat(classesThatAMemberLoads(""))
                .contains(".RaftNode source: shared", ".jetty.server.Server source: shared");
    }

    /** This runs without the cache, because the JVM loads all of a cache's classes. */
    @Test
    void memberStartsWithoutLoadingMetricsOrManagementClasses() throws Exception {
        assertThat(classesThatAMemberLoads("off"))
                .contains(".RaftNode ")
                .doesNotContain(
                        "io.micrometer.prometheusmetrics.PrometheusConfig ",
                        "jdk.jfr.internal.MetadataRepository ",
                        "JmxMBeanServer ");
    }

    /** Passes the flag for the log on standard input, because the launcher uses no cache if it sees that flag. */
    private String classesThatAMemberLoads(String cacheSetting) throws Exception {
        String start = "pando start --listen :0 --http :0 --data d --map m --exit-with-stdin";
        installed.output(
                List.of("sh", "-c", "echo -Xlog:class+load:file=loaded | " + start),
                Map.of("PANDO_CDS", cacheSetting, "PANDO_JVM", "@/dev/stdin"));
        return Files.readString(dir.resolve("loaded"));
    }
}
