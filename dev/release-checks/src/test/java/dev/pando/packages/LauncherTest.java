package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive's launcher, with a script in place of Java that prints its arguments. */
@Tag("real-clock")
@Tag("extended")
final class LauncherTest {
    private static final String MEMBER = "-XX:+ExitOnOutOfMemoryError -XX:InitialRAMPercentage=0.2";
    private static final String INLINING = "-XX:MaxInlineLevel=12";
    private static final String QUICK = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    @TempDir
    Path dir;

    private Installation installed;
    private Path javaHome;

    @BeforeEach
    void unpack() throws Exception {
        installed = Installation.in(dir);
        javaHome = dir.resolve("my java");
    }

    private Path fakeJava(String version) throws IOException {
        Path java = Files.createDirectories(javaHome.resolve("bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                case $* in *-Xinternalversion) eval "${ON_FLAG_CHECK:-}"; exit ;; esac
                if [ "$1" = -version ]; then echo 'openjdk version "%s" 2025-04-15' >&2; else printf '%%s\\n' "$@"; fi
                """.formatted(version));
        return Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    }

    private String arguments(String commandLine) throws Exception {
        return installed.output(List.of("sh", "-c", commandLine), Map.of("JAVA_HOME", javaHome.toString()));
    }

    private String tuning(String commandLine) throws Exception {
        return String.join(
                " ",
                arguments(commandLine)
                        .lines()
                        .filter(flag -> flag.startsWith("-XX") && !flag.endsWith("ToStderr"))
                        .toList());
    }

    private String failure(Map<String, String> variables) throws Exception {
        Process process = installed.start(List.of("pando", "version"), variables);
        String output = Installation.rest(process);
        assertThat(process.waitFor()).isEqualTo(1);
        return output;
    }

    @Test
    void passesTheJarAndEachArgumentUnchanged() throws Exception {
        fakeJava("25");
        String jar = installed.home().toRealPath().resolve("lib/pando.jar").toString();

        assertThat(arguments("pando put 'a  b' '*'").lines().toList()).endsWith("-jar", jar, "put", "a  b", "*");
    }

    @Test
    void membersGetTheOptimizingCompilerAndShortCommandsStartQuickly() throws Exception {
        fakeJava("25.0.3");

        for (String command : List.of("run", "start", "resume", "join", "replace", "host", "--config a.conf run")) {
            assertThat(tuning("pando " + command)).as(command).startsWith(MEMBER + " " + INLINING);
        }
        for (String command : List.of("", "status", "get run", "--config run status", "--config")) {
            assertThat(tuning("pando " + command)).as(command).isEqualTo(QUICK);
        }
        assertThat(tuning("PANDO_JVM=-XX:+UseZGC pando status")).isEqualTo("-XX:TieredStopAtLevel=1 -XX:+UseZGC");
        for (String variable : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            assertThat(tuning(variable + "=-XX:+UseG1GC pando status"))
                    .as(variable)
                    .isEqualTo("-XX:TieredStopAtLevel=1");
        }
    }

    @Test
    void memberOmitsTuningThatJavaRejectsOrWarnsAbout() throws Exception {
        fakeJava("25");

        assertThat(tuning("ON_FLAG_CHECK=false pando run")).isEqualTo(MEMBER);
        assertThat(tuning("ON_FLAG_CHECK='echo VM warning: obsolete' pando run"))
                .isEqualTo(MEMBER);
    }

    @Test
    void userFlagsOverrideTheTuningOfARealJvm() throws Exception {
        String flags = installed.output(
                List.of("pando", "run"), Map.of("PANDO_JVM", "-XX:MaxInlineLevel=15 -XX:+PrintFlagsFinal -version"));

        assertThat(flags)
                .containsPattern(" MaxInlineLevel += 15 ")
                .containsPattern(" FreqInlineSize += 60 ")
                .containsPattern(" G1ExpandByPercentOfAvailable += 1 ")
                .containsPattern(" MinHeapFreeRatio += 10 ")
                .doesNotContain("warning");
    }

    @Test
    void freeRatioThatTheUserSetIsKept() throws Exception {
        fakeJava("25");

        assertThat(tuning("JAVA_TOOL_OPTIONS=-XX:MinHeapFreeRatio=30 pando run"))
                .doesNotContain("FreeRatio=10");
    }

    @Test
    void memberUsesHugePagesWhereLinuxOffersThem() throws Exception {
        Path modes = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
        boolean isOffered = Files.isReadable(modes) && !Files.readString(modes).contains("[never]");
        String flag = "-XX:+UseTransparentHugePages";

        fakeJava("25");
        assertThat(tuning("pando run").contains(flag)).isEqualTo(isOffered);
        assertThat(tuning("PANDO_JVM=-XX:+UseLargePages pando run")).doesNotContain(flag);
        assertThat(tuning("PANDO_JVM=-XX:+UseZGC pando run")).doesNotContain(flag);
    }

    @Test
    void collectorThatTheUserChoseIsNotTuned() throws Exception {
        fakeJava("25");

        assertThat(tuning("PANDO_JVM=-XX:+UseZGC pando run")).contains(INLINING).doesNotContain("G1", "Tenuring");
    }

    @Test
    void collectorThatTheUserChoseIndirectlyIsNeitherReplacedNorTuned() throws Exception {
        Files.writeString(dir.resolve("collector"), "-Xmx64m\r\n\"-XX:+UseParallelGC\"");
        Files.writeString(dir.resolve("nested"), "-XX:VMOptionsFile=collector\r\n");

        for (String choice : List.of("@collector", "-XX:VMOptionsFile=collector", "@nested")) {
            Map<String, String> variables = Map.of("PANDO_JVM", choice + " -XX:+PrintCommandLineFlags -version");
            for (String command : List.of("status", "run")) {
                assertThat(installed.output(List.of("pando", command), variables))
                        .as("%s with %s", command, choice)
                        .contains("-XX:+UseParallelGC")
                        .doesNotContain("Tenuring");
            }
        }
        fakeJava("25");
        assertThat(tuning("PANDO_JVM=-XX:+AggressiveHeap pando status")).doesNotContain("Serial");
    }

    @Test
    void flagsThatChooseNoCollectorKeepTheTuning() throws Exception {
        fakeJava("25");
        Files.writeString(dir.resolve("comment"), "# -XX:+UseZGC\n");

        for (String flags : List.of("-XX:+UseContainerSupport -XX:MaxGCPauseMillis=20", "@comment", "@missing")) {
            assertThat(tuning("PANDO_JVM='" + flags + "' pando run")).contains("MaxTenuringThreshold");
            assertThat(tuning("PANDO_JVM='" + flags + "' pando status")).startsWith(QUICK);
        }
    }

    @Test
    void memberKeepsTheJvmLogThatAFileConfigures() throws Exception {
        Files.writeString(dir.resolve("logging"), "-Xlog:gc\n");
        Map<String, String> variables = Map.of("JDK_JAVA_OPTIONS", "@logging", "PANDO_JVM", "-version");

        assertThat(installed.output(List.of("pando", "run"), variables)).contains("[gc] Using");
    }

    @Test
    void openJ9GetsNoLoggingFlags() throws Exception {
        fakeJava("25");
        assertThat(arguments("pando status")).contains("-Xlog");

        Files.createDirectories(javaHome.resolve("lib/j9vm"));
        assertThat(arguments("pando status")).doesNotContain("-Xlog");
        assertThat(arguments("pando run")).doesNotContain("-Xlog");
    }

    @Test
    void rejectsAnOldJavaByItsOutputOrItsReleaseFile() throws Exception {
        Path java = fakeJava("1.8.0_402");
        Map<String, String> variables = Map.of("JAVA_HOME", javaHome.toString());
        String remedy = "; install Java 25 or later, or set JAVA_HOME.";
        assertThat(failure(variables)).isEqualTo("pando: " + java + " is Java 1.8.0_402" + remedy);

        Files.writeString(javaHome.resolve("release"), "JAVA_VERSION=\"24.0.2\"\nJAVA_VERSION_DATE=\"2025-07-15\"\n");
        assertThat(failure(variables)).isEqualTo("pando: " + java + " is Java 24.0.2" + remedy);
    }

    @Test
    void reportsThatJavaIsMissing() throws Exception {
        assertThat(failure(Map.of("JAVA_HOME", javaHome.toString())))
                .isEqualTo("pando: JAVA_HOME (" + javaHome + ") has no bin/java; set it to Java 25 or later.");

        String jar = installed.home().resolve("lib/pando.jar").toString();
        assertThat(failure(Map.of("JAVA_HOME", "", "PATH", dir.resolve("bin").toString(), "PANDO_JAR", jar)))
                .isEqualTo("pando: there is no java on the PATH; install Java 25 or later, or set JAVA_HOME.");
    }
}
