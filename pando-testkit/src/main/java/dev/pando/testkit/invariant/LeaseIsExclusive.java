package dev.pando.testkit.invariant;

import dev.pando.core.Ready;
import dev.pando.testkit.history.MemberHistory;

/** Checks that no later leader has been elected while a leader relies on its lease (§6.4.1). */
final class LeaseIsExclusive extends Invariant {
    private long lastLedTerm;

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        if (member.leads()) {
            lastLedTerm = Math.max(lastLedTerm, member.core().term());
        }
    }

    @Override
    public void beforeLeaseRead(MemberHistory member) {
        check(
                lastLedTerm <= member.core().term(),
                "%s relies on its lease of term %s, but a leader was elected in term %s",
                member,
                member.core().term(),
                lastLedTerm);
    }
}
