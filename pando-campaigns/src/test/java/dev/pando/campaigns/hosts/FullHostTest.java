package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.HostedGroup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A host with a full disk keeps running, as a single member does. */
final class FullHostTest {
    private static final String LARGE = "x".repeat(100_000);

    private final HostScenario s = HostScenario.of(1, 1);
    private final SimulatedHost host = s.host(0);

    @BeforeEach
    void fillTheDisk() {
        for (String group : List.of("a", "b", "c", "d")) {
            s.start(host, group);
        }
        s.runFor(15_000);
        s.append(host, "a", "before");
        s.append(host, "b", "before");
        host.disk().setCapacity(host.disk().used());
    }

    @Test
    void anAppendWaitsForSpaceThatDeletingOtherGroupsFrees() {
        CompletableFuture<Appended> waiting = s.appendAsync(host, "a", LARGE);
        s.runFor(1_000);
        assertThat(waiting).isNotDone();
        s.append(host, "b", "fits");

        s.delete(host, "c");
        s.delete(host, "d");

        s.await(waiting);
        assertThat(s.read(host, "a")).containsExactly("before", LARGE);
    }

    @Test
    void aNewGroupIsRejectedAndLeavesNothingBehind() {
        long used = host.disk().used();
        for (long free : new long[] {0, 200, 1_000, 30_000}) {
            host.disk().setCapacity(used + free);

            assertThat(s.failureOf(host.runtime().start("new"))).hasMessageContaining("is full");

            assertThat(host.state("new")).isNull();
            assertThat(host.disk().files().keySet())
                    .noneMatch(file -> file.toString().contains("-new"));
        }
        host.disk().setCapacity(Long.MAX_VALUE);
        s.start(host, "new");
    }

    @Test
    void theHostRestartsAfterAPowerCut() {
        host.crash();
        s.restart(host);

        s.append(host, "a", "after");
        assertThat(s.read(host, "a")).containsExactly("before", "after");
    }

    @Test
    void aFailedFsyncStopsOnlyItsReplica() {
        s.runFor(3_000); // an idle sole voter has then recorded the end of its log
        host.disk().failSync(1);
        s.runFor(30_000);
        s.failureOf(s.appendAsync(host, "a", "rejected"));
        s.append(host, "b", "after");
        s.runUntil(() -> host.state("a").state() == HostedGroup.State.FAILED, 1_000, "the replica to stop");

        s.delete(host, "c");
        s.await(host.runtime().resume("a"));

        s.append(host, "a", "after");
        assertThat(s.read(host, "a")).containsExactly("before", "after");
    }
}
