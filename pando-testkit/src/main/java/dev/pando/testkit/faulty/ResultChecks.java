package dev.pando.testkit.faulty;

import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.recovery.Site;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that all results of a ledger show one history, and that this history has every committed command once. Only
 * the operator's skips and restores account for a missing command.
 */
final class ResultChecks {
    private final Site site;
    private final SkipChecks skips;

    /** The longest history of each ledger that a caller has seen. */
    private final Map<String, List<Statement.Line>> histories = new TreeMap<>();

    /** The ids of each ledger's commands that a caller knows to be committed. */
    private final Map<String, BitSet> committed = new TreeMap<>();

    private final Map<Long, Command> takers = new HashMap<>();

    ResultChecks(Site site, SkipChecks skips) {
        this.site = site;
        this.skips = skips;
    }

    void committed(String ledger, int id) {
        committed.computeIfAbsent(ledger, name -> new BitSet()).set(id);
    }

    /** Returns the ids that a linearizable call must find if it begins now. */
    BitSet required(String ledger) {
        return (BitSet) committed.getOrDefault(ledger, new BitSet()).clone();
    }

    /** @param source describes the call */
    void check(String source, String ledger, BitSet required, Statement result) {
        BitSet found = new BitSet();
        for (Statement.Line line : result.lines()) {
            if (found.get(line.id())) {
                contradiction(source + " shows command " + line.id() + " twice");
            }
            found.set(line.id());
            committed(ledger, line.id());
        }
        if (result.isTorn()) {
            contradiction(source + " shows the partial effect of a call that threw");
        }
        List<Integer> missing = required.stream()
                .filter(id -> !found.get(id) && !skips.mayBeSkipped(id))
                .boxed()
                .toList();
        if (!missing.isEmpty()) {
            contradiction(source + " misses the committed commands " + missing);
        }
        checkHistory(source, ledger, result.lines());
    }

    private void checkHistory(String source, String ledger, List<Statement.Line> lines) {
        List<Statement.Line> known = withoutSkipped(histories.getOrDefault(ledger, List.of()));
        List<Statement.Line> shown = withoutSkipped(lines);
        for (int i = 0; i < Math.min(known.size(), shown.size()); i++) {
            if (!known.get(i).equals(shown.get(i))) {
                contradiction(source + " shows " + shown.get(i) + ", where an earlier result had " + known.get(i));
            }
        }
        if (shown.size() > known.size()) {
            histories.put(ledger, lines);
        }
    }

    private List<Statement.Line> withoutSkipped(List<Statement.Line> lines) {
        return lines.stream().filter(line -> !skips.mayBeSkipped(line.id())).toList();
    }

    void checkDistinct(long randomId, Command command) {
        Command earlier = takers.putIfAbsent(randomId, command);
        if (earlier != null && !earlier.equals(command)) {
            site.violated(OperatorCheck.DISTINCT_IDS.violation(
                    "commands " + earlier.id() + " and " + command.id() + " both got the random id " + randomId));
        }
    }

    /** Gives up the commands after a backup's last index. */
    void restored(long lastIndex) {
        histories.replaceAll((ledger, lines) ->
                lines.stream().filter(line -> line.index() <= lastIndex).toList());
        committed.clear();
        histories.forEach((ledger, lines) -> lines.forEach(line -> committed(ledger, line.id())));
    }

    private void contradiction(String detail) {
        site.violated(OperatorCheck.NO_CONTRADICTION.violation(detail));
    }
}
