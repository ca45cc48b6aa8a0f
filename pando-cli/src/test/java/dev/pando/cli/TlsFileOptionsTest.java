package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.options.TlsFileOptions;
import dev.pando.cli.support.PandoFacade;
import dev.pando.transport.TlsOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs members and client commands with key stores and SPIFFE certificates. */
@Tag("slow")
@Tag("real-clock")
final class TlsFileOptionsTest {
    private static final Path CERTIFICATES =
            Path.of("../pando-transport/src/test/resources/dev/pando/transport/testing/certificates");

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    /** Splits a command line. {@code @NAME} is a certificate file, and {@code %NAME} a file in the test's folder. */
    private String[] words(String line) {
        return Stream.of(line.split(" "))
                .map(word -> word.startsWith("@")
                        ? CERTIFICATES.resolve(word.substring(1)).toString()
                        : word)
                .map(word ->
                        word.startsWith("%") ? folder.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new);
    }

    @Test
    void argumentsForAnotherProcessKeepTheNamesAndRoles() {
        TlsOptions files = TlsOptions.of(Path.of("cert"), Path.of("key"), Path.of("ca"));
        assertThat(TlsFileOptions.asArguments(files.expectedName("db").memberMark("DNS:member")))
                .containsExactly(
                        words("--tls-cert cert --tls-key key --tls-ca ca --tls-name db --tls-member DNS:member"));
        assertThat(TlsFileOptions.asArguments(
                        files.spiffeMembers(List.of("spiffe://a/m")).spiffeClients(List.of("spiffe://a/c"))))
                .containsExactly(words("--tls-cert cert --tls-key key --tls-ca ca --tls-spiffe-member spiffe://a/m"
                        + " --tls-spiffe-client spiffe://a/c"));
    }

    @Test
    void passwordsComeFromFilesOrVariablesAndAreNeverPrinted() throws Exception {
        Files.writeString(folder.resolve("store"), "\ufeffstore-secret\r\n\r\n");
        Files.writeString(folder.resolve("key"), "key-secret\r\n");
        Files.writeString(folder.resolve("trust"), "trust-secret");
        try (MemberInProcess member = MemberInProcess.run(
                "start",
                folder.resolve("1"),
                words("--tls-keystore @both.jks --tls-keystore-password-file %store --tls-key-alias member"
                        + " --tls-key-password-file %key --tls-truststore @trust.p12"
                        + " --tls-truststore-password-file %trust"))) {
            String status = "status --via " + member.address() + " --tls-truststore @trust.p12 --tls-keystore ";
            ProcessBuilder command = new ProcessBuilder(
                            CliProcess.command(words(status + "@both.jks --tls-key-alias client")))
                    .redirectErrorStream(true);
            command.environment().put("PANDO_TLS_KEYSTORE_PASSWORD", "store-secret");
            command.environment().put("PANDO_TLS_KEY_PASSWORD", "key-secret");
            command.environment().put("PANDO_TLS_TRUSTSTORE_PASSWORD", "trust-secret");
            Process process = command.start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            assertThat(output).contains(member.address()).doesNotContain("secret");

            assertThat(cli.run(words(status + "@client.p12 --tls-keystore-password-file %trust")))
                    .isEqualTo(2);
            assertThat(cli.err()).contains("client.p12 is wrong").doesNotContain("secret");
        }
    }

    @Test
    void aSpiffeMemberAdmitsItsOwnIdAndTheListedClients() throws Exception {
        String own = "--tls-cert @svid-pando.pem --tls-key @svid-pando.pem --tls-ca @ca.crt";
        try (MemberInProcess member = MemberInProcess.run(
                "start",
                folder.resolve("1"),
                words(own + " --tls-spiffe-client spiffe://example.org/a,spiffe://example.org/pando-admin"))) {
            assertThat(
                            cli.run(
                                    words(
                                            "status --via " + member.address() + " --tls-ca @ca.crt --tls-spiffe-member"
                                                    + " spiffe://example.org/pando --tls-cert @svid-pando-admin.pem --tls-key @svid-pando-admin.pem")))
                    .as(cli::err)
                    .isZero();

            // The command looks up the member to replace as a client, with the member's default id.
            cli.run(words("replace nosuch --listen :0 --data %2 --via " + member.address() + " " + own));
            assertThat(cli.err()).contains("nosuch").doesNotContain("certificate");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "--tls-keystore a|must be given together",
                "--tls-spiffe-member spiffe://a/b|must be given together",
                "--tls-keystore a --tls-cert b --tls-ca c|--tls-keystore replaces --tls-cert and --tls-key",
                "--tls-keystore a --tls-truststore b --tls-ca c|--tls-truststore replaces --tls-ca",
                "--tls-cert a --tls-key b --tls-ca c --tls-key-alias d|require --tls-keystore",
                "--tls-keystore a --tls-ca c --tls-truststore-password-file d|requires --tls-truststore",
                "--tls-keystore a --tls-ca c --tls-keystore-password-file %none|cannot read the password from",
                "--tls-keystore a --tls-ca c --tls-keystore-password-file @ca.crt|ca.crt is not a password file",
                "--tls-keystore a --tls-ca c --tls-spiffe-member pando|'pando' is not a SPIFFE id",
                "--tls-keystore a --tls-ca c --tls-spiffe-member spiffe://a/b --tls-member DNS:c|Use only one of them"
            })
    void flagsThatDoNotFitTogetherAreAUsageError(String flags, String message) {
        assertThat(cli.run(words("start --listen :0 --data %1 " + flags))).isEqualTo(2);
        assertThat(cli.err()).contains(message);
    }
}
