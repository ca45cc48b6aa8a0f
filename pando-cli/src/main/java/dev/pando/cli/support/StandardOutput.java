package dev.pando.cli.support;

import dev.pando.internal.Failures;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Buffered standard output that keeps the cause of a failed write, which {@link PrintStream} discards. It writes nothing
 * after a failure, so that the output has neither gaps nor duplicates. Thread-safe.
 */
public final class StandardOutput extends PrintStream {
    private static final int BUFFER_BYTES = 1 << 16;

    private final Sink sink;
    private final BooleanSupplier isPipe;

    /** @param isPipe tests whether a failed write means that the reader has closed its end */
    public StandardOutput(OutputStream target, BooleanSupplier isPipe) {
        this(new Sink(target), isPipe);
    }

    private StandardOutput(Sink sink, BooleanSupplier isPipe) {
        super(new BufferedOutputStream(sink, BUFFER_BYTES), false, StandardCharsets.UTF_8);
        this.sink = sink;
        this.isPipe = isPipe;
    }

    /** Describes the error that a stream has reported. A stream that knows no cause counts as closed. */
    static ErrorReport failureOf(PrintStream stream) {
        if (stream instanceof StandardOutput output && !output.isPipe.getAsBoolean()) {
            IOException cause = output.sink.failure;
            if (cause != null) {
                return new ErrorReport(
                        ExitCode.FAILED, "cannot write to standard output: " + Failures.messageOf(cause));
            }
        }
        return new ErrorReport(ExitCode.CLOSED_PIPE, "the reader of standard output has closed it");
    }

    private static final class Sink extends OutputStream {
        private final OutputStream target;
        private volatile @Nullable IOException failure;

        Sink(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (failure != null) {
                return;
            }
            try {
                target.write(bytes, offset, length);
            } catch (IOException e) {
                failure = e;
                throw e;
            }
        }
    }
}
