package dev.pando.testkit;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.testsupport.RealClock;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * A test application whose state machine adds up its commands. Each command returns the new sum, and a query ignores
 * its argument. The constants differ in how the sum is saved: as a snapshot stream, or as a file in a checkpoint
 * directory.
 */
enum Sums {
    IN_MEMORY,
    WITH_CHECKPOINTS;

    static final MachineType<Long, Long> TYPE = new MachineType<>("sum", Codec.longs(), Codec.longs());
    /** The options of a member without the state machine. */
    static final RaftOptions BASE =
            Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).segmentBytes(64 << 10);

    RaftOptions options() {
        return options(TYPE);
    }

    RaftOptions options(MachineType<Long, Long> type) {
        return this == IN_MEMORY ? BASE.machine(type, Sum::new) : BASE.machineInDirectory(type, StoredSum::new);
    }

    private static class Sum implements StateMachine<Long, Long> {
        long sum;

        @Override
        public Long apply(CommandContext context, Long amount) {
            sum += amount;
            return sum;
        }

        @Override
        public Long query(Long unused) {
            return sum;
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

    private static final class StoredSum extends Sum implements FileStateMachine<Long, Long> {
        StoredSum(MachineContext context) {
            Path file = context.directory().resolve("sum");
            try {
                sum = Files.exists(file) ? Long.parseLong(Files.readString(file)) : 0;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
            Path file = Files.writeString(empty.resolve("sum"), Long.toString(sum));
            return () -> Set.of(file);
        }
    }
}
