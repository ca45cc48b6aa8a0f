package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.core.StoredLog;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.FailureCause;
import java.util.List;

/**
 * Detects a replica whose disk went back to before a change of its group's members. Such replicas can have a quorum of
 * their own under the same cluster id, which Raft cannot notice. The evidence is the fleet's record of the members.
 */
public final class RollbackCheck {
    private RollbackCheck() {}

    /**
     * Rejects an only voter that lacks a committed configuration, because none can be committed without that voter.
     *
     * @param recordedIndex the index of a configuration that is known to be committed, or 0
     */
    static void checkOnlyVoter(StoredLog log, MemberId self, long recordedIndex) {
        List<StoredLog.ConfigurationAt> known = log.configurations();
        if (known.isEmpty()) {
            return;
        }
        StoredLog.ConfigurationAt latest = known.get(known.size() - 1);
        Configuration configuration = latest.configuration();
        List<MemberId> voters = configuration.servers().stream()
                .map(Server::id)
                .filter(configuration::isVoter)
                .toList();
        if (latest.index() < recordedIndex && voters.equals(List.of(self))) {
            throw failure(recordedIndex);
        }
    }

    public static InvalidDataException failure(long recordedIndex) {
        return FailureCause.unusableData("The replica's data is an outdated copy: it lacks the change of members at"
                + " index " + recordedIndex + ", which the fleet has recorded. Replace the replica, or recover the"
                + " group from it if no other replica is left.");
    }
}
