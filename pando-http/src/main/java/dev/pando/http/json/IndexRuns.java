package dev.pando.http.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Appended;
import java.util.ArrayList;
import java.util.List;

/**
 * The Raft log indexes and terms of a sequence of appends, stored as runs of consecutive indexes. Not thread-safe.
 *
 * <p>With more than 10,000 runs, the response's {@code runs} is null.
 */
public final class IndexRuns {
    private static final int MAX_RUNS = 10_000;

    private final List<Run> runs = new ArrayList<>();
    private long count;
    private long firstIndex;
    private long lastIndex;
    private boolean hasMore;

    /** Consecutive log entries of one term. */
    private static final class Run {
        private final long index;
        private final long term;
        private long count = 1;

        private Run(Appended where) {
            this.index = where.index();
            this.term = where.term();
        }
    }

    public void add(Appended where) {
        count++;
        firstIndex = count == 1 ? where.index() : firstIndex;
        lastIndex = where.index();
        Run last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
        if (last != null && last.term == where.term() && last.index + last.count == where.index()) {
            last.count++;
        } else if (runs.size() < MAX_RUNS) {
            runs.add(new Run(where));
        } else {
            hasMore = true;
        }
    }

    public long count() {
        return count;
    }

    public ObjectNode json() {
        ObjectNode node = Json.object();
        node.put("count", count);
        if (count == 0) {
            node.putNull("firstIndex").putNull("lastIndex");
        } else {
            node.put("firstIndex", firstIndex).put("lastIndex", lastIndex);
        }
        if (hasMore) {
            return node.putNull("runs");
        }
        ArrayNode array = node.putArray("runs");
        for (Run run : runs) {
            array.addObject().put("index", run.index).put("count", run.count).put("term", run.term);
        }
        return node;
    }
}
