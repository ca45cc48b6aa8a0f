package dev.pando.runtime.bootstrap;

import dev.pando.internal.call.Futures;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.node.ConnectionAcceptor;
import dev.pando.runtime.node.RaftNode;
import dev.pando.storage.directory.Identity;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Starts a node that has just been built, and makes it bootstrap a cluster, join one or resume. Called on the thread
 * that starts the member; the tasks run on the node's loop.
 */
final class NodeStarter {
    private final RaftNode node;
    private final NodeResources resources;
    private final ConnectionAcceptor acceptor;
    private final LocalMember member;

    NodeStarter(RaftNode node, NodeResources resources, ConnectionAcceptor acceptor, LocalMember member) {
        this.node = node;
        this.resources = resources;
        this.acceptor = acceptor;
        this.member = member;
    }

    /** Returns a future that completes when the member is ready. */
    CompletableFuture<Void> start(Identity identity, Intent intent) {
        if (bootstrapsWithFiles(identity)) {
            return initialCheckpoint().bootstrap();
        }
        boolean empty = resources.store().lastIndex() == 0;
        boolean joining = IdentityResolver.isJoining(identity, resources.store());
        boolean isTogether = intent == Intent.START_TOGETHER;
        CompletableFuture<Void> participating = new CompletableFuture<>();
        boolean keepsFiles = InitialCheckpoint.isPossible(resources.config());
        boolean isUnfinished = keepsFiles && InitialCheckpoint.mayBeUnfinished(resources.store(), identity.member());
        Runnable participate = () -> participating.complete(null);
        Runnable begin = () -> {
            if (node.isStopped()) {
                return;
            }
            if (keepsFiles && isTogether) {
                initialCheckpoint().bootstrapWith(identity.admission().via(), participate);
                return;
            }
            if (isUnfinished) {
                initialCheckpoint().resume(() -> {
                    if (joining) {
                        node.components().lifecycle.join(identity.admission());
                    }
                    participate.run();
                });
                return;
            }
            acceptor.attach(node);
            node.start();
            afterMachinesAreCreated(() -> {
                if (identity.state() == Identity.State.FOUNDING && empty) {
                    node.components().bootstrap.start(List.of());
                } else if (isTogether) {
                    node.components().bootstrap.start(identity.admission().via());
                    participating.complete(null);
                } else if (joining) {
                    node.components().lifecycle.join(identity.admission());
                }
            });
            if (!isTogether) {
                participating.complete(null);
            }
        };
        boolean resumed =
                (identity.state() == Identity.State.ESTABLISHED && !joining) || (joining && intent == Intent.RESUME);
        if (resumed || isTogether) {
            CompletableFuture<?> _ = resources.voting().whenComplete((done, failure) -> {
                if (failure != null) {
                    participating.completeExceptionally(failure);
                    node.loop().execute(() -> node.fail(failure)); // no caller is waiting to see this failure
                }
            });
        }
        StartChecks checks =
                new StartChecks(node, resources, identity, resources.config().options());
        Runnable checked = checks.afterChecks(intent, begin);
        if (resumed) {
            checks.afterScreening(checked);
        } else {
            node.loop().execute(checked);
        }
        if (isUnfinished) {
            CompletableFuture<?> _ =
                    member.closed().whenComplete((done, failure) -> Futures.complete(participating, null, failure));
            return resumed ? participating : participating.thenCompose(done -> resources.voting());
        }
        return resumed || isTogether ? participating : resources.voting();
    }

    /** Runs a task on the node's loop, unless a state machine's factory stops the member first. */
    private void afterMachinesAreCreated(Runnable task) {
        if (node.components().machines == null) {
            task.run();
            return;
        }
        resources.loops().machines.execute(() -> node.executeUnlessStopped(task));
    }

    private boolean bootstrapsWithFiles(Identity identity) {
        return identity.state() == Identity.State.FOUNDING
                && resources.store().lastIndex() == 0
                && InitialCheckpoint.isPossible(resources.config());
    }

    private InitialCheckpoint initialCheckpoint() {
        return new InitialCheckpoint(node, resources, acceptor, member);
    }
}
