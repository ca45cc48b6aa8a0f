package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.cli.options.FixedPlacement;
import dev.pando.cli.options.MemberOptions;
import dev.pando.cli.options.PeerPlacement;
import dev.pando.cli.options.Placement;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.PandoFacade;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import dev.pando.transport.tls.CredentialFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs real members and client commands with {@code --tls-dir} and the files of {@code pando certs}. */
@Tag("slow")
@Tag("real-clock")
final class TlsDirTest {
    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Command
    private static final class Member {
        @Mixin
        private MemberOptions options;

        Member(Placement placement) {
            options = new MemberOptions(placement);
        }
    }

    /** Splits a command line. {@code %NAME} is a file in the test's folder. */
    private String[] words(String line) {
        return Stream.of(line.split(" "))
                .map(word ->
                        word.startsWith("%") ? folder.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new);
    }

    private void succeeds(String line) {
        assertThat(cli.run(words(line))).as(cli::err).isZero();
    }

    private void isUsageError(String line, String message) {
        assertThat(cli.run(words(line))).as(cli::err).isEqualTo(2);
        assertThat(cli.err()).contains(message);
    }

    private MemberInProcess member(String command, String data, String flags) throws Exception {
        return MemberInProcess.run(command, folder.resolve(data), words(flags));
    }

    private TlsOptions memberTls(String flags) {
        Placement placement = flags.contains("--peers") ? new PeerPlacement() : new FixedPlacement();
        return CommandLine.populateCommand(new Member(placement), words("--data %1 " + flags))
                .options
                .tls();
    }

    /** Gives a directory the CA certificate and one certificate with its key. */
    private void copy(String name, String directory, String newName) throws IOException {
        Path target = Files.createDirectories(folder.resolve(directory));
        Files.copy(folder.resolve("tls/ca.crt"), target.resolve("ca.crt"));
        Files.copy(folder.resolve("tls/" + name + ".crt"), target.resolve(newName + ".crt"));
        Files.copy(folder.resolve("tls/" + name + ".key"), target.resolve(newName + ".key"));
    }

    @Test
    void threeMembersAndTheirClientsNeedOnlyTheDirectory() throws Exception {
        succeeds("certs 127.0.0.1:1,127.0.0.1:2,b,c --out %tls");
        copy("member-b", "own", "member-b");
        copy("member-c", "secret", "tls");
        try (MemberInProcess first = member("start", "1", "--tls-dir %tls");
                MemberInProcess second = member("join", "2", "--tls-dir %own --via " + first.address());
                MemberInProcess third = member("join", "3", "--tls-dir %secret --via " + first.address())) {
            succeeds("certs --renew --out %tls");
            cli.in("one\n".getBytes(UTF_8));
            succeeds("append --timeout 60s --tls-dir %tls --via localhost:" + second.port());
            for (String directory : words("%tls %own %secret")) {
                assertThat(cli.run(
                                "members", "--timeout=60s", "--json", "--tls-dir", directory, "--via", third.address()))
                        .as(cli::err)
                        .isZero();
                assertThat(Json.parse(cli.out()).findValuesAsText("address"))
                        .contains(first.address(), second.address(), third.address());
            }
            cli.in("status\n".getBytes(UTF_8));
            succeeds("shell --timeout 60s --tls-dir %tls --via " + first.address());
        }
    }

    @Test
    void aClientCertificateCannotActAsAMember() throws Exception {
        succeeds("certs localhost --client localhost --out %tls");
        copy("client-localhost", "renamed", "member-localhost");
        copy("client-localhost", "client", "client-localhost");

        assertThatThrownBy(() -> member("start", "1", "--listen localhost:0 --tls-dir %renamed")
                        .close())
                .hasMessageContaining("Other members would not trust this member");
        isUsageError("start --listen localhost:0 --data %1 --tls-dir %client", "has neither member-HOST.crt");
        try (MemberInProcess member = member("start", "2", "--tls-dir %tls")) {
            assertThat(askToJoin(member, "member-localhost")).isEqualTo("admitted");
            assertThat(askToJoin(member, "client-localhost")).contains("is a client certificate");
        }
    }

    /** Sends a joiner's handshake, bypassing the check that a member makes of its own certificate at startup. */
    private String askToJoin(MemberInProcess member, String name) throws Exception {
        Path files = folder.resolve("tls");
        TlsOptions tls =
                TlsOptions.of(files.resolve(name + ".crt"), files.resolve(name + ".key"), files.resolve("ca.crt"));
        CompletableFuture<String> verdict = new CompletableFuture<>();
        try (Transport transport =
                new TcpTransport(TcpOptions.builder().tls(tls).build())) {
            int electionTimeoutMs = (int) RealClock.ELECTION_TIMEOUT.toMillis();
            Hello joiner = new Hello(
                    1, Hello.LEVEL, ClusterId.UNKNOWN, null, null, 1 << 20, electionTimeoutMs, 1, "", Descent.NONE);
            transport.connect(member.address(), joiner, new ConnectionHandler() {
                @Override
                public void opened(Connection connection, Verdict.Welcome welcome) {
                    verdict.complete("admitted");
                }

                @Override
                public void received(Connection connection, long group, Packet packet) {}

                @Override
                public void closed(Connection connection, CloseReason reason) {
                    verdict.complete(reason.detail());
                }
            });
            return verdict.get();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--peers 203.0.113.1 --peers 127.0.0.1:2 --peers 127.0.0.1:3, member-localhost, 127.0.0.1",
        "--peers a --peers b --listen b:10240, member-b, b",
        "--peers a --peers b --advertise a:10240, member-a, a",
        "--listen B:1, member-b, b",
        "--listen :1 --advertise a:1, member-a, a",
        "--listen 203.0.113.1:1, member-203.0.113.1, 203.0.113.1",
        "--listen [2001:DB8::1]:1, member-2001_db8_0_0_0_0_0_1, 2001:db8::1",
        "--listen :1 --advertise pando-0.pando:1, member-_.pando, pando-0.pando",
        "--listen :1 --advertise pando-1.pando:1, member-pando-1.pando, pando-1.pando",
        "--listen 127.0.0.1:1, member-localhost, 127.0.0.1",
        "--listen 203.0.113.7:1 --tls-name b, member-b, 203.0.113.7",
        "--listen a:1 --tls-name lb, member-a, a",
        "--listen a:1 --tls-cert %tls/member-b.crt --tls-key %tls/member-b.key, member-b, b"
    })
    void aMemberChoosesACertificateThatItsPeersAccept(String flags, String file, String host) throws Exception {
        succeeds(
                "certs a,b,203.0.113.1,2001:db8::1,*.pando,pando-1.pando,localhost --san lb,*.pando.default.svc --out %tls");

        TlsOptions tls = memberTls(flags + " --tls-dir %tls");

        assertThat(tls.certificate()).isEqualTo(folder.resolve("tls/" + file + ".crt"));
        assertThat(new CredentialFiles(tls, host).current()).isNotNull(); // a handshake in memory, without a socket
    }

    @Test
    void aMemberCertificateIsNotValidForAnotherHost() {
        succeeds("certs *.pando --san *.pando.default.svc --out %tls");
        TlsOptions tls = memberTls("--listen :1 --tls-dir %tls");
        for (String host : words("b pando a.b.pando")) {
            assertThatThrownBy(() -> new CredentialFiles(tls, host)).hasMessageContaining("would not trust");
        }
    }

    @Test
    void aDirectoryWithoutAClearChoiceIsAUsageError() throws Exception {
        succeeds("certs a,b --client ann,bob --out %tls");
        Files.createDirectory(folder.resolve("empty"));
        String start = "start --listen 127.0.0.1:0 --data %1 --tls-dir ";

        isUsageError(start + "%tls", "for this member's host 127.0.0.1, only member-a, member-b");
        assertThatThrownBy(() -> memberTls("--peers 203.0.113.1 --tls-dir %tls"))
                .hasMessageContaining("none of the peers [203.0.113.1:10240] is on this machine");
        assertThatThrownBy(() -> memberTls("--peers 127.0.0.1:1,127.0.0.2:2 --tls-dir %tls"))
                .hasMessageContaining("more than one of the peers");
        isUsageError(start + "%none", "is not a directory; create it with `pando certs`");
        isUsageError("status --via 127.0.0.1:0 --tls-dir %tls", "has several clients, client-ann, client-bob");
        isUsageError("status --via 127.0.0.1:0 --tls-dir %empty", "has neither client-NAME.crt");
    }

    /** DNS or the network may come up late, and the systemd unit does not restart a member after a usage error. */
    @Test
    void aMemberThatFindsNoPeerOnItsHostFailsWithoutAUsageError() throws Exception {
        succeeds("certs a,b --out %tls");

        assertThatThrownBy(() -> memberTls("--peers 127.0.0.1:1 --listen 127.0.0.1:0 --tls-dir %tls"))
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.FAILED));
    }
}
