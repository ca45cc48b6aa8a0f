package dev.pando.testkit.oracle;

/**
 * How a {@link Call} ended, as far as its client knows: it completed, it failed, or it may or may not have taken
 * effect.
 *
 * @apiNote Application API.
 */
public sealed interface Outcome {
    /** The call has not taken effect and never will. */
    Outcome FAILED = new Failed();

    /** The call may have taken effect, may take effect at any later time, or may never take effect. */
    Outcome UNKNOWN = new Unknown();

    /**
     * The call took effect between its invocation and its response.
     *
     * @param atNanos the time of the response
     * @param order the position of the response among all recorded events (see {@link Call#order})
     */
    record Completed(Result result, long atNanos, int order) implements Outcome {}

    /** The type of {@link #FAILED}. */
    record Failed() implements Outcome {}

    /** The type of {@link #UNKNOWN}. */
    record Unknown() implements Outcome {}
}
