package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RECIPES;

import java.util.List;

/** Mutants of the map, lock, queue and counter. */
final class RecipeMutants {
    private RecipeMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "recipe-map-remove-ignores-the-version",
                    "A conditional removal deletes a newer value.",
                    RECIPES.edit(
                            "MapMachine",
                            "remove.expected() != before.version()",
                            "remove.expected() > before.version()")),
            Mutant.of(
                    "recipe-map-transaction-checks-one-condition",
                    "A transaction commits if its first condition holds.",
                    RECIPES.edit("MapMachine", "i < conditions.size()", "i < Math.min(1, conditions.size())")),
            Mutant.of(
                    "recipe-map-restore-keeps-the-history",
                    "A watch misses the changes in an installed snapshot, and does not fail.",
                    RECIPES.edit("MapMachine", "history.forget();", "")),
            Mutant.of(
                    "recipe-lock-renewal-ignores-the-token",
                    "A former holder renews its successor's lease.",
                    RECIPES.edit("LockMachine", "&& before.token() == renew.token()", "")),
            Mutant.of(
                    "recipe-lock-expiry-skips-the-waiters",
                    "An expired lock stays free although it has waiters.",
                    RECIPES.edit("LockMachine", "grantToNext(context, name);", "")),
            Mutant.of(
                    "recipe-lock-restore-keeps-the-waiters",
                    "A member that installs a snapshot grants a lock to a waiter that has left.",
                    RECIPES.edit("LockMachine", "waiters.clear();", "")),
            Mutant.of(
                    "recipe-queue-delivers-once-too-often",
                    "An item is delivered again after it has reached the delivery limit.",
                    RECIPES.edit("QueueMachine", "item.takes() >= maxDeliveries", "item.takes() > maxDeliveries")),
            Mutant.of(
                    "recipe-queue-view-shares-the-dead-letters",
                    "A snapshot includes later changes to the dead letters.",
                    RECIPES.edit("QueueMachine", "new TreeMap<>(deadLetters)", "deadLetters")),
            Mutant.of(
                    "recipe-queue-restore-keeps-the-limit",
                    "A member that installs a snapshot keeps a delivery limit that was removed.",
                    RECIPES.edit("QueueMachine", "maxDeliveries = 0;", "")),
            Mutant.of(
                    "recipe-counter-view-is-live",
                    "A snapshot includes later additions, which a restart applies again.",
                    RECIPES.edit("counter/CounterMachine", "write(now, out)", "write(value, out)")));
}
