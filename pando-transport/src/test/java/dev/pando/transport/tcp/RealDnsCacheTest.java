package dev.pando.transport.tcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The resolver over the JVM's own cache, in a child JVM whose name service is a hosts file. */
@Tag("real-clock")
@Tag("extended")
final class RealDnsCacheTest {
    @Test
    void neitherACachedAnswerNorACachedFailureHidesAChange(@TempDir Path dir) throws Exception {
        Process process = ChildJvm.builder(
                        List.of("-Djdk.net.hosts.file=" + dir.resolve("hosts"), "-Dsun.net.inetaddr.ttl=600"),
                        Lookups.class)
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(process.waitFor(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                    .isTrue();
            assertThat(new String(process.getInputStream().readAllBytes(), UTF_8).lines())
                    .containsExactly(
                            "by spelling: fresh [127.0.0.2], cached [127.0.0.2]",
                            "by spelling: fresh [127.0.0.3], cached [127.0.0.2]",
                            "from the file: fresh [127.0.0.3], cached [127.0.0.2]",
                            "missing: fresh [], cached []",
                            "added: [127.0.0.4]");
        } finally {
            process.destroyForcibly();
        }
    }

    /** The JVM matches a hosts file by case, so the file lists every spelling in order to behave like DNS. */
    static final class Lookups {
        private Lookups() {}

        public static void main(String[] args) throws IOException {
            Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
            AtomicLong nanos = new AtomicLong();
            NameResolver bySpelling = new NameResolver(
                    host -> List.of(InetAddress.getAllByName(host)),
                    host -> List.of(),
                    () -> nanos.addAndGet(TimeUnit.MINUTES.toNanos(1)));
            Files.writeString(hosts, "127.0.0.2 db Db dB DB\n");
            print("by spelling", bySpelling.resolve("db"));
            Files.writeString(hosts, "127.0.0.3 db Db dB DB\n");
            print("by spelling", bySpelling.resolve("db"));
            print("from the file", NameResolver.SYSTEM.resolve("db"));
            print("missing", bySpelling.resolve("xy"));
            Files.writeString(hosts, "127.0.0.4 xy Xy xY XY\n");
            System.out.println("added: " + text(bySpelling.resolve("xy").fresh()));
        }

        private static void print(String what, NameResolver.Answer answer) {
            System.out.println(what + ": fresh " + text(answer.fresh()) + ", cached " + text(answer.cached()));
        }

        private static List<String> text(List<InetAddress> addresses) {
            return addresses.stream().map(InetAddress::getHostAddress).toList();
        }
    }
}
