package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the files that {@code pando certs} writes, with the JDK's certificate parser. */
@Tag("slow")
final class CertsCommandTest {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String SUBJECT_KEY_ID = "2.5.29.14";
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private int run(String line) {
        String[] words = ("certs --out %tls " + line).strip().split(" ");
        return cli.run(Stream.of(words)
                .map(word ->
                        word.startsWith("%") ? folder.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new));
    }

    /** Runs the command, and returns the action and file name of each certificate. */
    private List<String> certs(String line) {
        assertThat(run("--json " + line)).as(cli::err).isZero();
        List<String> outcomes = new ArrayList<>();
        for (JsonNode each : Json.parse(cli.out()).path("certificates")) {
            outcomes.add(each.path("action").asText() + " "
                    + Path.of(each.path("certificate").asText()).getFileName());
        }
        return outcomes;
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                contents.put(folder.relativize(file).toString().replace('\\', '/'), Files.readString(file));
            }
        }
        return contents;
    }

    private X509Certificate certificate(String name) throws Exception {
        try (InputStream in = Files.newInputStream(folder.resolve("tls/" + name + ".crt"))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    private List<String> names(String name) throws Exception {
        return certificate(name).getSubjectAlternativeNames().stream()
                .map(each -> String.valueOf(each.get(1)))
                .toList();
    }

    private static Duration lifetime(X509Certificate certificate) {
        return Duration.between(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    private void assertFailsAndChangesNothing(String line, int exitCode, String message) throws IOException {
        Map<String, String> before = files();
        assertThat(run(line)).as(cli::err).isEqualTo(exitCode);
        assertThat(cli.err()).contains(message);
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void eachHolderGetsADirectoryWithOnlyItsOwnKey() throws Exception {
        assertThat(run("a,b")).as(cli::err).isZero();

        assertThat(files().keySet())
                .containsExactly(
                        "tls-ca.key",
                        "tls-holders/.gitignore",
                        "tls-holders/client-admin/ca.crt",
                        "tls-holders/client-admin/client-admin.crt",
                        "tls-holders/client-admin/client-admin.key",
                        "tls-holders/member-a/ca.crt",
                        "tls-holders/member-a/member-a.crt",
                        "tls-holders/member-a/member-a.key",
                        "tls-holders/member-b/ca.crt",
                        "tls-holders/member-b/member-b.crt",
                        "tls-holders/member-b/member-b.key",
                        "tls/ca.crt",
                        "tls/client-admin.crt",
                        "tls/client-admin.key",
                        "tls/member-a.crt",
                        "tls/member-a.key",
                        "tls/member-b.crt",
                        "tls/member-b.key");
        assertThat(cli.out()).contains("Keep " + folder.resolve("tls-ca.key") + " secret and off the hosts");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void onlyTheOwnerCanReadKeys() throws Exception {
        certs("a");
        for (String key : List.of(
                "tls-ca.key", "tls/member-a.key", "tls/client-admin.key", "tls-holders/member-a/member-a.key")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(key))))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void certificatesHaveTheirRolesAndAreBackdated() throws Exception {
        certs("a --san lb.example.org,192.0.2.9");
        X509Certificate authority = certificate("ca");
        X509Certificate member = certificate("member-a");
        X509Certificate client = certificate("client-admin");

        assertThat(authority.getBasicConstraints()).isZero();
        assertThat(lifetime(authority)).hasDays(3651);
        assertThat(names("member-a"))
                .containsExactly(
                        "a",
                        "lb.example.org",
                        "192.0.2.9",
                        "localhost",
                        "127.0.0.1",
                        "0:0:0:0:0:0:0:1",
                        "pando:member");
        assertThat(member.getExtendedKeyUsage()).containsExactly(SERVER_AUTH, CLIENT_AUTH);
        assertThat(client.getSubjectAlternativeNames()).isNull();
        assertThat(client.getExtendedKeyUsage()).containsExactly(CLIENT_AUTH);
        for (X509Certificate leaf : List.of(member, client)) {
            leaf.verify(authority.getPublicKey());
            assertThat(leaf.getBasicConstraints()).isEqualTo(-1);
            assertThat(leaf.getNonCriticalExtensionOIDs()).contains(SUBJECT_KEY_ID, AUTHORITY_KEY_ID);
            assertThat(leaf.getNotBefore().toInstant()).isBefore(Instant.now().minus(Duration.ofHours(23)));
            assertThat(lifetime(leaf)).hasDays(731);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "localhost:1,localhost:2,LOCALHOST|member-localhost|localhost",
                ",Db1.Example.ORG.:10240, db1.example.org,|member-db1.example.org|db1.example.org",
                "\"a,a\"|member-a|a",
                "192.0.2.1:10240,192.0.2.1|member-192.0.2.1|192.0.2.1",
                "[2001:DB8::1]:1,2001:db8:0::1,[2001:db8::1%eth0]|member-2001_db8_0_0_0_0_0_1|2001:db8:0:0:0:0:0:1",
                "*.pando.default.svc:10240|member-_.pando.default.svc|*.pando.default.svc"
            })
    void spellingsOfOneHostGiveOneCertificate(String hosts, String file, String name) throws Exception {
        assertThat(certs(hosts))
                .containsExactly("created ca.crt", "created " + file + ".crt", "created client-admin.crt");
        assertThat(names(file)).startsWith(name);
        assertThat(cli.err()).isEmpty();
    }

    @Test
    void shortWildcardIsAcceptedBesideItsFullNameAndCanBeRenewedAlone() throws Exception {
        certs("*.pando --san *.pando.default.svc");
        certs("*.pando --renew");
        assertThat(names("member-_.pando")).contains("*.pando", "*.pando.default.svc");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ",|give the members' hosts",
                "a,db_1|only letters, digits and inner hyphens",
                "a..b|only letters, digits and inner hyphens",
                "192.0.2.256|not an IPv4 address",
                "1:2:3|not an IPv6 address",
                "0.0.0.0:10240|can be listened on, but not connected to",
                "0:0:0:0:0:0:0:0|the address at which others reach the member",
                "a-|neither a name nor an IP address",
                "pando-*.pando|a wildcard must be the whole first label",
                "*.pando --san pando|ignore the wildcard *.pando,",
                "a --san *.local|ignore the wildcard *.local,",
                "*.pando,*.pando.default.svc|ignore the wildcard *.pando,",
                "a:port|has a port that is not a number",
                "https://a:1|is a URL",
                "../a|has a slash",
                "a --client ../ann|--client takes names",
                "a --days 0|--days must be 1 to 3650",
                "--client ann --san b|--san requires the members' hosts",
                "--renew|has no certificates to renew",
                "a --ca-key %tls/ca.key|would be copied to the hosts"
            })
    void badInputIsAUsageError(String line, String message) throws Exception {
        assertFailsAndChangesNothing(line, 2, message);
    }

    @Test
    void aSecondDeploymentsWildcardGetsTheSameCaOnlyBesideAnExistingMember() throws Exception {
        certs("*.shop.default.svc");

        assertFailsAndChangesNothing("*.notes.default.svc", 2, "all rights on each other");

        assertThat(certs("*.shop.default.svc,*.notes.default.svc")).contains("created member-_.notes.default.svc.crt");
    }

    @Test
    void anotherRunAddsCertificatesUnderTheSameCa() throws Exception {
        certs("a");
        Map<String, String> before = files();

        assertThat(certs("a,b")).containsExactly("kept ca.crt", "kept member-a.crt", "created member-b.crt");
        assertThat(certs("--client Ann")).containsExactly("kept ca.crt", "created client-ann.crt");

        assertThat(files()).containsAllEntriesOf(before).hasSize(before.size() + 10);
        certificate("member-b").verify(certificate("ca").getPublicKey());
        certificate("client-ann").verify(certificate("ca").getPublicKey());
    }

    @Test
    void renewalKeepsKeysAndNamesAndEndsWithTheCa() throws Exception {
        certs("a,b --days 1 --san lb");
        X509Certificate old = certificate("member-a");
        Files.delete(folder.resolve("tls/member-b.key"));
        Map<String, String> keys = files();
        keys.keySet().removeIf(name -> !name.endsWith(".key"));

        assertFailsAndChangesNothing("a --san other", 1, "add --renew");
        assertThat(certs("a --renew --san other")).containsExactly("kept ca.crt", "renewed member-a.crt");
        assertThat(lifetime(certificate("member-a"))).hasDays(731);
        assertThat(cli.err()).isEmpty();
        assertThat(certs("--renew --days 3650"))
                .containsExactly(
                        "kept ca.crt", "renewed client-admin.crt", "renewed member-a.crt", "renewed member-b.crt");

        assertThat(files()).containsAllEntriesOf(keys);
        assertThat(certificate("member-a").getPublicKey()).isEqualTo(old.getPublicKey());
        assertThat(certificate("member-a").getNotAfter())
                .isEqualTo(certificate("ca").getNotAfter());
        assertThat(names("member-a"))
                .containsExactly("a", "lb", "localhost", "127.0.0.1", "0:0:0:0:0:0:0:1", "pando:member", "other");
        assertThat(certificate("client-admin").getSubjectAlternativeNames()).isNull();
    }

    @Test
    void renewalAddsTheHoldersDirectoriesToAFlatDirectory() throws Exception {
        certs("a");
        Files.move(folder.resolve("tls-holders"), folder.resolve("elsewhere"));

        certs("--renew");

        assertHolderIsCurrent("member-a");
        assertHolderIsCurrent("client-admin");
    }

    @Test
    void rekeyReplacesOneKeyAndListsEveryCertificateOfTheOldOne() throws Exception {
        certs("a --client ann");
        String first = serial("client-ann");
        certs("--renew");
        assertHolderIsCurrent("client-ann");
        String second = serial("client-ann");
        Map<String, String> before = files();

        assertThat(run("--rekey --client ann")).as(cli::err).isZero();

        assertThat(cli.out()).contains("cert:ann", serial("client-ann"));
        assertThat(cli.out().lines().filter(line -> line.startsWith("deny")))
                .containsExactly("deny serial:" + first, "deny serial:" + second);
        assertThat(files())
                .containsEntry("tls/member-a.key", before.get("tls/member-a.key"))
                .doesNotContainValue(before.get("tls/client-ann.key"));
        assertHolderIsCurrent("client-ann");
        assertFailsAndChangesNothing("--rekey --client anne", 1, "check the name");
    }

    @Test
    void theDirectoryHasOnlyFilesAfterARenewal() throws Exception {
        certs("a");
        certs("--renew");

        assertThat(folder.resolve("tls")).isDirectoryNotContaining(Files::isDirectory);
    }

    @Test
    void certificatesAreIssuedIfNothingCanBeWrittenBesideTheDirectory() throws Exception {
        Files.createFile(folder.resolve("tls-holders"));
        Files.createFile(folder.resolve("tls-replaced-serials"));
        certs("a");
        String old = serial("member-a");

        assertThat(run("--rekey a")).as(cli::err).isZero();

        assertThat(cli.out()).contains("deny serial:" + old);
        assertThat(cli.err()).contains("tls-holders; give each", "may not list all earlier certificates");
    }

    private String serial(String name) throws Exception {
        return certificate(name).getSerialNumber().toString(16);
    }

    private void assertHolderIsCurrent(String name) {
        for (String file : List.of("ca.crt", name + ".crt", name + ".key")) {
            assertThat(folder.resolve("tls-holders/" + name + "/" + file))
                    .hasSameBinaryContentAs(folder.resolve("tls/" + file));
        }
    }

    @Test
    void aKeyWithoutItsCertificateIsNotOverwritten() throws Exception {
        certs("a");
        Files.delete(folder.resolve("tls/member-a.crt"));
        assertFailsAndChangesNothing("b,a", 1, "member-a.key has no certificate");
    }

    @Test
    void aMissingOrWrongCaKeyNeverStartsASecondCa() throws Exception {
        certs("a");
        Files.move(folder.resolve("tls-ca.key"), folder.resolve("safe.key"));
        cli.run("certs", "x", "--out", folder.resolve("other").toString());
        Files.writeString(folder.resolve("cut.key"), "-----BEGIN PRIVATE KEY-----\nMEEC");

        assertFailsAndChangesNothing("b", 1, "give its path with --ca-key");
        assertFailsAndChangesNothing("b --ca-key %other-ca.key", 1, "is not the key of a CA in");
        assertFailsAndChangesNothing("b --ca-key %cut.key", 1, "is not valid PEM");
        assertFailsAndChangesNothing("b --ca-key %tls/../other/ca.crt", 1, "holds no unencrypted private key");
        assertThat(certs("b --ca-key %safe.key")).containsExactly("kept ca.crt", "created member-b.crt");

        Files.copy(folder.resolve("other/member-x.crt"), folder.resolve("tls/member-x.crt"));
        assertFailsAndChangesNothing("--renew --ca-key %safe.key", 1, "member-x.crt was not issued by the CA");
    }

    @Test
    void theCaKeyFileRestoresALostCaCertificateAndIsFoundAmongOthers() throws Exception {
        certs("a");
        Path trusted = folder.resolve("tls/ca.crt");
        X509Certificate authority = certificate("ca");
        Files.delete(trusted);
        certs("a");
        assertThat(certificate("ca")).isEqualTo(authority);

        cli.run("certs", "x", "--out", folder.resolve("other").toString());
        String both = Files.readString(folder.resolve("other/ca.crt")) + Files.readString(trusted);
        Files.writeString(trusted, "\ufeff" + both.replace("\n", " \r\n"));
        certs("b");
        certificate("member-b").verify(authority.getPublicKey());
    }
}
