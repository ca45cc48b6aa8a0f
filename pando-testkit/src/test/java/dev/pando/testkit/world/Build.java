package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;

import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.UnaryOperator;

/**
 * A build of a test application, as a function that configures a member. Tests restart a member with another build to
 * deploy a defect or a fix.
 *
 * <p>The application has the state machines A and B. Each adds up the lengths of its commands, and returns the total as
 * text: after the commands "7" and "x", the result is "2". The builds differ only in A.
 */
enum Build implements UnaryOperator<RaftOptions> {
    /** Throws on the command {@link #POISON}. */
    USUAL,
    /** Applies {@link #POISON} like any other command. */
    CORRECTED,
    /** Throws on every command. */
    THROWS,
    /** Adds 1 too much for each command, so its results differ from those of the other builds. */
    DIVERGES,
    /** Throws when it restores a snapshot. */
    CANNOT_RESTORE;

    /** The command on which state machine A of the usual build throws. Its length is 1. */
    static final String POISON = "!";

    /** A command on which both state machines of every build throw. */
    static final String FATAL = "fatal";

    static final int SNAPSHOT_AFTER_BYTES = 256 << 10;

    @Override
    public RaftOptions apply(RaftOptions options) {
        return register(options, A);
    }

    /** Like {@link #apply}, but declares version 1 of A. */
    RaftOptions atVersionOne(RaftOptions options) {
        return register(options, A.withVersion(1));
    }

    private RaftOptions register(RaftOptions options, MachineType<String, String> typeOfA) {
        return options.machine(typeOfA, () -> new Lengths(this))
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
            sum += command.length();
            if (build == DIVERGES) {
                sum++;
            }
            boolean isPoisoned = build == USUAL && command.equals(POISON);
            if (build == THROWS || command.equals(FATAL) || isPoisoned) {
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
