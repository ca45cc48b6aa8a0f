package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.ACCESS_DENIED;
import static dev.pando.cli.ExpectedExitCodes.FAILED;
import static dev.pando.cli.ExpectedExitCodes.USAGE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.access.AccessFile;
import dev.pando.cli.certs.Pem;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.transport.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code pando access}, and the start-up checks of a server's access options. An access file has lines such as
 * {@code grant PRINCIPAL ROLE GROUP/MACHINE}. In a command line, {@code %policy} is the file "policy" in the test's
 * folder.
 */
@Tag("extended")
final class AccessCommandTest {
    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    /** Runs a command line, in which {@code %NAME} is a file in the test's folder. */
    private int run(String line) {
        return cli.run(Stream.of(line.split(" "))
                .map(word ->
                        word.startsWith("%") ? folder.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new));
    }

    private Path write(String name, String... lines) throws IOException {
        return Files.write(folder.resolve(name), List.of(lines));
    }

    @Test
    void checkExitsWithTwelveUnlessTheRoleIsGranted() throws IOException {
        write("policy", "mode audit", "grant cert:a write */a-*", "grant cert:b admin *", "deny cert:b");

        assertThat(run("access check %policy cert:a read */a-data")).isZero();
        assertThat(cli.out()).contains("line 2: write */a-*", "cert:a has the role 'read' on */a-data");
        assertThat(run("access check %policy cert:a read */b-data --json")).isEqualTo(ACCESS_DENIED);
        assertThat(Json.parse(cli.out()).required("granted").asBoolean()).isFalse();
        assertThat(run("access check %policy cert:b read *")).isEqualTo(ACCESS_DENIED);
        assertThat(run("access check %policy cert:a read")).isEqualTo(USAGE);
    }

    @Test
    void checkNamesTheLineOfAMistake() throws IOException {
        write("policy", "# teams", "grant cert:a wirte *");

        assertThat(run("access check %policy")).isEqualTo(FAILED);
        assertThat(cli.err()).contains("line 2");
    }

    @Test
    void checkWarnsOfLikelyMistakes() throws IOException {
        write(
                "policy",
                "grant token:x admin *",
                "grant cert:client-a read */m/key",
                "grant anonymous write */a,b",
                "deny cert:typo");

        assertThat(run("access check %policy")).isZero();
        assertThat(cli.out())
                .contains(
                        "Line 1: No token line defines token:x",
                        "Line 2: cert:client-a looks like a file",
                        "Line 2: The second slash",
                        "Line 3: Callers without a credential",
                        "Line 3: A comma",
                        "names cert:typo",
                        "No client has 'admin'");
    }

    @Test
    @Tag("slow")
    void checkTakesTheNameSerialAndMemberMarkFromACertificate() throws IOException {
        assertThat(run("certs localhost --out %tls")).isZero();
        write("policy", "grant cert:admin admin *");
        assertThat(run("access check %policy %tls/client-admin.crt admin * --json"))
                .isZero();
        String serial = Json.parse(cli.out()).required("serial").asText();

        write("policy", "grant cert:admin admin *", "deny serial:" + serial);

        assertThat(run("access check %policy %tls/client-admin.crt admin *")).isEqualTo(ACCESS_DENIED);
        assertThat(run("access check %policy %tls/member-localhost.crt admin *"))
                .isZero();
        assertThat(run("access check %policy %tls-holders/client-admin admin *"))
                .isEqualTo(ACCESS_DENIED);
        assertThat(run("access check %policy %tls-holders/member-localhost admin *"))
                .isZero();
        assertThat(run("access check %policy %tls")).isEqualTo(USAGE);
    }

    @Test
    @Tag("slow")
    void checkFailsIfADenyLineNamesACertificateAuthority() throws IOException {
        assertThat(run("certs localhost --out %tls")).isZero();
        Path ca = folder.resolve("tls/ca.crt");
        write("chain", Files.readString(folder.resolve("tls/client-admin.crt")), Files.readString(ca));
        write(
                "policy",
                "deny serial:" + Pem.certificates(ca).get(0).getSerialNumber().toString(16));

        for (String file : List.of("%tls/ca.crt", "%chain")) {
            assertThat(run("access check %policy " + file)).isEqualTo(FAILED);
            assertThat(cli.err()).contains("does not withdraw the certificates that it has issued");
        }
    }

    @Test
    void tlsDirNearAHoldersDirectoryPointsToIt() throws IOException {
        Path holder = Files.createDirectories(folder.resolve("holders/member-a"));

        assertThat(run("resume --listen 127.0.0.1:0 --data %data --tls-dir %holders/a"))
                .isEqualTo(USAGE);
        assertThat(cli.err()).contains("did you mean " + holder);
        assertThat(run("resume --listen 127.0.0.1:0 --data %data --tls-dir %holders"))
                .isEqualTo(USAGE);
        assertThat(cli.err()).contains("has a directory for each holder");
    }

    @Test
    void denyJoinedToACommentIsAMistake() throws IOException {
        write("policy", "mode enforce", "#deny cert:a", "# deny cert:a", "# enddeny cert:b");

        assertThat(run("access check %policy")).isEqualTo(FAILED);
        assertThat(cli.err()).contains("line 4", "a line of its own");
    }

    @Test
    void tokenMatchesItsLineAndIsNeitherPrintedNorOverwritten() throws Exception {
        assertThat(run("access token scrape --out %token")).isZero();
        String token = Files.readString(folder.resolve("token")).strip();

        assertThat(cli.out() + cli.err()).doesNotContain(token);
        assertThat(AccessFile.open(write("policy", cli.out())).policy().holderOf(token))
                .isEqualTo(Principal.of("token:scrape"));
        assertThat(run("access token scrape --out %token")).isEqualTo(FAILED);
        assertThat(folder.resolve("token")).hasContent(token);
    }

    @Test
    void variableForTheAccessFilePreventsAStart() {
        cli.variable("PANDO_ACCESS_FILE", "missing");

        for (String command : List.of("resume", "host")) {
            assertThat(run(command + " --listen 127.0.0.1:0 --data %data")).isEqualTo(USAGE);
            assertThat(cli.err()).contains("PANDO_ACCESS_FILE is not supported");
        }
    }

    @Test
    void accessFileFromTheConfigurationExcludesInsecure() throws IOException {
        write("conf", "access-file = p");

        assertThat(run("resume --listen 127.0.0.1:0 --data %data --config %conf --insecure"))
                .isEqualTo(USAGE);
        assertThat(cli.err()).contains("--access-file cannot be combined with --insecure");
    }
}
