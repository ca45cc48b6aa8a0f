package dev.pando.testkit.oracle;

/**
 * The value that a completed {@link Call} returned to its client.
 *
 * @apiNote Application API.
 */
public sealed interface Result {
    /** The result of a write or a successful compare-and-set: its log entry has this {@code index} and {@code term}. */
    record Written(long index, long term) implements Result {
        @Override
        public String toString() {
            return "acknowledged at index " + index + " of term " + term;
        }
    }

    /**
     * The result of a read, or of a compare-and-set that did not match: the key's value, or {@link Operation#ABSENT} if
     * it had none.
     */
    record Found(long value) implements Result {
        @Override
        public String toString() {
            return value == Operation.ABSENT ? "found nothing" : "found " + value;
        }
    }
}
