package dev.pando.campaigns.faulty;

import dev.pando.CommandContext;
import dev.pando.CorruptStoreException;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.testkit.workload.StateFiles;
import dev.pando.testkit.world.SeededRandom;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Ledger} that behaves like an embedded store such as RocksDB: its snapshots are checkpoints of files, and it
 * can discover that its live files are corrupt.
 *
 * <p>The corruption is only pretended. After {@link #corrupt}, the ledger reports it in one randomly chosen way, and
 * fails every new checkpoint. Earlier checkpoints stay intact. Runs on the simulation's thread.
 */
final class StoredLedger extends Ledger implements FileStateMachine<Command, Statement> {
    private final MachineContext context;
    private final StateFiles files;

    /** The activity that discovers the corruption; null while the files are intact. */
    private @Nullable Finder finder;

    private enum Finder {
        COMMAND,
        QUERY,
        END_BATCH,
        BACKGROUND
    }

    StoredLedger(Deployment deployment, AppProcess process, MachineContext context) {
        super(deployment, process, MAIN);
        this.context = context;
        this.files = new StateFiles(context.directory());
        try {
            byte[] stored = files.read();
            if (stored != null) {
                restore(new ByteArrayInputStream(stored));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void corrupt(SeededRandom random) {
        finder = random.oneOf(List.of(Finder.values()));
        if (finder == Finder.BACKGROUND) {
            context.reportCorruption(corruption());
        }
    }

    @Override
    public Statement apply(CommandContext commandContext, Command command) {
        throwIfFoundBy(Finder.COMMAND);
        return super.apply(commandContext, command);
    }

    @Override
    public Statement query(Command query) {
        throwIfFoundBy(Finder.QUERY);
        return super.query(query);
    }

    @Override
    public void endBatch() {
        throwIfFoundBy(Finder.END_BATCH);
        super.endBatch();
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) {
        enter(Hook.VIEW);
        byte[] state = encode();
        return () -> {
            enter(Hook.SNAPSHOT);
            if (finder != null) {
                throw corruption(); // a store verifies its files before a checkpoint adopts them
            }
            return files.checkpoint(state, empty);
        };
    }

    private void throwIfFoundBy(Finder call) {
        if (finder == call) {
            throw corruption();
        }
    }

    private static CorruptStoreException corruption() {
        return new CorruptStoreException("A file of the ledger is corrupt.", new IOException("checksum mismatch"));
    }
}
