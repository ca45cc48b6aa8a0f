package dev.pando.testkit.oracle;

/** Builds a history with one microsecond between events. The default key is {@code k}. */
final class Recorder {
    private static final long STEP_NANOS = 1_000;

    final History history = new History();
    private long nowNanos;
    private long lastIndex;

    /** Invokes a write. */
    long write(int client, long value) {
        return write(client, "k", value);
    }

    long write(int client, String key, long value) {
        return history.invoke(client, new Operation.Write(key, value), tick());
    }

    /** Invokes a read. */
    long read(int client) {
        return read(client, "k");
    }

    long read(int client, String key) {
        return history.invoke(client, new Operation.Read(key), tick());
    }

    /** Invokes a compare-and-set. */
    long compareAndSet(int client, long expected, long value) {
        return history.invoke(client, new Operation.CompareAndSet("k", expected, value), tick());
    }

    /** Completes a write or a successful compare-and-set at the next index. */
    Recorder acknowledged(long id) {
        return acknowledged(id, ++lastIndex, 1);
    }

    Recorder acknowledged(long id, long index, long term) {
        history.completed(id, tick(), new Result.Written(index, term));
        return this;
    }

    /** Completes a read or a rejected compare-and-set. */
    Recorder found(long id, long value) {
        history.completed(id, tick(), new Result.Found(value));
        return this;
    }

    /** Invokes and completes a write. */
    Recorder wrote(int client, long value) {
        return acknowledged(write(client, value));
    }

    Recorder wrote(int client, String key, long value) {
        return acknowledged(write(client, key, value));
    }

    /** Invokes and completes a read. */
    Recorder sees(int client, long value) {
        return found(read(client), value);
    }

    /** Invokes and completes a successful compare-and-set. */
    Recorder set(int client, long expected, long value) {
        return acknowledged(compareAndSet(client, expected, value));
    }

    /** Invokes and completes a rejected compare-and-set. */
    Recorder refused(int client, long expected, long value, long found) {
        return found(compareAndSet(client, expected, value), found);
    }

    Recorder failed(long id) {
        history.failed(id);
        return this;
    }

    private long tick() {
        nowNanos += STEP_NANOS;
        return nowNanos;
    }
}
