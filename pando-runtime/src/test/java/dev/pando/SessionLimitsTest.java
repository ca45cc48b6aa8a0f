package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits on client sessions and command results, with real members and sockets. */
@Tag("real-clock")
@Tag("slow")
final class SessionLimitsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final List<byte[]> PAYLOAD = List.of(new byte[1]);
    private static final MachineType<Long, byte[]> ZEROS = new MachineType<>("zeros", Codec.longs(), Codec.bytes());

    /** Returns as many bytes as a command says. */
    private static final class Zeros implements StateMachine<Long, byte[]> {
        @Override
        public byte[] apply(CommandContext context, Long size) {
            return query(size);
        }

        @Override
        public byte[] query(Long size) {
            return new byte[size.intValue()];
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private static RaftOptions options() {
        return TestOptions.realClock().ephemeral();
    }

    private static List<String> via(Member member) {
        return List.of(member.self().address());
    }

    private static List<ClientSession> open(Member member, int count) {
        List<ClientSession> sessions = new ArrayList<>();
        while (sessions.size() < count) { // in batches, so that each finishes well within its timeout on a busy host
            IntStream.range(0, Math.min(100, count - sessions.size()))
                    .mapToObj(i -> member.openClientSession(HOUR))
                    .toList()
                    .forEach(opened -> sessions.add(opened.join()));
        }
        return sessions;
    }

    @Test
    void aSessionEndsThroughAFollower() {
        try (Member leader = options().start(":0");
                Member follower = options().join(":0", via(leader))) {
            ClientSession session = follower.openClientSession(HOUR).join();
            session.append(1, PAYLOAD).join();

            session.end().join();
            session.end().join();

            assertThatThrownBy(() -> leader.clientSession(session.id()).renew().join())
                    .hasMessageContaining("The session is not open");
        }
    }

    @Test
    void shortLivedSessionsDoNotEvictAQuietOne() {
        try (Member member = options().start(":0")) {
            ClientSession quiet = member.openClientSession(HOUR).join();
            quiet.append(1, PAYLOAD).join();

            open(member, 4200);

            assertThat(quiet.append(2, PAYLOAD).join()).hasSize(1);
        }
    }

    @Test
    void whileAllSessionsAreLiveANewOneIsRejectedUntilAClientCloses() {
        try (Member member = options().start(":0");
                PandoClient late = PandoClient.connect(via(member))) {
            open(member, 4095).stream().map(ClientSession::renew).toList().forEach(CompletableFuture::join);
            try (PandoClient last = PandoClient.connect(via(member))) {
                last.append(new byte[1]);

                assertThatThrownBy(() -> late.append(new byte[1]))
                        .isInstanceOf(NotDoneException.class)
                        .hasMessageContaining("limit of 4,096 client sessions");
                assertThatThrownBy(() -> member.openClientSession(HOUR).join())
                        .hasCauseInstanceOf(NotDoneException.class);
            }
            assertThat(late.append(new byte[1]).index()).isPositive();
        }
    }

    @Test
    void aResultMayBeFourMebibytesLargerThanAnEntry() {
        try (Member member = options().machine(ZEROS, Zeros::new).start(":0");
                PandoClient client = PandoClient.connect(via(member))) {
            long limit = member.log().maxEntryBytes() + (4L << 20);
            ClientSession session = member.openClientSession(HOUR).join();

            assertThat(client.machine(ZEROS).submit(limit).length).isEqualTo(limit);
            assertThat(session.machine(ZEROS, 1).submit(limit).length).isEqualTo(limit);
            assertThatThrownBy(() -> client.machine(ZEROS).submit(limit + 1))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("took effect once");
        }
    }

    @Test
    void anUndecodableCommandUsesItsNumber() {
        Codec<Long> picky = new Codec<>() {
            @Override
            public byte[] encode(Long size) {
                return Codec.longs().encode(size);
            }

            @Override
            public Long decode(byte[] bytes) {
                return (long) Objects.checkIndex(Codec.longs().decode(bytes).intValue(), 10);
            }
        };
        MachineType<Long, byte[]> type = new MachineType<>("zeros", picky, Codec.bytes());
        try (Member member = options().machine(type, Zeros::new).start(":0")) {
            ClientSession session = member.openClientSession(HOUR).join();
            Machine<Long, byte[]> numbered = session.machine(type, 1);

            assertThatThrownBy(() -> numbered.submit(-1L))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("cannot decode the command");
            assertThat(numbered.submit(3L)).hasSize(3);
            assertThat(session.machine(type, 3).submit(4L)).hasSize(4);
        }
    }
}
