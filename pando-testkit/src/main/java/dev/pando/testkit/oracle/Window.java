package dev.pando.testkit.oracle;

/**
 * The interval in which a call takes effect, in the event order of the history ({@link Call#order}).
 *
 * @param opens the call takes effect after this event
 * @param closes the call takes effect before this event; {@link #NEVER} if it may take effect at any time or not at
 *     all. A window that closes before it opens cannot be placed
 * @param followers the number of calls that must take effect directly after this one: read-only calls, then at most one
 *     compare-and-set, which has its own followers. {@link #ANY} if unknown
 * @apiNote Application API.
 */
public record Window(Call call, int opens, int closes, int followers) {
    /** A position after the end of every history. */
    public static final int NEVER = Integer.MAX_VALUE;

    /** Any number of followers, including none. */
    public static final int ANY = -1;

    static Window of(Call call) {
        int closes = call.outcome() instanceof Outcome.Completed completed ? completed.order() : NEVER;
        return new Window(call, call.order(), closes, ANY);
    }

    Window closingAt(int order) {
        return new Window(call, opens, order, followers);
    }

    Window followedBy(int calls) {
        return new Window(call, opens, closes, calls);
    }

    /** Returns whether the call definitely takes effect. */
    public boolean isCertain() {
        return closes != NEVER;
    }
}
