package dev.pando.testkit.oracle;

/**
 * A client's write as found in the committed Raft log: the index and term of its entry, and the value written.
 *
 * @apiNote Application API.
 */
public record CommittedWrite(long index, long term, long value) {
    @Override
    public String toString() {
        return value + " at index " + index + " of term " + term;
    }
}
