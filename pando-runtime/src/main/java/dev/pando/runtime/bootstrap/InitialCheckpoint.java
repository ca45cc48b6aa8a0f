package dev.pando.runtime.bootstrap;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.node.ConnectionAcceptor;
import dev.pando.runtime.node.RaftNode;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.store.LogStore;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Starts the first member of a cluster whose state machines keep files.
 *
 * <p>A state machine's factory may write files into its empty directory. Their data is not in the log, so a member that
 * only replayed the log would lack it. If there are such files, the first member takes a checkpoint (a snapshot that
 * includes the files) and compacts its log before it lets others join. Every other member and every backup then starts
 * from that checkpoint.
 *
 * <p>{@link MemberBootstrap} calls one of {@link #bootstrap}, {@link #bootstrapWith} and {@link #resume}. Other members
 * can connect once the node is attached to the {@link ConnectionAcceptor}.
 */
final class InitialCheckpoint {
    /** A longer log is assumed to hold a command, and is not searched for one. Each start adds about one entry. */
    private static final int MAX_UNUSED_ENTRIES = 1_000;

    private final RaftNode node;
    private final NodeResources resources;
    private final ConnectionAcceptor acceptor;
    private final LocalMember member;
    private final StateMachineRunner machines;
    /** Whether a factory has written files that others may need. Set on the state machine loop, after the factories. */
    private volatile boolean needsCheckpoint;

    InitialCheckpoint(RaftNode node, NodeResources resources, ConnectionAcceptor acceptor, LocalMember member) {
        this.node = node;
        this.resources = resources;
        this.acceptor = acceptor;
        this.member = member;
        this.machines = Objects.requireNonNull(node.components().machines);
    }

    static boolean isPossible(NodeConfig config) {
        return config.options().hasMachineInDirectory();
    }

    /**
     * Returns whether a member may have stopped between its bootstrap and its initial checkpoint: its log is not empty,
     * and shows no compaction, no other member and no command.
     */
    static boolean mayBeUnfinished(LogStore store, MemberId self) {
        boolean isCompacted = store.baseIndex() != 0;
        if (isCompacted || store.lastIndex() == 0 || store.lastIndex() > MAX_UNUSED_ENTRIES) {
            return false;
        }
        boolean wasAlwaysAlone = store.recoveredLog().configurations().stream()
                .flatMap(stored -> stored.configuration().servers().stream())
                .allMatch(server -> server.id().equals(self));
        return wasAlwaysAlone && ContentSurvey.of(store).commandIds().isEmpty();
    }

    /** Starts the node as a cluster of one. The result completes when the member is ready. */
    CompletableFuture<Void> bootstrap() {
        node.executeUnlessStopped(() -> startNode(this::bootstrapAlone));
        return resources.voting().thenCompose(voting -> checkpointAndAttachIfNeeded());
    }

    private void bootstrapAlone() {
        if (!needsCheckpoint) {
            acceptor.attach(node);
        }
        node.components().bootstrap.start(List.of());
    }

    private CompletableFuture<Void> checkpointAndAttachIfNeeded() {
        if (!needsCheckpoint) {
            return resources.voting(); // already complete
        }
        Runnable attach = () -> acceptor.attach(node);
        return takeCheckpoint().thenRun(() -> node.executeUnlessStopped(attach));
    }

    /** Starts the node of a group's first replica, and runs a task once the others can join. Called on its loop. */
    void bootstrapWith(List<String> others, Runnable then) {
        acceptor.attach(node);
        startNode(() -> {
            if (needsCheckpoint) {
                node.components().bootstrap.startAhead(others, this::takeCheckpointOrStop);
            } else {
                node.components().bootstrap.start(others);
            }
            then.run();
        });
    }

    /** Starts the node of a member that {@link #mayBeUnfinished}, and runs a task once it is open. Called on its loop. */
    void resume(Runnable then) {
        Runnable open = () -> {
            acceptor.attach(node);
            then.run();
        };
        startNode(() -> {
            if (needsCheckpoint) {
                CompletableFuture<?> unused = takeCheckpointOrStop().thenRun(open);
            } else {
                open.run();
            }
        });
    }

    /** Starts the node, waits for the factories on the state machine loop, and then runs a task on the node's loop. */
    private void startNode(Runnable afterFactories) {
        node.start();
        resources.loops().machines.execute(() -> {
            boolean hasFiles = machines.keepInitialFiles();
            boolean staysAlone = resources.environment().disk() instanceof ThrowawayDisk;
            needsCheckpoint = hasFiles && !staysAlone;
            node.executeUnlessStopped(afterFactories);
        });
    }

    /** The result completes on the node's loop, and only on success. */
    private CompletableFuture<Void> takeCheckpointOrStop() {
        CompletableFuture<Void> taken = new CompletableFuture<>();
        CompletableFuture<?> unused = takeCheckpoint()
                .whenComplete((done, failure) -> node.executeUnlessStopped(() -> completeOrStop(taken, failure)));
        return taken;
    }

    private void completeOrStop(CompletableFuture<Void> taken, @Nullable Throwable failure) {
        if (failure == null) {
            taken.complete(null);
        } else {
            node.fail(failure);
        }
    }

    /** Waits until the whole log is applied, and then compacts it, which takes the checkpoint. */
    private CompletableFuture<?> takeCheckpoint() {
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        node.executeUnlessStopped(() -> machines.whenApplied(node.core().lastIndex(), () -> applied.complete(true)));
        return CompletableFuture.anyOf(applied, member.closed()).thenCompose(done -> compactIfSupported());
    }

    private CompletableFuture<?> compactIfSupported() {
        if (!machines.initialFiles().canShare()) {
            return CompletableFuture.completedFuture(true); // the cluster's protocol level has no checkpoints
        }
        return member.compactAsync();
    }
}
