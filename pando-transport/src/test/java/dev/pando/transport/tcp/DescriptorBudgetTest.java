package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients leave file descriptors for storage and members. */
@Tag("real-clock")
final class DescriptorBudgetTest {
    private static final Hello MEMBER =
            new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, new MemberId(3, 4), null, 1 << 20, 1_000, 8, "", Descent.NONE);

    private volatile long nowNanos;
    private volatile DescriptorUsage usage = new DescriptorUsage(1_024, 25);
    private final DescriptorBudget budget = new DescriptorBudget(() -> usage, () -> nowNanos);

    private static int acquireAll(DescriptorBudget.Share share) {
        int count = 0;
        while (share.tryAcquire()) {
            count++;
        }
        return count;
    }

    @ParameterizedTest
    @CsvSource({"1, 744", "2, 616", "9, 488"})
    void theReserveGrowsWithTheMembersUpToHalfTheLimit(int members, int clients) {
        budget.addMembers(members);
        assertThat(acquireAll(budget.share(0))).isEqualTo(clients);
    }

    @Test
    void sharesCompeteExceptForTheirGuarantees() {
        DescriptorBudget.Share first = budget.share(0);
        DescriptorBudget.Share second = budget.share(3);
        assertThat(List.of(acquireAll(first), acquireAll(second))).containsExactly(872, 3);
        first.release();
        assertThat(List.of(acquireAll(second), acquireAll(first))).containsExactly(1, 0);
    }

    @Test
    void filesThatTheApplicationClosesBecomeAvailable() {
        DescriptorBudget.Share share = budget.share(0);
        int held = acquireAll(share);
        usage = new DescriptorUsage(1_024, 15 + held);
        nowNanos = 1_000_000_000;
        assertThat(acquireAll(share)).isEqualTo(10);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void bothWaysToMeasureFindTheSameLimit() {
        assertThat(DescriptorUsage.fromProc(Path.of("/proc/self")).limit())
                .isEqualTo(DescriptorUsage.fromManagement().limit());
    }

    @Test
    void aClientBeyondTheBudgetIsRefusedButAMemberIsNot() throws Exception {
        usage = new DescriptorUsage(1_024, 767); // capacity for two clients
        DescriptorBudget.Share measuring = budget.share(0);
        assertThat(measuring.tryAcquire()).isTrue();
        measuring.release();
        Sockets scarce = new Sockets() {
            @Override
            DescriptorBudget descriptors() {
                return budget;
            }
        };
        RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);
        List<RawPeer> peers = new ArrayList<>();
        try (TcpTransport server = new TcpTransport(TcpOptions.defaults(), scarce);
                TcpTransport others = new TcpTransport(TcpOptions.defaults())) {
            int port = server.listen(":0", acceptor).port();
            for (int i = 0; i < 2 * HandshakeSlots.RESERVED; i++) { // these must give their descriptors up
                peers.add(RawPeer.connect(port));
            }
            RawPeer first = RawPeer.afterHandshake(port);
            RecordingHandler firstAtServer = Await.next(acceptor.accepted()).handler();
            peers.add(RawPeer.afterHandshake(port));
            Await.next(acceptor.accepted());

            RecordingHandler refused = new RecordingHandler();
            others.connect(":" + port, Hello.client(ClusterId.UNKNOWN), refused);
            assertThat(Await.closed(refused))
                    .isEqualTo(new CloseReason(
                            CloseReason.Kind.REFUSED,
                            "This member has 2 client connections and no file descriptor for another. The process may"
                                    + " open 1024 files and keeps 256 of them free for storage and other members:"
                                    + " close some clients, or raise the limit on open files (ulimit -n, or"
                                    + " LimitNOFILE in systemd).",
                            Verdict.Code.BUSY));
            RecordingHandler member = new RecordingHandler();
            others.connect(":" + port, MEMBER, member);
            assertThat(Await.next(member.events())).isInstanceOf(Event.Opened.class);

            first.close();
            Await.closed(firstAtServer);
            RecordingHandler next = new RecordingHandler();
            others.connect(":" + port, Hello.client(ClusterId.UNKNOWN), next);
            assertThat(Await.next(next.events())).isInstanceOf(Event.Opened.class);
            for (RawPeer peer : peers) {
                peer.close();
            }
        }
    }
}
