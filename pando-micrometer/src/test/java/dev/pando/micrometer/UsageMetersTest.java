package dev.pando.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Host;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.Usage;
import dev.pando.testsupport.RealClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The gauges of a state machine's size, and of its quota (the limit on that size). */
@Tag("real-clock")
final class UsageMetersTest {
    private static final int SIZE_BYTES = 100;
    private static final MachineType<Long, Long> TYPE = new MachineType<>("sized", Codec.longs(), Codec.longs());
    static final RaftOptions OPTIONS =
            Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).machine(TYPE, Sized::new);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    /** Has a fixed size. A command sets its quota. */
    private static final class Sized implements StateMachine<Long, Long> {
        private long quota;

        @Override
        public Long apply(CommandContext context, Long command) {
            quota = command;
            return command;
        }

        @Override
        public Optional<Usage> usage() {
            return Optional.of(new Usage(SIZE_BYTES, quota, /* isDefaultQuota= */ false));
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(Codec.longs().encode(quota));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            quota = Codec.longs().decode(in.readAllBytes());
        }
    }

    private static void setQuota(Member member, long bytes) {
        member.machine(TYPE).submit(bytes);
        member.machine(TYPE).submit(bytes); // the first command's batch has ended, so its usage is published
    }

    @Test
    void memberReportsEachStateMachine() {
        try (Member member = OPTIONS.ephemeral().start(":0")) {
            new PandoMetrics(member).bindTo(registry);
            setQuota(member, 400);
            assertThat(registry.scrape())
                    .containsPattern("pando_state_size_bytes.*machine=\"sized\".* 100.0")
                    .containsPattern("pando_state_quota_bytes.* 400.0");

            setQuota(member, Usage.UNLIMITED);
            assertThat(registry.scrape()).containsPattern("pando_state_quota_bytes.* \\+Inf");
        }
    }

    @Test
    void hostReportsTheTotalAndTheFullestStateMachine() {
        try (Host host = Raft.options().ephemeral().host(":0", group -> OPTIONS)) {
            new PandoHostMetrics(host).bindTo(registry);
            setQuota(host.start("a"), 4 * SIZE_BYTES);
            setQuota(host.start("b"), 2 * SIZE_BYTES);

            assertThat(registry.get("pando.host.state.size").gauge().value()).isEqualTo(2 * SIZE_BYTES);
            assertThat(registry.get("pando.host.worst.quota.used").gauge().value())
                    .isEqualTo(0.5);
        }
    }
}
