package dev.pando.runtime.env;

import dev.pando.InvalidDataException;
import dev.pando.core.RaftCore;
import dev.pando.core.StoredLog;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.FailureCause;
import java.util.List;

/**
 * Detects a replica whose disk went back in time, for example to an old disk image. Such replicas can form a quorum of
 * their own under the same cluster id, and serve outdated data, which Raft cannot notice.
 *
 * <p>Before a host starts a replica, it collects what is known elsewhere to be committed in that group. This record
 * holds that evidence. A replica that would lead without those entries is stopped with {@link #failure}.
 *
 * @param rosterIndex the index of the group's configuration as the fleet (all hosts together) has recorded it; 0 if
 *     unknown
 * @param commitIndex the highest commit index that another host has reported; 0 if unknown
 */
public record RollbackCheck(long rosterIndex, long commitIndex) {
    public static final RollbackCheck NONE = new RollbackCheck(0, 0);

    /** Returns whether an only voter lacks a committed entry, although none can be committed without that voter. */
    public boolean rejectsOnlyVoter(StoredLog log, MemberId self) {
        List<StoredLog.ConfigurationAt> configurations = log.configurations();
        if (configurations.isEmpty()) {
            return false;
        }
        StoredLog.ConfigurationAt latest = configurations.get(configurations.size() - 1);
        Configuration configuration = latest.configuration();
        List<MemberId> voters = configuration.servers().stream()
                .map(Server::id)
                .filter(configuration::isVoter)
                .toList();
        return voters.equals(List.of(self)) && lacksEntry(latest.index(), log.lastIndex());
    }

    /** Returns whether a new leader lacks a committed entry, which an election among intact disks rules out (§3.6.1). */
    public boolean rejectsNewLeader(RaftCore core) {
        long inheritedIndex = core.lastIndex() - 1; // the leader has appended the first entry of its term
        return lacksEntry(core.configuration().index(), Math.max(0, inheritedIndex));
    }

    private boolean lacksEntry(long configurationIndex, long lastIndex) {
        return configurationIndex < rosterIndex || lastIndex < commitIndex;
    }

    public InvalidDataException failure() {
        String missing = commitIndex > rosterIndex
                ? "entries up to index " + commitIndex + ", which another replica has committed"
                : "the change of members at index " + rosterIndex + ", which the fleet has recorded";
        return FailureCause.unusableData("The replica's data is an outdated copy: it lacks " + missing
                + ". Replace the replica, or recover the group from it if no other replica is left.");
    }
}
