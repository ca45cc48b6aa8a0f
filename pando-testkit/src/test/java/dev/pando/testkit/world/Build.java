package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;

import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.UnaryOperator;

/** A build of an application whose state machines A and B sum the lengths of their commands. Only A has defects. */
enum Build implements UnaryOperator<RaftOptions> {
    /** Throws on the command {@code "!"}. */
    USUAL,
    CORRECTED,
    THROWS,
    DIVERGES,
    CANNOT_RESTORE;

    /** A command on which both state machines of every build throw. */
    static final String FATAL = "fatal";

    static final int SNAPSHOT_AFTER_BYTES = 256 << 10;

    @Override
    public RaftOptions apply(RaftOptions options) {
        return options.machine(A, () -> new Lengths(this))
                .machine(B, () -> new Lengths(CORRECTED))
                .segmentBytes(64 << 10)
                .compaction(CompactionPolicy.bySize(SNAPSHOT_AFTER_BYTES));
    }

    private static final class Lengths implements StateMachine<String, String> {
        private final Build build;
        private long sum;

        Lengths(Build build) {
            this.build = build;
        }

        @Override
        public String apply(CommandContext context, String command) {
            sum += command.length() + (build == DIVERGES ? 1 : 0);
            if (build == THROWS || command.equals(FATAL) || (build == USUAL && command.equals("!"))) {
                throw new IllegalStateException("a bug");
            }
            return query("");
        }

        @Override
        public String query(String query) {
            return Long.toString(sum);
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(sum);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            if (build == CANNOT_RESTORE) {
                throw new IOException("a bug");
            }
            sum = new DataInputStream(in).readLong();
        }
    }
}
