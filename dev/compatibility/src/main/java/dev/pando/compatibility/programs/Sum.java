package dev.pando.compatibility.programs;

import dev.pando.CommandContext;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongFunction;

/** A state machine that adds up its commands, and turns the sum into a result with a given function. */
final class Sum<R> implements StateMachine<Long, R> {
    private final LongFunction<R> result;
    private long sum;

    /** The JSON result of an application's first release. */
    public record Receipt(long sum) {}

    /** The same result in the second release. */
    public record NewReceipt(long sum, String currency) {}

    Sum(LongFunction<R> result) {
        this.result = result;
    }

    @Override
    public R apply(CommandContext context, Long amount) {
        sum += amount;
        return result.apply(sum);
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(sum);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        sum = new DataInputStream(in).readLong();
    }
}
