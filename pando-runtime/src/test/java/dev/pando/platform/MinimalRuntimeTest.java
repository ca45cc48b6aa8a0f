package dev.pando.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Listener;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.testsupport.ChildJvm;
import dev.pando.transport.Transport;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.simple.SimpleLogger;

/**
 * Runs a durable member through a restart in a JVM that lacks optional JDK modules, as a {@code jlink} image may. This
 * test has its own package because the module path hides class path classes in the library's packages.
 */
@Tag("real-clock")
@Tag("slow")
final class MinimalRuntimeTest {
    private static final String FALLBACK = "Direct I/O is unavailable";
    private static final String PANDO = "dev.pando,org.slf4j.simple";

    @TempDir
    Path dir;

    @Test
    void onTheClassPathAMemberNeedsOnlyJavaBase() throws Exception {
        assertThat(run("--limit-modules=java.base", "-cp", ChildJvm.CLASS_PATH))
                .isEqualTo("null on [java.base]: 20 intact");
        assertThat(dir.resolve("log")).content(UTF_8).containsOnlyOnce(FALLBACK);
    }

    @Test
    void onTheModulePathAMemberNeedsOnlyJavaBase() throws Exception {
        assertThat(runOnModulePath(PANDO)).isEqualTo("dev.pando on [java.base]: 20 intact");
        assertThat(dir.resolve("log")).content(UTF_8).containsOnlyOnce(FALLBACK);
    }

    @Test
    void onTheModulePathDirectIoIsUsedIfItsModuleIsAdded() throws Exception {
        assertThat(runOnModulePath(PANDO + ",jdk.unsupported"))
                .isEqualTo("dev.pando on [java.base, jdk.unsupported]: 20 intact");
        assertThat(dir.resolve("log")).content(UTF_8).doesNotContain(FALLBACK);
    }

    private String runOnModulePath(String modules) throws Exception {
        List<String> path = new ArrayList<>();
        for (Class<?> type :
                List.of(Raft.class, LogEntry.class, Disk.class, Transport.class, Logger.class, SimpleLogger.class)) {
            path.add(locationOf(type));
        }
        return run(
                "--module-path=" + String.join(File.pathSeparator, path),
                "--limit-modules=" + modules,
                "--add-modules=" + modules,
                "-cp",
                locationOf(Application.class));
    }

    private static String locationOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }

    /** Runs {@link Application} and returns its output. Its log goes to the file {@code log}. */
    private String run(String... flags) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(ChildJvm.JAVA);
        command.add("-XX:TieredStopAtLevel=1");
        command.addAll(List.of(flags));
        command.add(Application.class.getName());
        command.add(dir.resolve("data").toString());
        Process process = new ProcessBuilder(command)
                .redirectOutput(dir.resolve("out").toFile())
                .redirectError(dir.resolve("log").toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            String output = Files.readString(dir.resolve("out"));
            assertThat(process.exitValue())
                    .as("%s%s", output, Files.readString(dir.resolve("log")))
                    .isZero();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    /** Fills several segments, restarts, and reads the entries back. */
    static final class Application {
        private Application() {}

        public static void main(String[] args) {
            Path data = Path.of(args[0]);
            List<Long> indexes = new ArrayList<>();
            try (Member member = start(data)) {
                for (int i = 0; i < 20; i++) {
                    indexes.add(member.log().append(payload(i).getBytes(UTF_8)).index());
                }
            }
            int intact = 0;
            try (Member member = start(data)) {
                member.log().append(new byte[1]);
                for (int i = 0; i < indexes.size(); i++) {
                    try (Listener listener = member.log().listen(indexes.get(i))) {
                        intact += new String(listener.next().payload(), UTF_8).equals(payload(i)) ? 1 : 0;
                    }
                }
            }
            List<String> modules = ModuleLayer.boot().modules().stream()
                    .map(Module::getName)
                    .filter(name -> name.startsWith("java.") || name.startsWith("jdk."))
                    .sorted()
                    .toList();
            System.out.print(Raft.class.getModule().getName() + " on " + modules + ": " + intact + " intact");
        }

        private static Member start(Path data) {
            return Raft.options().dataDir(data).segmentBytes(64 << 10).start("127.0.0.1:0");
        }

        private static String payload(int number) {
            return (number + ",").repeat(4000);
        }
    }
}
