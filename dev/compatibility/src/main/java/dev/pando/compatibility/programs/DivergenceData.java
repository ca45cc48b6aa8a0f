package dev.pando.compatibility.programs;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * A program that checks whether one build knows of a divergence that another build has recorded. Arguments:
 * {@code write} or {@code read}, and the scenario's directory, whose data directory is the diverged member's.
 */
public final class DivergenceData {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("echo", Codec.longs(), Codec.longs());

    private DivergenceData() {}

    /** Adds an error to each command. It never completes a snapshot, so the diverged member cannot be repaired. */
    private record Echo(long error) implements StateMachine<Long, Long> {
        @Override
        public Long apply(CommandContext context, Long command) {
            return command + error;
        }

        @Override
        public void snapshot(OutputStream out) {
            new Semaphore(0).acquireUninterruptibly();
        }

        @Override
        public void restore(InputStream in) {}
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path directory = Path.of(arguments[1]);
        switch (arguments[0]) {
            case "write" -> write(directory);
            case "read" -> read(directory);
            default -> throw new IllegalArgumentException("Unknown action: " + arguments[0]);
        }
    }

    private static void write(Path directory) throws IOException, InterruptedException {
        Member leader = options(directory.resolve("first"), 0).start(StoredData.LISTEN);
        String via = leader.self().address();
        options(directory.resolve("second"), 0).join(StoredData.LISTEN, via);
        Member wrong = options(StoredData.dataDirectory(directory), 1).join(StoredData.LISTEN, via);
        leader.machine(TYPE).submit(1L);
        StoredData.await(
                "the divergence", () -> wrong.status().machines().orElseThrow().haltedIndex() > 0);
        StoredData.reportAndAwaitKill(List.of(TYPE.name()));
    }

    private static void read(Path directory) {
        try (Recovery recovery = options(StoredData.dataDirectory(directory), 0).recovery()) {
            recovery.divergedMachines().forEach(System.out::println);
        }
    }

    private static RaftOptions options(Path data, long error) {
        return StoredData.options(data).machine(TYPE, () -> new Echo(error));
    }
}
