package dev.pando.host.runtime;

import dev.pando.HostStatus.Totals;
import dev.pando.Member;
import dev.pando.Vitals;
import dev.pando.runtime.local.LocalMember;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Keeps the final counts of a host's stopped members, so that the host's totals never decrease. Thread-safe. */
final class MemberTotals {
    // Guarded by this. A member moves from the set to the sum in one step.
    private final Set<LocalMember> live = new LinkedHashSet<>();
    private Totals ofStopped = new Totals(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    /** @param live the members that {@code ofStopped} does not include, also those that are still joining */
    record Snapshot(Totals ofStopped, List<Member> live) {}

    void track(LocalMember member) {
        synchronized (this) {
            live.add(member);
        }
        member.closed()
                .whenComplete((done, cause) -> retire(member, member.status().vitals()));
    }

    private synchronized void retire(LocalMember member, Vitals last) {
        live.remove(member);
        ofStopped = plus(ofStopped, last);
    }

    synchronized List<LocalMember> live() {
        return List.copyOf(live);
    }

    synchronized Snapshot snapshot() {
        return new Snapshot(ofStopped, List.copyOf(live));
    }

    static Totals plus(Totals sum, Vitals more) {
        return new Totals(
                sum.appends() + more.appends().count(),
                sum.appendedBytes() + more.appends().bytes(),
                sum.writtenBytes() + more.writes().bytes(),
                sum.commits() + more.appends().commit().count(),
                sum.commitMicros() + more.appends().commit().totalMicros(),
                sum.syncs() + more.writes().sync().count(),
                sum.syncMicros() + more.writes().sync().totalMicros(),
                sum.elections() + more.elections().begun(),
                sum.leaderChanges() + more.elections().leaders(),
                sum.snapshotsTaken() + more.storage().snapshotsTaken(),
                sum.snapshotsReceived() + more.storage().snapshotsReceived(),
                sum.scrubbedBytes() + more.storage().scrubbedBytes(),
                sum.repairs() + more.storage().repairs());
    }
}
