package dev.pando.testkit.oracle;

import dev.pando.testkit.oracle.Operation.CompareAndSet;
import dev.pando.testkit.oracle.Operation.Write;
import dev.pando.testkit.oracle.Result.Found;
import dev.pando.testkit.oracle.Result.Written;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The model of a register: a key holds the value of its last write or successful compare-and-set. Relies on each value
 * being written only once, which {@link History} enforces.
 *
 * @apiNote Application API.
 */
public final class Register implements Model<Long> {
    /** Creates the model. It is stateless, so one instance serves all keys. */
    public Register() {}

    @Override
    public Long initial() {
        return Operation.ABSENT;
    }

    /**
     * A compare-and-set without a response is placed only where it matches. Elsewhere it has no effect, and so needs no
     * position in the order.
     */
    @Override
    public @Nullable Long step(Long state, Operation operation, @Nullable Result result) {
        if (operation instanceof Write write) {
            return write.value();
        }
        if (operation instanceof CompareAndSet set && (result == null || result instanceof Written)) {
            return set.expected() == state ? set.value() : null;
        }
        return result == null || (result instanceof Found found && found.value() == state) ? state : null;
    }

    /**
     * Closes or omits every open-ended window and sets all followers, so that the search needs no backtracking. A
     * compare-and-set that did not match counts as a read here.
     *
     * <p>A write or compare-and-set is <em>needed</em> if it completed, if a read returned its value, or if a needed
     * compare-and-set expects its value. The others are omitted. This is sound: take any valid order and its last
     * unneeded call. No read lies between that call and the next change, because the read would have returned its
     * value. The next change is not a compare-and-set: that would expect this value and, being later, be needed, which
     * would make this call needed too. So the next change is a write, which ignores the previous value, or there is
     * none. Removing the call therefore preserves every result, and the call is allowed to have no effect. Repeating
     * this removes all unneeded calls. Conversely, an order without them is one of the orders being searched for.
     *
     * <p>Values are unique, so a needed call takes effect before the first response that returned its value, and before
     * the deadline of the compare-and-set that expects its value. Its window closes at that point.
     *
     * <p>For the same reason, all reads that returned its value, and then the compare-and-set that expects it, precede
     * any other change. These are its followers. If two compare-and-sets expect the value, no valid order exists and
     * the followers never fit. A write fits in any state. Calls that depend on the initial state precede all writes,
     * because no write stores the absent value.
     */
    @Override
    public List<Window> narrow(List<Window> windows) {
        Map<Long, Window> writers = closed(windows);
        List<Window> needed = new ArrayList<>(windows.size());
        Map<Long, Integer> followers = new HashMap<>();
        for (Window window : windows) {
            Call call = window.call();
            Window closed = call.isReadOnly()
                    ? window
                    : writers.getOrDefault(call.operation().value(), window);
            if (closed.isCertain()) {
                needed.add(closed);
                Long before = before(call);
                if (before != null) {
                    followers.merge(before, 1, Integer::sum);
                }
            }
        }
        needed.replaceAll(window -> window.call().isReadOnly()
                ? window
                : window.followedBy(
                        followers.getOrDefault(window.call().operation().value(), 0)));
        return needed;
    }

    /**
     * Returns the windows of all modifying calls, by value. Windows of unneeded calls stay open. If a value was
     * observed before its writer's window opens, that window cannot be placed, because nothing explains the
     * observation.
     */
    private static Map<Long, Window> closed(List<Window> windows) {
        Map<Long, Window> writers = new HashMap<>();
        for (Window window : windows) {
            if (!window.call().isReadOnly()) {
                writers.put(window.call().operation().value(), window);
            }
        }
        for (Window window : windows) {
            Window writer = writers.get(before(window.call()));
            // Also close the writer that it replaced, transitively. A cycle ends once all close at the same time.
            while (writer != null && writer.closes() > window.closes()) {
                writers.put(writer.call().operation().value(), writer.closingAt(window.closes()));
                writer = writers.get(before(writer.call()));
            }
        }
        return writers;
    }

    /** Returns the value that the key must hold for the call to have its outcome, or null if any value will do. */
    private static @Nullable Long before(Call call) {
        if (call.result() instanceof Found found) {
            return found.value();
        }
        return call.operation() instanceof CompareAndSet set ? (Long) set.expected() : null;
    }

    @Override
    public String describe(Long state) {
        return state == Operation.ABSENT ? "nothing" : state.toString();
    }

    @Override
    public String remark(Call stuck, History history) {
        Long before = before(stuck);
        if (before == null || before == Operation.ABSENT) {
            return "";
        }
        Call write = history.writeOf(before);
        return before + " was written by " + (write == null ? "no client" : write.toString());
    }
}
