package dev.pando.testkit.oracle;

import dev.pando.testkit.oracle.Verdict.Answer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks whether a history is linearizable: whether each operation can have taken effect at a single instant between
 * its invocation and its response, with the results that a single copy would give (Herlihy and Wing, 1990). A history
 * is linearizable if it is linearizable for each key, so keys are checked separately.
 *
 * <p>A call with an unknown outcome may take effect at any time after its invocation, or never. Failed calls and reads
 * without a response carry no information and are ignored.
 *
 * <p>The problem is NP-complete, and for most models the search is exponential in the number of concurrent calls. The
 * search for a key is therefore abandoned once it exceeds a limit on visited configurations. The answer is then
 * {@link Answer#UNDECIDED}, and the verdict names the key. Reaching the default limit takes a few hundred MB and a few
 * seconds. A {@link Register} has unique values and is always decided, with one visit per write and only slightly more
 * per compare-and-set.
 *
 * <p>The algorithm is that of Wing and Gong (1993), with the improvements of Lowe, "Testing for linearizability"
 * (2017).
 *
 * @apiNote Application API.
 */
public final class Linearizability {
    /** The name of this check in a {@link dev.pando.testkit.Violation}. */
    public static final String NAME = "linearizability";

    /** The default number of configurations to visit for one key before abandoning its search. */
    public static final int DEFAULT_LIMIT = 1_000_000;

    private Linearizability() {}

    /** Checks a history of reads, writes and compare-and-sets. */
    public static Verdict check(History history) {
        return check(history, new Register(), DEFAULT_LIMIT);
    }

    /**
     * Checks a history against a custom model.
     *
     * @param limit the number of configurations to visit for one key before abandoning its search
     */
    public static <S> Verdict check(History history, Model<S> model, int limit) {
        Map<String, List<Call>> byKey = byKey(history);
        List<String> undecided = new ArrayList<>();
        long visited = 0;
        int keys = 0;
        int calls = 0;
        for (Map.Entry<String, List<Call>> key : byKey.entrySet()) {
            Search<S> search = searchOf(key.getValue(), model, limit);
            Answer answer = search.run();
            visited += search.visited();
            keys++;
            calls += key.getValue().size();
            if (answer == Answer.VIOLATION) {
                Counterexample why = new Explanation<>(model, limit, history, key.getValue()).find();
                return new Verdict(answer, keys, calls, visited, undecided, why);
            } else if (answer == Answer.UNDECIDED) {
                undecided.add(key.getKey());
            }
        }
        return verdict(keys, calls, visited, undecided);
    }

    private static Verdict verdict(int keys, int calls, long visited, List<String> undecided) {
        Answer answer = undecided.isEmpty() ? Answer.OK : Answer.UNDECIDED;
        return new Verdict(answer, keys, calls, visited, undecided, null);
    }

    /** Groups the calls by key, with keys in order of first occurrence. */
    private static Map<String, List<Call>> byKey(History history) {
        Map<String, List<Call>> calls = new LinkedHashMap<>();
        for (Call call : history.calls()) {
            calls.computeIfAbsent(call.operation().key(), key -> new ArrayList<>())
                    .add(call);
        }
        return calls;
    }

    static <S> Search<S> searchOf(List<Call> calls, Model<S> model, int limit) {
        return new Search<>(model, model.narrow(windows(calls)), limit);
    }

    private static List<Window> windows(List<Call> calls) {
        List<Window> windows = new ArrayList<>(calls.size());
        for (Call call : calls) {
            Window window = Window.of(call);
            boolean saysNothing = call.outcome() instanceof Outcome.Failed
                    || (call.operation().isReadOnly() && !window.isCertain());
            if (!saysNothing) {
                windows.add(window);
            }
        }
        return windows;
    }
}
