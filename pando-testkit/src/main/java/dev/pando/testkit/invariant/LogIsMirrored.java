package dev.pando.testkit.invariant;

import dev.pando.core.RaftCore;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;

/**
 * Checks that the Raft core's view of its log matches the writes that it has requested, which all other invariants are
 * based on. The check is expensive, so it runs periodically.
 */
final class LogIsMirrored extends Invariant {
    private final ClusterHistory history;

    LogIsMirrored(ClusterHistory history) {
        this.history = history;
    }

    @Override
    public void scan() {
        for (MemberHistory member : history.members()) {
            if (member.isUp()) {
                scan(member);
            }
        }
    }

    private void scan(MemberHistory member) {
        RaftCore core = member.core();
        check(core.durableIndex() <= member.durable().size(), "%s has a durable index beyond what is on disk", member);
        if (core.hasReady()) {
            return; // changes since the last Ready are not mirrored yet
        }
        check(
                core.lastIndex() == member.log().size(),
                "%s has a last index that differs from the %s entries it asked to write",
                member,
                member.log().size());
        for (LogEntry entry :
                member.log().subList((int) core.baseIndex(), member.log().size())) {
            check(core.termAt(entry.index()) == entry.term(), "%s has a different term for %s", member, entry);
        }
        LogEntry configuration = member.configuration(member.log().size());
        check(
                core.configuration().index() == (configuration == null ? 0 : configuration.index()),
                "%s uses the configuration at index %s, but the latest is %s",
                member,
                core.configuration().index(),
                configuration);
    }
}
