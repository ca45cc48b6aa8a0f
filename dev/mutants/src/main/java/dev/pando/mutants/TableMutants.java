package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.SERVICE;

import java.util.List;

/** Mutants of a service's tables, and of deadlines that are instants. */
final class TableMutants {
    private TableMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "tables-batch-forgets-earlier-handlers",
                    "A handler does not see the changes of the one before it.",
                    SERVICE.edit("tables/TableStore", "evaluated = more;", "")),
            Mutant.of(
                    "tables-overwrite-drops-unknown-fields",
                    "An old release drops the fields of a newer one.",
                    SERVICE.edit("tables/TableWriter", "if (decoded.unknownFields().isEmpty()) {", "if (true) {")),
            Mutant.of(
                    "tables-ambiguous-element-loses-its-fields",
                    "A changed element of a list silently loses its unknown fields.",
                    SERVICE.edit("values/UnknownFields", "if (mayRemain && ", "if (false && ")),
            Mutant.of(
                    "tables-mapper-hides-unknown-fields",
                    "A mapper that ignores a class's unknown fields drops them.",
                    SERVICE.edit("values/NeverIgnoring", "builder.setIgnoreUnknownProperties(false);", "")),
            Mutant.of(
                    "tables-changed-key-type-misses-rows",
                    "After a change of the key's type, a table seems empty.",
                    SERVICE.edit("tables/TableFit", "declared.keys().checkParts(first.key());", "")),
            Mutant.of(
                    "tables-scan-misses-an-own-write",
                    "A scan passes over a range into which its handler has written since the last scan.",
                    SERVICE.edit(
                            "rows/EmptyRanges", "range != null && isBelow(change.key(), range.getValue())", "false")),
            Mutant.of(
                    "tables-budget-blocks-deletions",
                    "Beyond its budget, a service cannot remove rows.",
                    SERVICE.edit("tables/TableStore", "if (finished.needsRoom()) {", "if (true) {")),
            Mutant.of(
                    "tables-budget-ignores-the-batch",
                    "The commands of one batch together exceed the budget.",
                    SERVICE.edit("tables/TableStore", "growthBytes += finished.growthBytes();", "")),
            Mutant.of(
                    "tables-checkpoint-includes-later-rows",
                    "A checkpoint holds changes from after its index.",
                    SERVICE.edit("rows/HeapRows", "write(empty, pinnedRows, ", "write(empty, rows, ")),
            Mutant.of(
                    "tables-heap-opens-a-foreign-checkpoint",
                    "A member that returns from RocksDB to the heap starts with empty tables.",
                    SERVICE.edit("rows/HeapRows", "requireEmpty(directory);", "")),
            Mutant.of(
                    "tables-failing-row-delays-later-rows",
                    "One row whose handler throws keeps all later deadlines from being handled.",
                    SERVICE.edit("timers/DeadlineEvaluator", "failedRow = row;", "")),
            Mutant.of(
                    "tables-failed-row-is-never-retried",
                    "A leader passes over a failed row until its leadership ends.",
                    SERVICE.edit(
                            "timers/DeadlineEvaluator",
                            "if (failedRow == null || (dueMs <= nowMs && !isRetryStarved)) {",
                            "if (true) {")),
            Mutant.of(
                    "tables-instant-is-handled-early",
                    "A deadline's handler receives a time before its deadline.",
                    SERVICE.edit("agenda/StoredAgenda", "time.plusMillis(1).minusNanos(1)", "time")),
            Mutant.of(
                    "index-keeps-the-old-entry",
                    "An update leaves the entry of the previous value.",
                    SERVICE.edit("tables/EntryChanges", "if (old != null) {", "if (false) {")),
            Mutant.of(
                    "index-is-not-unique",
                    "Two rows get the same key in a unique index.",
                    SERVICE.edit("tables/EntryChanges", "requireUnique(index, prefix);", "")),
            Mutant.of(
                    "index-is-read-while-incomplete",
                    "A scan misses the rows that the build has not reached.",
                    SERVICE.edit("indexes/Indexes", "if (index.hasCorrections()) {", "if (false) {")),
            Mutant.of(
                    "index-keeps-the-entries-of-another-function",
                    "After a change of the function, a scan returns rows under their old keys too.",
                    SERVICE.edit("indexes/IndexChecker", "index.addUnexpected(entry);", "")),
            Mutant.of(
                    "index-trusts-the-leaders-function",
                    "A member reads the entries that a leader with another function has written.",
                    SERVICE.edit("tables/TableStore", "appliedIndexes.beforeWrite(applied, rows, isOwn);", "")),
            Mutant.of(
                    "ordered-outbox-is-overtaken",
                    "A message of a strictly ordered outbox overtakes one that has failed.",
                    SERVICE.edit("outboxes/DeliveryRound", "holdsUpLaterOnes || ", "")),
            Mutant.of(
                    "job-stops-after-a-wrong-clock",
                    "A job waits for a last run that lies in the future.",
                    SERVICE.edit("timers/Schedules", "startOfWait(job, lastMs.getAsLong())", "lastMs.getAsLong()")),
            Mutant.of(
                    "outbox-delivers-a-renamed-field-as-zero",
                    "A waiting message loses a field that a release has renamed.",
                    SERVICE.edit("handlers/OutboxRoute", "if (!unknown.isEmpty()) {", "if (false) {")),
            Mutant.of(
                    "tables-release-may-lose-data",
                    "A release whose set drops the duplicates of a stored list becomes ready.",
                    SERVICE.edit("tables/TableFit", "if (lost != null) {", "if (false) {")),
            Mutant.of(
                    "request-may-omit-a-primitive",
                    "A request without a price sets it to 0.",
                    SERVICE.edit("values/TypedJson", "if (omitted != null) {", "if (false) {")));
}
