package dev.pando.compatibility.programs;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/**
 * Halts {@link RowService} with a failed batch in each round, and skips that command. {@link ServicesSample} compares
 * the rows. A skip starts a snapshot, so this sample makes all snapshots fail, and the reader must replay the skips.
 */
final class SkippedBatchSample implements RecipeSample {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("unsaved", Codec.longs(), Codec.longs());

    /** From this protocol level on, a failed batch fails only its command. */
    private static final int FIRST_LEVEL_WITHOUT_HALT = 5;

    private static final class FailingSnapshots implements StateMachine<Long, Long> {
        @Override
        public Long apply(CommandContext context, Long command) {
            return command;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            throw new IOException("This snapshot always fails.");
        }

        @Override
        public void restore(InputStream in) throws IOException {
            throw new IOException("This state machine has no snapshot.");
        }
    }

    @Override
    public RaftOptions register(RaftOptions options) {
        return options.machine(TYPE, FailingSnapshots::new);
    }

    @Override
    public void write(Member member, int round) throws InterruptedException {
        member.machine(TYPE).submit(1L);
        RowService.awaitMigration(member);
        if (member.committedProtocolLevel() < FIRST_LEVEL_WITHOUT_HALT) {
            RowService.submitUncaughtBatch(member);
            member.skip(FaultyNotes.awaitHalt(member));
            FaultyNotes.awaitRunning(member);
        }
    }

    @Override
    public List<String> acknowledged() {
        return List.of();
    }

    /** Waits for the end of the replay, which halts briefly at each skipped command. */
    @Override
    public List<String> read(Member member) throws InterruptedException {
        member.machine(TYPE).submit(1L, StoredData.TIMEOUT);
        FaultyNotes.awaitRunning(member);
        return List.of();
    }
}
