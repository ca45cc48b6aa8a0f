package dev.pando.runtime.bootstrap;

import dev.pando.RaftException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.Futures;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.node.NodeComponents;
import dev.pando.runtime.node.RaftNode;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.transport.Transport;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Releases a stopped member's resources. The data directory is closed last, after all queued disk operations. Called on
 * the node's loop.
 */
record MemberShutdown(
        NodeResources resources,
        RaftNode node,
        LocalMember member,
        Transport.Listening listening,
        DataDirectory directory,
        CompletableFuture<Void> closed)
        implements RaftNode.StopListener {

    @Override
    public void stopped(RaftException reason, @Nullable Throwable cause) {
        NodeComponents components = node.components();
        member.nodeStopped(reason);
        if (components.machines != null) {
            components.machines.close(reason);
            if (cause == null) { // after a failure, the directory may no longer be this member's
                components.machines.saveProgress(/* mayResume= */ !member.hasLeft());
            }
        }
        resources.loops().abandonLongTasks(reason);
        resources.voting().completeExceptionally(reason);
        Cleanup.closeTransport(listening::close, resources.log());
        components.dispatcher.end(cause);
        Cleanup.closeTransport(resources.environment()::close, resources.log());
        Runnable saveCommitIndex = cause == null ? components.savedCommitIndex.prepareSave(node.core()) : () -> {};
        MemberLoops loops = resources.loops();
        // Pass through each loop that uses the disk, so that its queued work finishes before the data is closed.
        Executor afterMachines = components.machines == null ? loops.machines : components.machines::closeInstances;
        afterMachines.execute(() ->
                loops.snapshots.execute(() -> loops.reader.execute(() -> loops.writer.execute(() -> {
                    closeData(saveCommitIndex);
                    loops.callbacks.execute(() -> {
                        loops.close();
                        Futures.complete(closed, null, cause);
                    });
                }))));
    }

    private void closeData(Runnable saveCommitIndex) {
        try {
            resources.store().close();
            saveCommitIndex.run();
        } catch (Throwable e) {
            resources.log().log(
                    Level.WARN, Failures.contained(e), "The log in {} could not be closed cleanly.", directory.path());
        } finally {
            Cleanup.closeDirectory(directory, resources.log());
        }
    }
}
