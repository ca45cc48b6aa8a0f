package dev.pando.storage.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the records which keep a replica or a host stopped survive crashes and full disks. */
final class FencesTest {
    private static final long CRASH_SEED = 1;
    private static final ClusterId CLUSTER = new ClusterId(1, 1);
    private static final ClusterId RIVAL = new ClusterId(2, 2);
    private static final ClusterId FLEET = new ClusterId(3, 3);
    private static final long ORPHANED_INDEX = 40;
    private static final Standing ORPHAN = new Standing(Standing.Kind.ORPHAN, CLUSTER, RIVAL, FLEET, ORPHANED_INDEX);
    private static final HostFence DISPUTE = new HostFence(HostFence.Kind.DISPUTED, "a:1", List.of(new MemberId(4, 4)));

    private final MemoryDisk disk = new MemoryDisk();

    private HostDirectory open() throws IOException {
        return HostDirectory.open(disk, Replicas.HOST, () -> Replicas.HOST_ID);
    }

    @Test
    void fencesSurviveAPowerCut() throws IOException {
        HostDirectory before = open();
        ReplicaRecord replica = before.create("g");
        before.fences().save(replica, ORPHAN);
        before.fences().fenceHost(DISPUTE);
        disk.crash(CRASH_SEED);

        try (HostDirectory after = open()) {
            assertThat(after.fences().standingOf(replica)).contains(ORPHAN);
            assertThat(after.fences().ofHost()).contains(DISPUTE);
        }
    }

    @Test
    void fenceThatWasSetOnAFullDiskStillHoldsAfterARestart() throws IOException {
        HostDirectory before = open();
        ReplicaRecord replica = before.create("g");
        disk.setCapacity(disk.used());
        before.fences().save(replica, ORPHAN);
        before.fences().fenceHost(DISPUTE);
        disk.crash(CRASH_SEED);

        try (HostDirectory after = open()) {
            assertThat(after.fences().standingOf(replica).map(Standing::kind)).contains(Standing.Kind.UNREADABLE);
            assertThat(after.fences().ofHost().map(HostFence::kind)).contains(HostFence.Kind.UNREADABLE);
        }
    }

    @Test
    void forgottenReplicaAndLiftedFenceLeaveNoFiles() throws IOException {
        try (HostDirectory host = open()) {
            ReplicaRecord replica = host.create("g");
            host.fences().save(replica, ORPHAN);
            host.fences().fenceHost(DISPUTE);

            host.forget(replica, disk);
            host.fences().unfenceHost();
        }

        assertThat(disk.list(Replicas.HOST.resolve("catalog"))).containsExactly("1.forgotten");
    }

    @Test
    void adoptedReplicaYieldsOnlyToLaterMetadata() {
        assertThat(adoptedAt(ORPHANED_INDEX - 1).yieldsTo(ORPHAN)).isTrue();
        assertThat(adoptedAt(ORPHANED_INDEX + 1).yieldsTo(ORPHAN)).isFalse();
    }

    /** Returns the standing of a replica whose cluster received the name at this index of the fleet's metadata. */
    private static Standing adoptedAt(long index) {
        return new Standing(Standing.Kind.OWNER, CLUSTER, ClusterId.UNKNOWN, FLEET, index);
    }
}
