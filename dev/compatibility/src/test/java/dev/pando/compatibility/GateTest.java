package dev.pando.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.hosts.HostDataCheck;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class GateTest {
    private static final Check PASSES = (release, current, sandbox) -> new Check.Result("fine", List.of());

    private final StringWriter output = new StringWriter();

    @TempDir
    Path work;

    @Test
    void runsACheckAgainstThePreviousReleaseByDefault() {
        assertThat(gate(Map.of("a", PASSES, "b", PASSES), "--release=one", "--release=two"))
                .isZero();
        assertThat(output.toString()).contains("PASS a@two", "PASS b@two", "2 of 2");
    }

    @Test
    void failsIfACheckFindsAProblemAndStillRunsTheOthers() {
        Check finds = (release, current, sandbox) -> new Check.Result("", List.of("lost a flag"));

        assertThat(gate(Map.of("a", finds, "b", PASSES), "--release=one")).isEqualTo(1);
        assertThat(output.toString()).contains("FAIL a", "lost a flag", "PASS b");
    }

    @Test
    void skipsReleasesThatACheckDoesNotApplyTo() {
        assertThat(gate(Map.of("a", PASSES, "hosts", new HostDataCheck()), "--release=0.1"))
                .isZero();
        assertThat(output.toString()).contains("1 of 1").doesNotContain("hosts");
    }

    @Test
    void failsIfACheckThrows() {
        Check throwsError = (release, current, sandbox) -> {
            throw new IOException("no member");
        };

        assertThat(gate(Map.of("a", throwsError), "--release=one")).isEqualTo(1);
        assertThat(output.toString()).contains("FAIL a", "no member");
    }

    @Test
    void failsIfThereIsNothingToRun() {
        assertThat(gate(Map.of("a", PASSES))).isEqualTo(2);
        assertThat(gate(Map.of(), "--release=one")).isEqualTo(2);
        assertThat(gate(Map.of("a", PASSES), "--release=one", "misspelled")).isEqualTo(2);
    }

    @Test
    void runsOneCheckAgainstOneRelease() {
        assertThat(gate(Map.of("a", PASSES, "b", PASSES), "--release=one", "--release=two", "b@two"))
                .isZero();
        assertThat(output.toString()).contains("PASS b@two", "1 of 1");
    }

    @Test
    void rejectsAReleaseThatTheCheckDoesNotApplyTo() {
        assertThat(gate(Map.of("hosts", new HostDataCheck()), "--release=0.1", "--release=0.2", "hosts@0.1"))
                .isEqualTo(2);
    }

    @Test
    void listsADataCheckForEachReleaseThatHasSuchData() {
        Map<String, Check> checks = Map.of("hosts", new HostDataCheck());

        assertThat(gate(checks, "--release=0.1", "--release=0.2", "--release=0.3", "--list"))
                .isZero();
        assertThat(output.toString().lines()).containsExactly("hosts@0.2", "hosts@0.3");
    }

    @Test
    void aHungCheckFailsByName() {
        Check hangs = (release, current, sandbox) -> {
            new CountDownLatch(1).await();
            return new Check.Result("woke up", List.of());
        };

        assertThat(gate(Map.of("a", hangs), Duration.ofMillis(100), "--release=one"))
                .isEqualTo(1);
        assertThat(output.toString()).contains("FAIL a@one", "timed out");
    }

    private int gate(Map<String, Check> checks, String... arguments) {
        return gate(checks, RealClock.TIMEOUT, arguments);
    }

    private int gate(Map<String, Check> checks, Duration timeout, String... arguments) {
        List<String> all = new ArrayList<>(List.of("--current=current", "--work=" + work));
        all.addAll(List.of(arguments));
        PrintWriter out = new PrintWriter(output, true);
        return new CommandLine(new Gate(checks, timeout, out)).setErr(out).execute(all.toArray(String[]::new));
    }
}
