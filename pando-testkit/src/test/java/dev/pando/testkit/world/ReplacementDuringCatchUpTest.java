package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A member's state is to be replaced while its log is so far behind that it needs a snapshot to catch up. That snapshot
 * is older than the request, so it must neither end the replacement nor cancel it.
 */
@Tag("extended")
final class ReplacementDuringCatchUpTest extends BuildsScenario {
    @Test
    void outvotedMemberIsReplacedAfterItHasCaughtUp() {
        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(3_000);
        cluster.await(submit(first, A, "1"));
        cluster.runUntil(() -> status(third).haltedIndex() != 0, 5_000, "the halt");
        cluster.runFor(3_000);

        replaceWhileCatchingUp();

        assertThat(cluster.await(read(third, A))).isEqualTo("1");
        assertThat(member(third).status().alarms()).isEmpty();
    }

    @Test
    void replacementEndsOnlyWithASnapshotThatIsNewerThanTheRequest() {
        cluster.await(submit(first, A, "1"));
        writeUntilSnapshotsAreDue(2);

        long requestIndex = replaceWhileCatchingUp();

        assertThat(member(third).status().vitals().storage().snapshotIndex()).isGreaterThan(requestIndex);
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
    }

    /** Returns the commit index at the time of the request, once the replacement is complete. */
    private long replaceWhileCatchingUp() {
        long lastIndex = member(third).status().lastIndex();
        third.kill();
        writeUntilSnapshotsAreDue(20);
        cluster.await(submit(first, B, "after the last snapshot"));
        cluster.runFor(1_000);
        assertThat(member(first).status().vitals().storage().firstIndex()).isGreaterThan(lastIndex + 1);
        long requestIndex = member(first).status().commitIndex();
        third.stallSnapshotsFor(Duration.ofSeconds(3).toNanos());
        cluster.restartWithoutResults(third, Build.USUAL);

        cluster.await(member(third).replaceStateAsync(id(third)));
        return requestIndex;
    }
}
