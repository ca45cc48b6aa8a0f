package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.HostScenario.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.HostedGroup;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.testsupport.Sweep;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cuts the power at each disk operation of a change to a replica. After the restart, the change has either happened or
 * can be repeated, and leaves no other files. Each test changes the replica on the last host.
 */
@Tag("extended")
final class ReplicaCrashTest {

    @Test
    void creatingRecoversFromACrashAtAnyStep() {
        crashAtEachStep(1, s -> {}, s -> last(s).runtime().start("g"), s -> {
            if (last(s).state("g") == null) {
                s.start(last(s), "g");
            }
            assertServes(s, List.of());
        });
    }

    @Test
    void joiningRecoversFromACrashAtAnyStep() {
        crashAtEachStep(2, s -> fill(s, s.host(0)), s -> last(s).runtime().join("g", via(s)), s -> {
            if (last(s).state("g") == null) {
                s.join(last(s), "g", s.host(0));
            }
            assertServes(s, List.of("kept"));
        });
    }

    @Test
    void leavingRecoversFromACrashAtAnyStep() {
        crashAtEachStep(2, ReplicaCrashTest::fill, s -> member(last(s), "g").leaveAsync(), s -> {
            s.runFor(5_000); // a removal that the leader has appended takes effect
            if (last(s).state("g") != null) {
                s.leave(last(s), "g");
                s.runFor(100);
            }
            assertThat(last(s).runtime().groups()).isEmpty();
            assertThat(replicaDirectories(last(s))).isEmpty();
            s.append(s.host(0), "g", "alone");
            assertThat(s.read(s.host(0), "g")).containsExactly("kept", "alone");
            assertThat(servers(s)).containsExactly(s.host(0).address());
        });
    }

    @Test
    void replacingRecoversFromACrashAtAnyStep() {
        MemberId[] replaced = new MemberId[1];
        Consumer<HostScenario> prepare = s -> {
            fill(s);
            replaced[0] = member(last(s), "g").self().id();
            s.await(last(s).runtime().stop("g"));
        };
        crashAtEachStep(3, prepare, s -> last(s).runtime().replace("g", via(s)), s -> {
            if (member(last(s), "g").self().id().equals(replaced[0])) {
                s.await(last(s).runtime().stop("g"));
                s.await(last(s).runtime().replace("g", via(s)));
            }
            assertServes(s, List.of("kept"));
            assertThat(s.group("g").configuration().contains(replaced[0])).isFalse();
        });
    }

    @Test
    void deletingRecoversFromACrashAtAnyStep() {
        crashAtEachStep(1, ReplicaCrashTest::fill, s -> last(s).runtime().delete("g"), s -> {
            if (last(s).state("g") != null) {
                assertServes(s, List.of("kept"));
                s.delete(last(s), "g");
            }
            assertThat(replicaDirectories(last(s))).isEmpty();
            s.start(last(s), "g");
            last(s).crash(); // a replay must not delete the successor
            s.restart(last(s));
            assertServes(s, List.of());
        });
    }

    /** Ends with a crash just after the change is complete. */
    private static void crashAtEachStep(
            int hosts,
            Consumer<HostScenario> prepare,
            Function<HostScenario, CompletableFuture<?>> change,
            Consumer<HostScenario> finish) {
        int step = 1;
        for (boolean isComplete = false; !isComplete; step += Sweep.step(1)) {
            HostScenario s = HostScenario.of(hosts, step);
            SimulatedHost host = last(s);
            try {
                prepare.accept(s);
                host.disk().dieAtOperation(step);
                CompletableFuture<?> result = change.apply(s);
                s.runUntil(() -> result.isDone() || !host.isUp(), 60_000, "the change or the crash");
                s.runFor(100); // files are deleted after a member has left
                isComplete = host.isUp();
                assertThat(isComplete && result.isCompletedExceptionally()).isFalse();
                host.crash();
                s.restart(host);
                s.runUntil(() -> !isStarting(host), 60_000, "an interrupted start to end");
                finish.accept(s);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("After a crash at disk operation " + step + ": " + e, e);
            }
        }
        assertThat(step - Sweep.step(1)).as("the last step tried").isGreaterThan(5);
    }

    private static boolean isStarting(SimulatedHost host) {
        HostedGroup hosted = host.state("g");
        return hosted != null && hosted.state() == HostedGroup.State.STARTING;
    }

    private static void fill(HostScenario s, SimulatedHost... on) {
        s.grow("g", on);
        s.append(s.host(0), "g", "kept");
    }

    /** Checks that every host has one voter, and that the last has the given entries and no other replica's files. */
    private static void assertServes(HostScenario s, List<String> earlier) {
        s.append(last(s), "g", "new");
        List<String> read = s.read(last(s), "g");
        assertThat(read.subList(0, read.size() - 1)).isEqualTo(earlier);
        assertThat(servers(s)).containsExactlyInAnyOrderElementsOf(HostScenario.addresses(s.hosts()));
        assertThat(s.group("g").configuration().voters()).hasSameSizeAs(s.hosts());
        assertThat(replicaDirectories(last(s))).containsExactly(last(s).replicaDir("g"));
    }

    private static List<String> servers(HostScenario s) {
        return s.group("g").configuration().servers().stream()
                .map(Server::address)
                .toList();
    }

    /** Returns the directories of replicas that hold a file. */
    private static List<Path> replicaDirectories(SimulatedHost host) {
        Path replicas = host.dataDir().resolve("replicas");
        return host.disk().files().keySet().stream()
                .filter(file -> file.startsWith(replicas) && !replicas.equals(file.getParent()))
                .map(file -> replicas.resolve(replicas.relativize(file).getName(0)))
                .distinct()
                .toList();
    }

    private static SimulatedHost last(HostScenario s) {
        return s.host(s.hosts().size() - 1);
    }

    private static List<String> via(HostScenario s) {
        return List.of(s.host(0).address());
    }
}
