package dev.pando.runtime.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.AccessRole;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@link ClientRules} says which role a client needs for each packet. This test sends each such packet over TLS with
 * each role, granted once on only the state machine "own" and once on everything. Only the access decision is checked,
 * so the packets' contents are mostly arbitrary. {@link RemotePrincipalTest} covers the packets without a rule.
 */
@Tag("real-clock")
@Tag("slow")
final class ClientRulesTest {
    private static final MemberId OTHER = new MemberId(1, 2);
    private static final List<Case> CASES = List.of(
            new Case(new Packet.Status(1, true), AccessRole.MONITOR, Scope.OWN),
            new Case(new Packet.ReadIndex(1, false, true), AccessRole.READ, Scope.OWN),
            new Case(new Packet.OpenSession(1, 2, null, 60_000, false), AccessRole.READ, Scope.OWN),
            new Case(new Packet.CloseSession(3, 1, false), AccessRole.READ, Scope.OWN),
            new Case(new Packet.TailCredit(1, 1), AccessRole.READ, Scope.OWN),
            new Case(new Packet.TailCancel(1), AccessRole.READ, Scope.OWN),
            new Case(new Packet.Query(1, 1, Packet.Query.Freshness.LOCAL, new byte[1]), AccessRole.READ, Scope.ALL),
            new Case(new Packet.Tail(1, 1, false, 1), AccessRole.READ, Scope.ALL),
            new Case(new Packet.ExportOpen(1, false), AccessRole.READ, Scope.ALL),
            new Case(new Packet.ExportRead(1), AccessRole.READ, Scope.ALL),
            new Case(new Packet.ExportEntries(1, 1, 1), AccessRole.READ, Scope.ALL),
            new Case(new Packet.Append(3, 1, 1, false, 0, List.of(new byte[1])), AccessRole.WRITE, Scope.ALL),
            new Case(new Packet.SettleAlarm(1, null, false, false), AccessRole.ADMIN, Scope.ALL),
            new Case(new Packet.Retire(1, "own", true), AccessRole.ADMIN, Scope.OWN),
            new Case(new Packet.Retire(1, "other", false), AccessRole.ADMIN, Scope.ALL),
            new Case(
                    new Packet.Reconfigure(1, Reconfiguration.of(new Change.Remove(OTHER)), true),
                    AccessRole.ADMIN,
                    Scope.ALL),
            new Case(new Packet.Transfer(1, OTHER, true), AccessRole.ADMIN, Scope.ALL),
            new Case(new Packet.Skip(1, 1), AccessRole.ADMIN, Scope.ALL),
            new Case(new Packet.ForceSkip(1, 1), AccessRole.ADMIN, Scope.ALL),
            new Case(new Packet.PostponeDeadline(1, 1, 1_000), AccessRole.ADMIN, Scope.ALL),
            new Case(new Packet.Compact(1, 1), AccessRole.ADMIN, Scope.ALL),
            new Case(new Packet.Leave(1), AccessRole.ADMIN, Scope.ALL));

    private final TestAuthority authority = new TestAuthority("ca");

    @TempDir
    private Path dir;

    /** What a grant must cover: only the state machine "own", or all state machines. */
    private enum Scope {
        OWN,
        ALL
    }

    private record Case(Packet packet, AccessRole role, Scope scope) {}

    @Test
    void everyRuleHasACase() {
        List<Class<?>> tried = CASES.stream()
                .<Class<?>>map(testCase -> testCase.packet().getClass())
                .toList();

        assertThat(Packet.class.getPermittedSubclasses())
                .allSatisfy(type -> assertThat(ClientRules.of(type) != null).isEqualTo(tried.contains(type)));
    }

    @Test
    void eachPacketNeedsItsRole() throws Exception {
        StringBuilder policy = new StringBuilder();
        for (AccessRole role : AccessRole.values()) {
            policy.append("grant spiffe://test/own/" + role + " " + role + " */own\n");
            policy.append("grant spiffe://test/all/" + role + " " + role + " *\n");
        }
        RaftOptions options = Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(64 << 10)
                .dataDir(dir.resolve("data"))
                .tls(authority.member().in(dir, "member", authority))
                .accessFile(Files.writeString(dir.resolve("access"), policy));
        try (Member member = options.start("127.0.0.1:0")) {
            assertThat(admitted(member, "unlisted")).isEmpty();
            for (AccessRole role : AccessRole.values()) {
                List<Case> ofRole = CASES.stream()
                        .filter(testCase -> role.includes(testCase.role()))
                        .toList();
                List<Case> ofOwnMachine = ofRole.stream()
                        .filter(testCase -> testCase.scope() == Scope.OWN)
                        .toList();
                assertThat(admitted(member, "own/" + role)).isEqualTo(ofOwnMachine);
                assertThat(admitted(member, "all/" + role)).isEqualTo(ofRole);
            }
        }
    }

    private List<Case> admitted(Member member, String name) throws Exception {
        TcpOptions options = TcpOptions.builder()
                .tls(authority.issue("URI:spiffe://test/" + name).in(dir, "client", authority))
                .build();
        List<Case> admitted = new ArrayList<>();
        try (Transport transport = new TcpTransport(options)) {
            for (Case testCase : CASES) {
                Exchange exchange = new Exchange(testCase.packet(), new CompletableFuture<>());
                Connection connection =
                        transport.connect(member.self().address(), Hello.client(ClusterId.UNKNOWN), exchange);
                boolean isDenied = exchange.isDenied().get(RealClock.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                connection.close();
                if (!isDenied) {
                    admitted.add(testCase);
                }
            }
        }
        return admitted;
    }

    /** Some packets have no response, so a status request follows. A denial would precede its response. */
    private record Exchange(Packet request, CompletableFuture<Boolean> isDenied) implements ConnectionHandler {
        @Override
        public void opened(Connection connection, Verdict.Welcome welcome) {
            connection.send(0, request);
            connection.send(0, new Packet.Status(2, true));
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            if (packet instanceof Packet.Refused refused) {
                isDenied.complete(refused.requestId() == 1 && refused.refusal().code() == Packet.Refusal.Code.DENIED);
            } else {
                isDenied.complete(packet instanceof Packet.AppendRefused refused
                        && refused.refusal().code() == Packet.Refusal.Code.DENIED);
            }
        }

        @Override
        public void closed(Connection connection, CloseReason reason) {
            isDenied.completeExceptionally(new AssertionError(request + ": " + reason));
        }
    }
}
