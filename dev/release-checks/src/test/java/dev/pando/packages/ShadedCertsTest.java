package dev.pando.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The executable jar leaves out most of Bouncy Castle, but keeps what {@code pando certs} needs. */
@Tag("slow")
@Tag("real-clock")
final class ShadedCertsTest {
    private static final Path JAR = Project.root().folder().resolve("pando-lab/target/pando.jar");

    @TempDir
    Path dir;

    @Test
    void theJarCreatesAndRenewsCertificates() throws Exception {
        assertThat(certs("a,192.0.2.1,2001:db8::1")).contains("pando-tls-ca.key", "member-a.crt", "created");
        assertThat(certs("--renew")).contains("member-a.crt", "renewed");
    }

    private String certs(String argument) throws Exception {
        Process process = new ProcessBuilder(ChildJvm.JAVA, "-jar", JAR.toString(), "certs", argument)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
