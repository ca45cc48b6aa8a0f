package dev.pando.applications;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.QueryType;
import dev.pando.applications.Request.Audit;
import dev.pando.applications.Request.Settle;
import dev.pando.applications.Result.Totals;

/** The types of the ledger's state machine in both releases, and of its concurrent queries, for one set of codecs. */
record Types(
        MachineType<Request, Result> ofOldRelease,
        MachineType<Request, Result> ofNewRelease,
        QueryType<Audit, Totals> audits) {

    static Types of(Codec<Request> commands, Codec<Result> results, QueryType<Audit, Totals> audits) {
        Codec<Request> versioned = commands.withRequiredVersion(command -> command instanceof Settle ? 1 : 0);
        return new Types(
                new MachineType<>("ledger", commands, results),
                new MachineType<>("ledger", versioned, results).withVersion(1),
                audits);
    }

    MachineType<Request, Result> ledger(Release release) {
        return release == Release.OLD ? ofOldRelease : ofNewRelease;
    }
}
