package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The launcher {@code deploy/bin/pando} shortens the JVM's start with an archive of loaded classes. The first client
 * command, such as {@code get}, builds the archive in the background from a training run, and later commands use it.
 *
 * <p>Each test runs shell commands in a directory that holds a fake JDK and an empty jar. A {@code pando} command
 * prints "shares" if it used a class data archive, "aot" if it used an AOT cache, and nothing if it used neither. The
 * user's cache is in "my cache", which the scripts write as {@code my*}. With {@code PANDO_CDS=install}, the launcher
 * builds a cache named {@code cds-*} beside the jar.
 */
@Tag("slow")
@Tag("real-clock")
final class LauncherCacheTest {
    /**
     * The fake {@code java}. A training run adds a line to the file {@code runs}, and writes its arguments to the file
     * {@code training}. If GATE names a FIFO, the training run waits for it. If FAIL is set, building the archive
     * fails. The command {@code lock} prints its environment.
     */
    private static final String JAVA = """
            #!/bin/sh
            case $* in *Training*) [ -z "${GATE:-}" ] || cat "$GATE" ;; *' lock') env ;; esac
            case $* in *Training*) echo "$*" >"$JAVA_HOME/training" ;; esac
            for word; do
              case $word in
                -XX:AOTMode=record) echo trained >>"$JAVA_HOME/runs" ;;
                -XX:AOTCache=archive) echo classes >archive && [ -z "${FAIL:-}" ] || exit ;;
                -XX:AOTCache=*) echo shares ;;
              esac
            done
            """;

    @TempDir
    Path dir;

    @BeforeEach
    void install() throws Exception {
        Path bin = Files.createDirectory(dir.resolve("bin"));
        Files.writeString(bin.resolve("java"), JAVA);
        run("chmod +x bin/java; mkdir lib; touch lib/classlist lib/modules release jar");
    }

    /**
     * Runs a script that must succeed, and returns its output. In the script, {@code $0} is the launcher. The function
     * {@code pando} calls it and also waits for background builds, which inherit descriptor 20 and so keep a pipe open.
     */
    private String run(String script) throws Exception {
        Path launcher = Project.root().folder().resolve("deploy/bin/pando").toAbsolutePath();
        String function = "pando() { \"$0\" \"$@\" 20>&1 | cat; }; ";
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", function + script, launcher.toString());
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment()
                .putAll(Map.of("JAVA_HOME", dir.toString(), "PANDO_JAR", "jar", "XDG_CACHE_HOME", dir + "/my cache"));
        Process process =
                builder.directory(dir.toFile()).redirectErrorStream(true).start();
        String output = Installation.rest(process);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private void fillCache() throws Exception {
        assertThat(run("pando get; pando get")).isEqualTo("shares");
    }

    @Test
    void membersReadTheCacheButNeverBuildIt() throws Exception {
        assertThat(run("pando run; pando host; pando @file; PANDO_CDS=off pando get"))
                .isEmpty();
        assertThat(dir.resolve("my cache")).doesNotExist();
        fillCache();
        assertThat(run("pando run; PANDO_CDS=off pando run")).isEqualTo("shares");
    }

    @Test
    void concurrentFirstStartsPrintNoErrors() throws Exception {
        assertThat(run("for i in 1 2 3 4; do (pando get; pando get) & done; wait; pando get")
                        .lines())
                .containsOnly("shares")
                .endsWith("shares");
    }

    @Test
    void archiveThatChangedAfterItsChecksumIsRebuilt() throws Exception {
        fillCache();

        assertThat(run("touch -t 200001010000 my*/pando/*/checksum; pando get")).isEmpty();
        assertThat(run("pando get")).isEqualTo("shares");
    }

    @Test
    void changedJarOrJavaGetsANewArchive() throws Exception {
        fillCache();

        assertThat(run("echo >>jar; pando get; echo >>lib/modules; pando get")).isEmpty();
        // Changes the jar's content, but neither its size nor its modification time.
        assertThat(run("touch -r jar time; printf x >jar; touch -r time jar; pando get"))
                .isEmpty();
        assertThat(dir.resolve("runs")).content().hasLineCount(4);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "chmod o+w .",
                "chmod 1777 my*",
                "chmod g+w my*/pando",
                "chmod o+w my*/pando/*",
                "mv my*/pando . && ln -s ../pando my*/",
                "rm -r my*; touch 'my cache'",
                "unset XDG_CACHE_HOME"
            })
    void sharedOrUnusableDirectoryIsIgnored(String change) throws Exception {
        fillCache();

        assertThat(run(change + "; pando get")).isEmpty();
    }

    @Test
    void memberIgnoresACorruptArchive() throws Exception {
        fillCache();
        assertThat(run("echo Classes > my*/pando/*/archive; touch my*/pando/*/checksum; pando run"))
                .isEmpty();
    }

    @Test
    void installedCacheNeedsNoHomeDirectory() throws Exception {
        assertThat(run("unset XDG_CACHE_HOME; PANDO_CDS=install pando version; pando run"))
                .isEqualTo("shares\nshares");
    }

    @Test
    void onlyAnInstallTrainsMethodProfiles() throws Exception {
        assertThat(run("pando get; cat training"))
                .contains("TieredStopAtLevel=1")
                .endsWith("Training classes");
        assertThat(run("PANDO_CDS=install pando get; cat training"))
                .doesNotContain("TieredStopAtLevel")
                .endsWith("Training profiles");
    }

    @Test
    void failedBuildIsSilentAndNotRetriedAtOnce() throws Exception {
        assertThat(run("export FAIL=1; pando get; pando get; ls my*/pando/*")).isEqualTo("lock");
        assertThat(dir.resolve("runs")).hasContent("trained");
        assertThat(run("FAIL=1 PANDO_CDS=install pando version")).startsWith("pando: cannot build the start-up cache");
    }

    /** The gate blocks the build until {@code read} has returned. Its status is 1 at the end of its input. */
    @Test
    void backgroundBuildDoesNotKeepTheCallersPipeOpen() throws Exception {
        assertThat(run("""
                mkfifo gate
                { GATE=$PWD/gate "$0" get 2>&1 | { read -t 60; echo "read: $?"; }; echo >gate; } 20>&1 | cat
                """)).as("end of input, not a timeout").isEqualTo("read: 1");
    }

    /** Exports every variable name that the launcher assigns, and checks that Java still sees the caller's values. */
    @Test
    void exportedVariablesReachJavaUnchanged() throws Exception {
        fillCache();

        assertThat(run("""
                names=$(grep -oE '[a-z][a-z_]*=' "$0" | sort -u)
                for each in checksum= $names; do export "${each}mine"; done
                pando lock | grep '^[a-z][a-z_]*='
                """).lines()).contains("version=mine").allMatch(line -> line.endsWith("=mine"));
    }

    @Test
    void installRebuildsOnlyACorruptCache() throws Exception {
        run("export PANDO_CDS=install; pando get; pando run");
        assertThat(dir.resolve("runs")).content().hasLineCount(1);

        run("echo Classes > cds-*/archive; touch cds-*/checksum; PANDO_CDS=install pando get");
        assertThat(dir.resolve("runs")).content().hasLineCount(2);
    }

    /** Of the three backdated directories, only {@code cds-1} has the name of a cache. */
    @Test
    void installDeletesOnlyOldCaches() throws Exception {
        assertThat(run("""
                mkdir notes 'cds-1 notes' cds-2024-report cds-1; touch -t 200001010000 cds-*; mkdir cds-{2,3,4}
                PANDO_CDS=install pando get; ls
                """).lines())
                .contains("notes", "cds-1 notes", "cds-2024-report", "cds-2")
                .doesNotContain("cds-1");
    }

    @Test
    void cacheBesideAJarInAStickyDirectoryIsIgnored() throws Exception {
        run("PANDO_CDS=install pando get; chmod 1777 .");

        assertThat(run("pando run")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"chmod 1777 .", "rm lib/classlist", "echo false >cksum; chmod +x cksum; PATH=$PWD:$PATH"})
    void installOfAnUnusableCacheFailsBeforeTraining(String change) throws Exception {
        assertThat(run(change + "; PANDO_CDS=install pando get")).startsWith("pando: cannot build the start-up cache");
        assertThat(dir.resolve("runs")).doesNotExist();
    }

    @Test
    void mistypedCacheSettingIsRejected() throws Exception {
        assertThat(run("PANDO_CDS=instal pando version")).isEqualTo("pando: PANDO_CDS must be install, off or empty.");
    }

    @Test
    void cacheSettingIgnoresCase() throws Exception {
        assertThat(run("PANDO_CDS=Install pando run; PANDO_CDS=OFF pando run")).isEqualTo("shares");
    }
}
