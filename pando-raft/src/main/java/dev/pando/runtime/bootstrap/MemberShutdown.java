package dev.pando.runtime.bootstrap;

import dev.pando.ClosedException;
import dev.pando.RaftException;
import dev.pando.runtime.context.DataDirectories;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.local.LocalLog;
import dev.pando.runtime.local.LocalSync;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.LogStore;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Releases all that a member holds, the data last, when what was asked of the disk is done. */
final class MemberShutdown implements NodeResources.Ending {
    private final Environment environment;
    private final MemberLoops loops;
    private final Transport.Listening listening;
    private final DataDirectory directory;
    private final LogStore store;
    private final EntryDispatcher delivery;
    private final MemberLogger lines;
    private final CompletableFuture<Void> closed;
    private @Nullable LocalLog log;
    private @Nullable LocalSync sync;
    private @Nullable StateMachineRunner machines;
    private CompletableFuture<Void> voting = new CompletableFuture<>();

    MemberShutdown(
            Environment environment,
            MemberLoops loops,
            Transport.Listening listening,
            DataDirectory directory,
            LogStore store,
            EntryDispatcher delivery,
            MemberLogger lines,
            CompletableFuture<Void> closed) {
        this.environment = environment;
        this.loops = loops;
        this.listening = listening;
        this.directory = directory;
        this.store = store;
        this.delivery = delivery;
        this.lines = lines;
        this.closed = closed;
    }

    void members(
            LocalLog localLog,
            LocalSync localSync,
            @Nullable StateMachineRunner host,
            CompletableFuture<Void> becameVoter) {
        log = localLog;
        sync = localSync;
        machines = host;
        voting = becameVoter;
    }

    @Override
    public void stopped(RaftException reason, @Nullable Throwable cause) {
        if (log != null && sync != null) {
            log.close(reason);
            sync.close(reason);
        }
        if (machines != null) {
            machines.close(reason);
        }
        voting.completeExceptionally(reason);
        listening.close();
        delivery.end(cause == null ? new ClosedException("The member is closed.") : cause);
        environment.close();
        // After what the others still have to do with the disk.
        loops.machines.execute(
                () -> loops.snapshots.execute(() -> loops.reader.execute(() -> loops.writer.execute(() -> {
                    closeData();
                    loops.delivery.execute(() -> {
                        loops.close();
                        if (cause == null) {
                            closed.complete(null);
                        } else {
                            closed.completeExceptionally(cause);
                        }
                    });
                }))));
    }

    private void closeData() {
        try {
            store.close();
        } catch (IOException e) {
            lines.say(Level.WARN, e, "The log in {} could not be closed in order.", directory.path());
        } finally {
            DataDirectories.close(directory, lines);
        }
    }
}
