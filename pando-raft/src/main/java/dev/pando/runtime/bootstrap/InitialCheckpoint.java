package dev.pando.runtime.bootstrap;

import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.node.ConnectionAcceptor;
import dev.pando.runtime.node.RaftNode;
import dev.pando.runtime.statemachine.StateMachineRunner;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Bootstraps a cluster whose state machines keep files. If a factory has written any, they may hold data that is not in
 * the log. The first member then takes a checkpoint and compacts its log before it accepts connections, so that every
 * other member and every backup starts from those files.
 */
final class InitialCheckpoint {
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

    /** Starts the node. The result completes when the member is ready. */
    CompletableFuture<Void> bootstrap() {
        node.executeUnlessStopped(() -> {
            node.start();
            resources.loops().machines.execute(this::afterFactories);
        });
        return resources.voting().thenCompose(done -> isNeeded ? takeCheckpoint() : resources.voting());
    }

    private void afterFactories() {
        isNeeded = machines.keepInitialFiles();
        node.executeUnlessStopped(() -> {
            if (!isNeeded) {
                acceptor.attach(node);
            }
            node.components().bootstrap.start(List.of());
        });
    }

    private CompletableFuture<Void> takeCheckpoint() {
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        node.executeUnlessStopped(() -> machines.whenApplied(node.core().lastIndex(), () -> applied.complete(true)));
        return CompletableFuture.anyOf(applied, member.closed())
                .thenCompose(done -> member.compactAsync())
                .thenRun(() -> node.executeUnlessStopped(() -> acceptor.attach(node)));
    }
}
