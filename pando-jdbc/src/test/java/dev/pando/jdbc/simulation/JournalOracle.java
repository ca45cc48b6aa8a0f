package dev.pando.jdbc.simulation;

import dev.pando.testkit.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records the results that simulated callers have received, and checks them against the final database.
 *
 * <p>The {@link Scenarios} append to the table {@code journal}. An <i>operation</i> is the unique number of one write,
 * and its <i>position</i> is its row's id. A <i>topic</i> acts as a register, whose value is its latest operation.
 */
final class JournalOracle {
    /** A migration writes its change to the topic {@code CHANGE + version}. Ordinary topics are lower. */
    static final int CHANGE = 1_000;

    /** A finished migration is recorded in the topic {@code HISTORY + version}. */
    static final int HISTORY = 2_000;

    /** The position of an acknowledged write whose caller could not read it. */
    static final long ANY_POSITION = 0;

    /** @param previous the topic's latest operation, as the writing transaction has read it; 0 if there was none */
    record Row(long position, long operation, int topic, long previous) {}

    /**
     * What the whole database holds.
     *
     * @param items the further rows of each large operation, as one text
     */
    record State(List<Row> journal, Set<String> payments, long cents, Map<Long, String> items) {}

    /** @param operation the topic's latest; 0 if it had none */
    record Read(int topic, long operation) {}

    private enum Fate {
        NOT_COMMITTED,
        UNKNOWN,
        ACKNOWLEDGED
    }

    private final Set<Goal> reached;
    private final Map<Long, Fate> fates = new LinkedHashMap<>();
    private final Map<Long, Long> positions = new HashMap<>();
    private final Set<Long> reportedUnknown = new HashSet<>();
    /** The latest acknowledged position of each topic. */
    private final Map<Integer, Long> acknowledged = new HashMap<>();
    /** The operations on which a caller may have acted, with the way in which it learned of them. */
    private final Map<Long, String> trusted = new LinkedHashMap<>();

    private final List<List<Read>> consistentReads = new ArrayList<>();
    /** The lowest position that each read must have seen. */
    private final Map<Read, Long> freshReads = new LinkedHashMap<>();

    private final Set<String> paid = new HashSet<>();
    private final Map<Long, String> items = new HashMap<>();
    private final List<State> states = new ArrayList<>();

    JournalOracle(Set<Goal> reached) {
        this.reached = reached;
    }

    long newOperation() {
        long operation = fates.size() + 1L;
        fates.put(operation, Fate.NOT_COMMITTED);
        return operation;
    }

    /** Called just before the call that commits. A process may die during that call. */
    void committing(long operation) {
        fates.put(operation, Fate.UNKNOWN);
    }

    void failed(long operation, boolean isUnknown) {
        fates.put(operation, isUnknown ? Fate.UNKNOWN : Fate.NOT_COMMITTED);
        if (isUnknown) {
            reportedUnknown.add(operation);
        }
    }

    void acknowledged(long operation, int topic, long position) {
        fates.put(operation, Fate.ACKNOWLEDGED);
        positions.put(operation, position);
        acknowledged.merge(topic, position, Math::max);
    }

    /** Returns the position that a read of a topic must reach if it begins now. */
    long acknowledgedPosition(int topic) {
        return acknowledged.getOrDefault(topic, 0L);
    }

    void mustBeStored(long operation, String how) {
        if (operation != 0) {
            trusted.put(operation, how);
        }
    }

    void mustBeConsistent(List<Read> reads) {
        consistentReads.add(reads);
    }

    void mustReach(Read read, long position) {
        freshReads.merge(read, position, Math::max);
    }

    /** Returns whether the payment was acknowledged before. */
    boolean paid(String payment) {
        return !paid.add(payment);
    }

    /** Notes the further rows that a large operation has seen before its commit. */
    void mustBeWhole(long operation, String itsItems) {
        items.put(operation, itsItems);
    }

    void addState(State state) {
        states.add(state);
    }

    int stateCount() {
        return states.size();
    }

    /** @param isCalm whether no member has lost a lock or died, so that no migration was cut off */
    void verify(boolean isCalm) {
        State last = states.get(0);
        require(states.stream().allMatch(last::equals), "SameState", "the members have different databases");
        Map<Long, Row> stored = new HashMap<>();
        Map<Integer, Long> latest = new HashMap<>();
        for (Row row : last.journal) {
            Row duplicate = stored.put(row.operation, row);
            require(duplicate == null, "StoredOnce", row + " is stored twice");
            long previous = latest.getOrDefault(row.topic, 0L);
            verifyRow(row, previous, latest, isCalm);
            latest.put(row.topic, row.operation);
        }
        fates.forEach((operation, fate) -> verifyFate(operation, fate, stored.get(operation)));
        trusted.forEach((operation, how) ->
                require(stored.containsKey(operation), "NoLostRead", how + " showed the lost operation " + operation));
        freshReads.forEach((read, position) ->
                require(positionOf(read, stored) >= position, "FreshRead", read + " missed the position " + position));
        consistentReads.forEach(reads -> verifyOneState(reads, last.journal, stored));
        Map<Long, String> storedItems = new HashMap<>(items);
        storedItems.keySet().retainAll(stored.keySet());
        require(last.items.equals(storedItems), "WholeOrAbsent", "a large operation is stored in part, or changed");
        require(last.payments.containsAll(paid), "NoLostWrite", "an acknowledged payment is missing");
        require(last.cents == -last.payments.size(), "PaidOnce", last.payments.size() + " payments cost " + last.cents);
    }

    private static void verifyRow(Row row, long previous, Map<Integer, Long> latest, boolean isCalm) {
        if (row.topic < CHANGE) {
            require(row.previous == previous, "Serializable", row + " follows the operation " + previous);
        } else if (row.topic < HISTORY) {
            boolean isDone = latest.containsKey(row.topic - CHANGE + HISTORY);
            require(!isDone && (!isCalm || previous == 0), "MigratedOnce", row + " repeats a migration");
        } else {
            require(previous == 0, "MigratedOnce", row + " is a migration's second row in the history");
        }
    }

    private void verifyFate(long operation, Fate fate, Row row) {
        if (fate == Fate.ACKNOWLEDGED) {
            long position = positions.get(operation);
            boolean isInPlace = row != null && (position == ANY_POSITION || row.position == position);
            require(isInPlace, "NoLostWrite", "the acknowledged operation " + operation + " is stored as " + row);
        } else if (fate == Fate.NOT_COMMITTED) {
            require(row == null, "NoInventedWrite", row + " was never committed");
        } else if (reportedUnknown.contains(operation)) {
            reached.add(row == null ? Goal.UNKNOWN_AND_LOST : Goal.UNKNOWN_AND_STORED);
        }
    }

    private static void verifyOneState(List<Read> reads, List<Row> journal, Map<Long, Row> stored) {
        long newest =
                reads.stream().mapToLong(read -> positionOf(read, stored)).max().orElse(0);
        for (Read read : reads) {
            long position = positionOf(read, stored);
            boolean isOverwritten = journal.stream()
                    .anyMatch(row -> row.topic == read.topic && row.position > position && row.position <= newest);
            require(!isOverwritten, "Serializable", "no state had all of " + reads);
        }
    }

    private static long positionOf(Read read, Map<Long, Row> stored) {
        return read.operation == 0 ? 0 : stored.get(read.operation).position;
    }

    static void require(boolean condition, String rule, String detail) {
        if (!condition) {
            throw new Violation(rule, detail);
        }
    }
}
