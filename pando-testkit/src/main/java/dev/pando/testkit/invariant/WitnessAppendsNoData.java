package dev.pando.testkit.invariant;

import dev.pando.core.Ready;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.MemberHistory;

/**
 * Checks that a witness creates no application entry. A witness is a voter that stores the log but runs no state
 * machine. It may lead in order to pass its log on to other members, but must accept no commands meanwhile.
 */
final class WitnessAppendsNoData extends Invariant {
    @Override
    public void onReady(MemberHistory member, Ready ready) {
        Ready.Persist persist = ready.persist();
        if (persist == null || !member.machine().isWitness()) {
            return;
        }
        for (LogEntry entry : persist.entries()) {
            // The witness may have stepped down between appending the entry and this Ready.
            long ledTerm = member.leads() ? member.core().term() : member.ledAtLastReady();
            boolean isOwnData = entry.kind() == EntryKind.DATA && entry.term() == ledTerm;
            check(!isOwnData, "the witness %s appends %s", member, entry);
        }
    }
}
