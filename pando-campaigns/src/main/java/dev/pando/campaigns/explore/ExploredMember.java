package dev.pando.campaigns.explore;

import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable state of one member: its Raft core, its disk and its pending disk operations. Equality does not depend
 * on how the state was reached.
 */
final class ExploredMember {
    /** Has no pending output. Copy it before stepping it. */
    final RaftCore core;

    final DiskState disk;

    /** The log as the Raft core sees it, derived from the disk and the pending writes. */
    final int log;

    /** The pending writes, oldest first. */
    final List<Write> writes;

    final List<Ready.Load> loads;
    final boolean isLeader;
    private final int hash;

    ExploredMember(RaftCore core, DiskState disk, int log, List<Write> writes, List<Ready.Load> loads) {
        this.core = core;
        this.disk = disk;
        this.log = log;
        this.writes = List.copyOf(writes);
        this.loads = List.copyOf(loads);
        isLeader = core.role() == Role.LEADER;
        hash = 31 * (31 * (31 * core.hashCode() + disk.hashCode()) + writes.hashCode()) + loads.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ExploredMember that
                && hash == that.hash
                && log == that.log
                && disk.equals(that.disk)
                && writes.equals(that.writes)
                && loads.equals(that.loads)
                && core.equals(that.core);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        return core.toString();
    }
}
