package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberMessages;
import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Fault: keeps some members' disks full until one of them reports on standard error that it is out of space.
 *
 * @param timeout how long to wait for a member to run out of space
 */
record FullDisk(Disks disks, Victims victims, Duration timeout) implements Fault {
    private static final int FILL_MS = 10;

    @Override
    public Injection inject() throws IOException, InterruptedException {
        List<MemberProcess> full = List.copyOf(victims.some());
        long before = diskFullMessages(full);
        fill(full);
        return new Injection(
                "filled the disks of " + Names.of(full),
                Set.copyOf(full),
                () -> tookEffect(full, before),
                () -> free(full));
    }

    private void fill(List<MemberProcess> members) throws IOException {
        for (MemberProcess member : members) {
            disks.fill(member);
        }
    }

    /** Waits for an out-of-space message. Keeps refilling the disks, so that members cannot reuse space they free. */
    private boolean tookEffect(List<MemberProcess> full, long before) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + timeout.toNanos();
        while (diskFullMessages(full) == before) {
            if (System.nanoTime() - endNs > 0) {
                return false;
            }
            fill(full);
            Thread.sleep(FILL_MS);
        }
        return true;
    }

    /** Reads the members' standard error, because no client can connect while a majority is out of space. */
    private static long diskFullMessages(List<MemberProcess> members) throws IOException {
        long count = 0;
        for (MemberProcess member : members) {
            count += member.countErrorLines(MemberMessages.DISK_FULL);
        }
        return count;
    }

    private void free(List<MemberProcess> full) throws IOException {
        for (MemberProcess member : full) {
            disks.free(member);
        }
    }
}
