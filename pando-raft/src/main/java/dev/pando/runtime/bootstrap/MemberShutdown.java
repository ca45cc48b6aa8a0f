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

/** Releases a stopped member's resources. The data directory is closed last, after all queued disk operations. */
final class MemberShutdown implements NodeResources.Ending {
    private final Environment environment;
    private final MemberLoops loops;
    private final Transport.Listening listening;
    private final DataDirectory directory;
    private final LogStore store;
    private final EntryDispatcher dispatcher;
    private final MemberLogger logger;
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
            EntryDispatcher dispatcher,
            MemberLogger logger,
            CompletableFuture<Void> closed) {
        this.environment = environment;
        this.loops = loops;
        this.listening = listening;
        this.directory = directory;
        this.store = store;
        this.dispatcher = dispatcher;
        this.logger = logger;
        this.closed = closed;
    }

    void attach(
            LocalLog localLog,
            LocalSync localSync,
            @Nullable StateMachineRunner runner,
            CompletableFuture<Void> becameVoter) {
        log = localLog;
        sync = localSync;
        machines = runner;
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
        dispatcher.end(cause == null ? new ClosedException("The member is closed.") : cause);
        environment.close();
        // Pass through each loop that uses the disk, so that its queued work finishes before the data is closed.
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
            logger.say(Level.WARN, e, "The log in {} could not be closed cleanly.", directory.path());
        } finally {
            DataDirectories.close(directory, logger);
        }
    }
}
