package dev.pando.applications;

import dev.pando.applications.Request.Audit;
import dev.pando.applications.Result.Totals;

/** Adds up the postings that one query scans. Only that query's thread uses it. */
final class Tally implements AutoCloseable {
    private final Audit audit;
    private final Work work;
    private Totals totals = Totals.NONE;
    private int pass;

    Tally(Audit audit, Work work) {
        this.audit = audit;
        this.work = work;
    }

    /** Begins a pass, unless it is the current one. */
    void enter(int nextPass) {
        if (nextPass != pass) {
            pass = nextPass;
            work.onPass(pass, audit.passes());
        }
    }

    void add(String account, long amount, String note) {
        totals = totals.plus(Totals.of(account, amount, note));
    }

    Totals totals() {
        return totals;
    }

    @Override
    public void close() {
        work.onQueryEnd(audit.passes());
    }
}
