package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What a member's session has left in a state machine is removed when the member leaves, but not while it stays. */
final class SessionCleanupTest {
    private static final MachineType<Long, Long> PRESENCE = new MachineType<>("presence", Codec.longs(), Codec.longs());
    private static final long REGISTER = 0;

    private final SimulatedCluster cluster = SimulatedCluster.of(
            3,
            1,
            Raft.options()
                    .segmentBytes(64 << 10)
                    .joinTimeout(Duration.ofSeconds(10))
                    .machine(PRESENCE, Presence::new));
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine follower = cluster.othersThan(leader).get(0);
    private final SimulatedMachine other = cluster.othersThan(leader).get(1);

    /** Counts the registered sessions. Any command other than {@link #REGISTER} is a session to remove. */
    private static final class Presence implements StateMachine<Long, Long> {
        private final Set<Long> sessions = new TreeSet<>();

        @Override
        public Long apply(CommandContext context, Long command) {
            if (command == REGISTER) {
                sessions.add(context.session());
            } else {
                sessions.remove(command);
            }
            return (long) sessions.size();
        }

        @Override
        public Long query(Long query) {
            return (long) sessions.size();
        }

        @Override
        public Map<Long, Long> commandsIfSessionsEnded() {
            return sessions.stream().collect(Collectors.toMap(Function.identity(), Function.identity()));
        }

        @Override
        public void snapshot(OutputStream out) {
            throw new UnsupportedOperationException("The log of this test is never compacted.");
        }

        @Override
        public void restore(InputStream in) {
            throw new UnsupportedOperationException("The log of this test is never compacted.");
        }
    }

    private void register(SimulatedMachine machine) {
        cluster.await(member(machine).machine(PRESENCE).submitAsync(REGISTER));
    }

    private long registered() {
        cluster.runFor(100);
        return cluster.await(member(leader).machine(PRESENCE).readAsync(0L, Consistency.LINEARIZABLE));
    }

    @Test
    void memberThatFailsToLeaveKeepsWhatItsSessionHolds() {
        register(follower);
        other.kill();
        cluster.runFor(3_000);

        assertThat(cluster.failureOf(member(follower).leaveAsync())).isInstanceOf(RaftException.class);

        assertThat(member(follower).closed()).isNotDone();
        assertThat(registered()).isEqualTo(1);
    }

    @Test
    void memberThatLeavesLosesWhatItsSessionHolds() {
        register(follower);
        register(other);

        cluster.await(member(follower).leaveAsync());

        assertThat(registered()).isEqualTo(1);
    }
}
