package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RECIPES;

import java.util.List;

/** Mutants of the recipes' quotas, history and waiters. */
final class RecipeResourceMutants {
    private RecipeResourceMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "quota-transaction-is-unchecked",
                    "A transaction grows a map beyond its quota.",
                    RECIPES.edit("MapMachine", "requireCapacity(growthOf(transaction.changes()));", "")),
            Mutant.of(
                    "quota-rejects-shrinking-writes",
                    "A map above its quota rejects writes that do not grow it.",
                    RECIPES.edit("quota/LimitedMachine", "growthBytes <= 0 ||", "")),
            Mutant.of(
                    "quota-is-lost-in-snapshots",
                    "A restored member has no quota.",
                    RECIPES.edit("quota/LimitedMachine", "explicitBytes = data.readLong();", "data.readLong();")),
            Mutant.of(
                    "history-forgets-evicted-removals",
                    "A watch misses a removal without an error.",
                    RECIPES.edit("MapHistory", "!removals.mayHave(range, after)", "true")),
            Mutant.of(
                    "history-dropped-log-wakes-no-watch",
                    "A watch whose log was dropped gets no event.",
                    RECIPES.edit("RangeLogs", "context.wakeAll();", "")),
            Mutant.of(
                    "history-budget-trims-nothing",
                    "The histories of a process are unbounded together.",
                    RECIPES.edit(
                            "HistoryBudget",
                            "histories.forEach(history -> history.trimEachTo(this, reserved.eachBytes, rest.eachBytes));",
                            "")),
            Mutant.of(
                    "waiters-outlive-an-expired-lease",
                    "Each waiter of a hung process delays a lock.",
                    RECIPES.edit(
                            "LockMachine",
                            "holderSessions.getOrDefault(name, LockWaiters.NO_SESSION)",
                            "LockWaiters.NO_SESSION")),
            Mutant.of(
                    "waiters-resume-a-passed-place",
                    "Fencing tokens decrease.",
                    RECIPES.edit("LockMachine", "holder.token() < formerToken", "0 < formerToken")),
            Mutant.of(
                    "waiters-all-wake-for-one-item",
                    "An offer wakes every taker.",
                    RECIPES.edit("QueueMachine", "context.wakeOne(AVAILABLE)", "context.wake(AVAILABLE)")));
}
