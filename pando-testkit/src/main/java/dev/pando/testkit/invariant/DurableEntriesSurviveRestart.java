package dev.pando.testkit.invariant;

import dev.pando.core.HardState;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.MemberHistory;
import java.util.List;

/**
 * Checks that entries reported as durable are present when the member's log store is reopened, whatever happened
 * meanwhile (§3.8).
 */
final class DurableEntriesSurviveRestart extends Invariant {
    DurableEntriesSurviveRestart() {
        super("DurableIsFound");
    }

    @Override
    public void onStart(MemberHistory member, HardState hardState, List<LogEntry> found) {
        if (member.isDamaged()) {
            return;
        }
        for (LogEntry entry : member.durable().subList(0, (int) member.firmIndex())) {
            check(entry.index() <= found.size(), "%s has lost %s and all later entries", member, entry);
            LogEntry now = found.get((int) entry.index() - 1);
            check(entry.equals(now), "%s had stored %s, but recovered %s", member, entry, now);
        }
    }
}
