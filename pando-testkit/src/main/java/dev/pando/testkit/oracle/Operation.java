package dev.pando.testkit.oracle;

/**
 * An operation that a client invokes. Each operation affects one key, so keys can be checked separately. A new
 * operation needs a record here, a rule in a {@link Model}, and possibly a new {@link Result}.
 *
 * @apiNote Application API.
 */
public sealed interface Operation {
    /** The value of a key that has never been written. Operations must not write this value. */
    long ABSENT = 0;

    /** Returns the key that the operation reads or writes. */
    String key();

    /** Returns the value that the operation writes, or {@link #ABSENT} if it is read-only. */
    long value();

    /** Returns whether the operation never changes state, whatever its outcome. See also {@link Call#isReadOnly}. */
    boolean isReadOnly();

    /** Returns whether this operation can have the given result. */
    boolean accepts(Result result);

    /**
     * Appends {@code key=value} to the log.
     *
     * @param value unique among all writes and compare-and-sets of the history, across keys; not {@link #ABSENT}
     */
    record Write(String key, long value) implements Operation {
        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public boolean accepts(Result result) {
            return result instanceof Result.Written;
        }

        @Override
        public String toString() {
            return "write " + key + "=" + value;
        }
    }

    /**
     * Sets the key to {@code value} if it holds {@code expected}. The result is {@link Result.Written} if it matched.
     * Otherwise it is {@link Result.Found} with the actual value, which cannot be {@code expected}. If it did not match
     * and the actual value is unknown, record the call as failed.
     *
     * @param expected the expected value, or {@link #ABSENT} to expect no value
     * @param value unique among all writes and compare-and-sets of the history, across keys; not {@link #ABSENT}
     */
    record CompareAndSet(String key, long expected, long value) implements Operation {
        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public boolean accepts(Result result) {
            return !(result instanceof Result.Found found) || found.value() != expected;
        }

        @Override
        public String toString() {
            return "compare-and-set " + key + " from " + (expected == ABSENT ? "nothing" : expected) + " to " + value;
        }
    }

    /** Reads the key's value. */
    record Read(String key) implements Operation {
        @Override
        public long value() {
            return ABSENT;
        }

        @Override
        public boolean isReadOnly() {
            return true;
        }

        @Override
        public boolean accepts(Result result) {
            return result instanceof Result.Found;
        }

        @Override
        public String toString() {
            return "read " + key;
        }
    }
}
