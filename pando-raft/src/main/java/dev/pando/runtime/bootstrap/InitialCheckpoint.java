package dev.pando.runtime.bootstrap;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.node.ConnectionAcceptor;
import dev.pando.runtime.node.RaftNode;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.LogStore;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Bootstraps a cluster whose state machines keep files. If a factory has written any, they may hold data that is not in
 * the log. The first member then takes a checkpoint and compacts its log before it lets others join, so that every
 * other member and every backup starts from those files.
 */
final class InitialCheckpoint {
    /** Bounds the search for a command. Each start adds about one entry. */
    private static final int MAX_UNUSED_ENTRIES = 1_000;

    private final RaftNode node;
    private final NodeResources resources;
    private final ConnectionAcceptor acceptor;
    private final LocalMember member;
    private final StateMachineRunner machines;
    private volatile boolean isNeeded;

    InitialCheckpoint(RaftNode node, NodeResources resources, ConnectionAcceptor acceptor, LocalMember member) {
        this.node = node;
        this.resources = resources;
        this.acceptor = acceptor;
        this.member = member;
        this.machines = Objects.requireNonNull(node.components().machines);
    }

    static boolean isPossible(NodeConfig config) {
        return DirectoryFactory.isUsedBy(config.options()) && config.highestLevel() >= FeatureLevel.CHECKPOINTS;
    }

    /** Returns whether a member has bootstrapped a cluster, and has had no command, compaction or peer since. */
    static boolean mayBeUnfinished(LogStore store, MemberId self) {
        return store.baseIndex() == 0
                && store.lastIndex() > 0
                && store.lastIndex() <= MAX_UNUSED_ENTRIES
                && store.recoveredLog().configurations().stream()
                        .flatMap(stored -> stored.configuration().servers().stream())
                        .allMatch(server -> server.id().equals(self))
                && ContentSurvey.of(store).commandIds().isEmpty();
    }

    /** Starts the node. The result completes when the member is ready. */
    CompletableFuture<Void> bootstrap() {
        node.executeUnlessStopped(() -> startNode(() -> {
            if (!isNeeded) {
                acceptor.attach(node);
            }
            node.components().bootstrap.start(List.of());
        }));
        return resources
                .voting()
                .thenCompose(done -> isNeeded
                        ? takeCheckpoint().thenRun(() -> node.executeUnlessStopped(() -> acceptor.attach(node)))
                        : resources.voting());
    }

    /** Starts the node of a group's first replica, and runs a task once the others can join. Called on its loop. */
    void bootstrapWith(List<String> others, Runnable then) {
        acceptor.attach(node);
        startNode(() -> {
            if (isNeeded) {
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
            if (isNeeded) {
                CompletableFuture<?> unused = takeCheckpointOrStop().thenRun(open);
            } else {
                open.run();
            }
        });
    }

    private void startNode(Runnable afterFactories) {
        node.start();
        resources.loops().machines.execute(() -> {
            isNeeded = machines.keepInitialFiles();
            node.executeUnlessStopped(afterFactories);
        });
    }

    /** The result completes on the node's loop, and only on success. */
    private CompletableFuture<Void> takeCheckpointOrStop() {
        CompletableFuture<Void> taken = new CompletableFuture<>();
        CompletableFuture<?> unused = takeCheckpoint()
                .whenComplete((done, failure) -> node.executeUnlessStopped(() -> {
                    if (failure == null) {
                        taken.complete(null);
                    } else {
                        node.fail(failure);
                    }
                }));
        return taken;
    }

    private CompletableFuture<?> takeCheckpoint() {
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        node.executeUnlessStopped(() -> machines.whenApplied(node.core().lastIndex(), () -> applied.complete(true)));
        return CompletableFuture.anyOf(applied, member.closed()).thenCompose(done -> compactIfSupported());
    }

    private CompletableFuture<?> compactIfSupported() {
        return machines.initialFiles().canShare() ? member.compactAsync() : CompletableFuture.completedFuture(true);
    }
}
