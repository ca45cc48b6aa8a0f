package dev.pando.testkit.invariant;

import dev.pando.core.Ready;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.Server;
import dev.pando.testkit.history.MemberHistory;

/** Checks that every configuration has a voter that is not a witness, so that some leader can serve the application. */
final class FullVoterRemains extends Invariant {
    @Override
    public void onReady(MemberHistory member, Ready ready) {
        Ready.Persist persist = ready.persist();
        if (persist == null) {
            return;
        }
        for (LogEntry entry : persist.entries()) {
            if (entry.kind() == EntryKind.CONFIG) {
                Configuration configuration = Configuration.decode(entry.payload());
                boolean hasFullVoter = !configuration.voters().stream().allMatch(Server::isWitness);
                check(hasFullVoter, "%s stores %s, in which only witnesses vote", member, configuration);
            }
        }
    }
}
