package dev.pando.testkit.invariant;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.MemberHistory;

/**
 * Checks that every stored configuration has a voter that is not a witness. A witness votes and stores the log, but
 * runs no state machine, so a cluster in which only witnesses vote could not serve the application.
 */
final class FullVoterRemains extends Invariant {
    @Override
    void onConfiguration(MemberHistory member, LogEntry entry) {
        Configuration configuration = Configuration.decode(entry.payload());
        boolean hasFullVoter = configuration.voters().stream().anyMatch(voter -> !voter.isWitness());
        check(hasFullVoter, "%s stores %s, in which only witnesses vote", member, configuration);
    }
}
