package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.HTTP;
import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.RECIPES;

import java.util.List;

/** Mutants that show only when a result spans several responses. */
final class PagingMutants {
    private PagingMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "watch-skip-counts-from-the-querys-start",
                    "A watch loses changes after a full response.",
                    RECIPES.edit("MapQueries", "- 1, change.ordinal(),", "- 1, later.indexOf(change),")),
            Mutant.of(
                    "paging-watch-returns-half-a-transaction",
                    "A transaction that spans two responses becomes two events.",
                    RECIPES.edit("MapSubscription", "&& fetched.getFirst().version() <= fetchedVersion", "")),
            Mutant.of(
                    "paging-lagging-member-resets-the-skip",
                    "A watch repeats part of a transaction after a response from a member that lags.",
                    RECIPES.edit(
                            "MapQueries",
                            "new MapBatch(query.after(), query.skip(),",
                            "new MapBatch(query.after(), 0,")),
            Mutant.of(
                    "paging-watch-version-includes-unread-events",
                    "A watch that continues another one loses the events that were fetched but not returned.",
                    RECIPES.edit(
                            "MapSubscription",
                            "fetched.isEmpty() ? fetchedVersion : fetched.getFirst().version() - 1",
                            "fetchedVersion")),
            Mutant.of(
                    "paging-listing-mixes-versions",
                    "Later pages of a listing show changes made after the first page.",
                    RECIPES.edit(
                            "MapQueries",
                            "pageOf(query, version, version, later)",
                            "pageOf(query, history.version(), version, List.of())")),
            Mutant.of(
                    "paging-listing-ends-at-the-size-limit",
                    "A page that reaches the size limit has no cursor.",
                    RECIPES.edit(
                            "MapQueries",
                            "new MapBatch(version, 1,",
                            "new MapBatch(version, items.size() == limit ? 1 : 0,")),
            Mutant.of(
                    "paging-shards-merge-past-an-incomplete-part",
                    "A sharded listing skips keys if several shards have more than they returned.",
                    RECIPES.edit("ShardQueries", ".min(String::compareTo)", ".max(String::compareTo)")),
            Mutant.of(
                    "paging-dead-letters-repeat-the-last-item",
                    "A page of dead letters starts with the previous page's last item.",
                    RECIPES.edit("QueueMachine", "tailMap(query.afterId(), false)", "tailMap(query.afterId(), true)")),
            Mutant.of(
                    "paging-http-short-page-is-the-last",
                    "A page of keys that reaches the size limit reports that no more follow.",
                    HTTP.edit(
                            "endpoints/MapEndpoints",
                            "page.cursor().isPresent()",
                            "page.cursor().isPresent() && entries.size() == exchange.pageLimit()")),
            Mutant.of(
                    "paging-http-log-ends-after-one-chunk",
                    "A range of the log ends after its first chunk.",
                    HTTP.edit(
                            "streams/EntryStream",
                            "ByteBuffer.wrap(read), next > lastIndex",
                            "ByteBuffer.wrap(read), next > lastIndex || !isAhead")),
            Mutant.of(
                    "paging-query-chunks-ignore-their-offset",
                    "A client joins the chunks of a result although one is missing or repeated.",
                    RAFT.edit("client/request/PendingQueries", "|| received.position() != chunk.offset()", "")));
}
