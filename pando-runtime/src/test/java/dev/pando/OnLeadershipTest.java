package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link Member#onLeadership} waits for a state machine that trails the log. */
@Tag("real-clock")
@Tag("extended")
final class OnLeadershipTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final MachineType<Long, Long> TYPE = new MachineType<>("echo", Codec.longs(), Codec.longs());

    private record Echo(Runnable beforeApply) implements StateMachine<Long, Long> {
        @Override
        public Long apply(CommandContext context, Long command) {
            beforeApply.run();
            return command;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private static RaftOptions options(Runnable beforeApply) {
        return Raft.options()
                .ephemeral()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .machine(TYPE, () -> new Echo(beforeApply));
    }

    /** Returns once the member has committed an entry of its own term. */
    private static void elect(Member member) {
        member.transferLeadership(member.self().id());
        member.sync().barrier();
    }

    @Test
    void onlyTheTermInWhichTheLogIsAppliedIsReported() throws InterruptedException {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        BlockingQueue<Optional<Long>> terms = new LinkedBlockingQueue<>();
        try (Member fast = options(() -> {}).start(LISTEN);
                Member slow =
                        options(gate::join).join(LISTEN, List.of(fast.self().address()))) {
            slow.onLeadership(leadership -> terms.add(leadership.map(Leadership::term)));
            try {
                fast.machine(TYPE).submit(1L);
                // The slow member leads in two terms, but can apply the command only in the second.
                elect(slow);
                elect(fast);
                elect(slow);
            } finally {
                gate.complete(null);
            }

            assertThat(terms.take()).isEmpty();
            assertThat(terms.take()).contains(slow.term().number());
        }
    }

    @Test
    void closingASoleVoterEndsItsLeadership() throws InterruptedException {
        BlockingQueue<Boolean> leads = new LinkedBlockingQueue<>();
        try (Member member = options(() -> {}).start(LISTEN)) {
            member.onLeadership(leadership -> leads.add(leadership.isPresent()));
            boolean ledAtSubscription = leads.take();
            if (!ledAtSubscription) {
                assertThat(leads.take()).isTrue();
            }
        }

        assertThat(leads.take()).isFalse();
    }
}
