package dev.pando.campaigns.faulty;

import dev.pando.campaigns.recovery.Site;
import dev.pando.testkit.fault.OperatorCheck;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that the results of a {@link Ledger} never contradict one another.
 *
 * <p>A result lists all commands that the ledger has applied. Of any two results, one must therefore be a prefix of the
 * other, and no command may appear twice. A committed command may be missing from a linearizable result only if the
 * operator has skipped it, or has restored an older backup. {@link Traffic} passes in the results, on the simulation's
 * thread.
 */
final class ResultChecks {
    private final Site site;
    private final SkipChecks skips;

    /** The longest history of each ledger that a caller has seen. */
    private final Map<String, List<Statement.Line>> histories = new TreeMap<>();

    /** The ids of each ledger's commands that a caller knows to be committed. */
    private final Map<String, BitSet> committed = new TreeMap<>();

    private final Map<Long, Command> commandsByRandomId = new HashMap<>();

    ResultChecks(Site site, SkipChecks skips) {
        this.site = site;
        this.skips = skips;
    }

    void committed(String ledger, int id) {
        BitSet ids = committed.computeIfAbsent(ledger, name -> new BitSet());
        ids.set(id);
    }

    /** Returns the ids that a linearizable call must find if it begins now. */
    BitSet required(String ledger) {
        return (BitSet) committed.getOrDefault(ledger, new BitSet()).clone();
    }

    /**
     * Checks one result, and records its commands as committed.
     *
     * @param source describes the call
     * @param required the ids of the commands that the result must show
     */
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
        List<Statement.Line> longest = withoutSkipped(histories.getOrDefault(ledger, List.of()));
        List<Statement.Line> shown = withoutSkipped(lines);
        for (int i = 0; i < Math.min(longest.size(), shown.size()); i++) {
            if (!longest.get(i).equals(shown.get(i))) {
                contradiction(source + " shows " + shown.get(i) + ", where an earlier result had " + longest.get(i));
            }
        }
        if (shown.size() > longest.size()) {
            histories.put(ledger, lines);
        }
    }

    private List<Statement.Line> withoutSkipped(List<Statement.Line> lines) {
        return lines.stream().filter(line -> !skips.mayBeSkipped(line.id())).toList();
    }

    /** Checks that no other command got the same number from its context's random generator. */
    void checkDistinct(long randomId, Command command) {
        Command earlier = commandsByRandomId.putIfAbsent(randomId, command);
        if (earlier != null && !earlier.equals(command)) {
            site.violated(OperatorCheck.DISTINCT_IDS.violation(
                    "commands " + earlier.id() + " and " + command.id() + " both got the random id " + randomId));
        }
    }

    /** Forgets the commands that the operator gives up by restoring a backup that ends at this index. */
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
