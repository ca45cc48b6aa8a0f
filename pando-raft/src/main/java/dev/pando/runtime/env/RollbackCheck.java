package dev.pando.runtime.env;

import dev.pando.InvalidDataException;
import dev.pando.core.RaftCore;
import dev.pando.core.StoredLog;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.FailureCause;
import java.util.List;

/**
 * Detects a replica whose disk went back in time. Such replicas can have a quorum of their own under the same cluster
 * id, which Raft cannot notice. The evidence is what the host knew to be committed before the replica started.
 *
 * @param rosterIndex the index of a configuration that the fleet has recorded, or 0
 * @param commitIndex the highest commit index that another host has reported, or 0
 */
public record RollbackCheck(long rosterIndex, long commitIndex) {
    public static final RollbackCheck NONE = new RollbackCheck(0, 0);

    /** Returns whether an only voter lacks a committed entry, although none can be committed without that voter. */
    public boolean rejectsOnlyVoter(StoredLog log, MemberId self) {
        List<StoredLog.ConfigurationAt> known = log.configurations();
        if (known.isEmpty()) {
            return false;
        }
        StoredLog.ConfigurationAt latest = known.get(known.size() - 1);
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
