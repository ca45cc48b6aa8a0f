package dev.pando.runtime.bootstrap;

import dev.pando.core.StoredLog;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Server;
import dev.pando.internal.descent.ClusterOrigins;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.Quarantines;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.env.RollbackCheck;
import dev.pando.runtime.membership.DuplicateMemberCheck;
import dev.pando.runtime.node.RaftNode;
import dev.pando.runtime.recovery.FirstStartCheck;
import dev.pando.storage.directory.Identity;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The checks that a starting member makes with its peers before it takes part in the cluster. They stop a member whose
 * data is outdated, a copy of a running member, or left over from a trial. Created on the thread that starts the
 * member; the tasks run on the node's loop.
 */
final class StartChecks {
    private final RaftNode node;
    private final NodeResources resources;
    private final Identity identity;
    private final Environment environment;
    private final NodeOptions options;
    private final StoredLog stored;

    StartChecks(RaftNode node, NodeResources resources, Identity identity, NodeOptions options) {
        this.node = node;
        this.resources = resources;
        this.identity = identity;
        this.environment = resources.environment();
        this.options = options;
        this.stored = resources.store().recoveredLog();
    }

    /** Runs a task on the node's loop, unless the member's peers show that its data is outdated. */
    void afterScreening(Runnable task) {
        List<String> peers = node.configuration().servers().stream()
                .filter(server -> !server.id().equals(node.self()))
                .map(Server::address)
                .toList();
        CompletableFuture<?> _ = environment
                .screen(peers)
                .thenRun(() -> node.loop().execute(() -> {
                    RollbackCheck check = environment.rollbackCheck();
                    if (check.rejectsOnlyVoter(stored, node.self())) {
                        node.fail(check.failure());
                    } else {
                        task.run();
                    }
                }));
    }

    /** Returns a task that runs {@code begin} once the member has proved to be neither a copy nor a leftover. */
    Runnable afterChecks(MemberBootstrap.Intent intent, Runnable begin) {
        String former = IdentityResolver.formerAddress(identity, resources.store());
        // The peers of a recovered cluster may still belong to its predecessor. A fleet decides between rivals.
        boolean checksHints = resources.descent().isEmpty() && environment.groupName() == null;
        List<String> hints = checksHints ? resources.hints() : List.of();
        DuplicateMemberCheck check = new DuplicateMemberCheck(
                node.loop(),
                environment.transport(),
                identity,
                Objects.requireNonNullElse(former, identity.advertised()),
                hints,
                resources.incarnation(),
                resources.config().electionTimeoutNanos());
        boolean isToJoin =
                intent == MemberBootstrap.Intent.JOIN && options.peers().isEmpty();
        if (isToJoin && hasAlwaysBeenAlone()) {
            check.requireOwnAddressAmongHints();
        }
        Runnable unlessDuplicate;
        if (former != null) {
            unlessDuplicate = () ->
                    check.start(begin, node::fail, evidence -> Quarantines.stopDuplicate(node, resources, evidence));
        } else if (mayBeTrial()) {
            unlessDuplicate = () -> check.probeHints(begin, node::fail);
        } else {
            unlessDuplicate = begin;
        }
        if (environment.groupName() != null || identity.ancestry().unchecked() == 0) {
            return unlessDuplicate;
        }
        return () -> FirstStartCheck.run(node, resources, identity.ancestry(), unlessDuplicate);
    }

    /**
     * Returns whether a member knows of no other, or has run without a network. Any other restored member knows those
     * of its backup, so it may restart with its usual options before the others have joined.
     */
    private boolean hasAlwaysBeenAlone() {
        Collection<Server> servers = node.configuration().servers();
        if (servers.size() != 1 || !node.configuration().contains(node.self())) {
            return false;
        }
        boolean hadNoNetwork = servers.stream().map(Server::address).allMatch(NoNetwork.ADDRESS::equals);
        boolean knowsNoOther = stored.snapshot().removed().isEmpty()
                && stored.configurations().stream()
                        .flatMap(at -> at.configuration().servers().stream())
                        .allMatch(server -> server.id().equals(node.self()));
        return hadNoNetwork || knowsNoOther;
    }

    /** With a list of peers, a restored cluster or a clone is exempt, because those peers may still run its source. */
    private boolean mayBeTrial() {
        Configuration configuration = node.configuration();
        boolean isOnlyVoter = configuration.voters().size() == 1 && configuration.isVoter(identity.member());
        return isOnlyVoter && (options.peers().isEmpty() || ClusterOrigins.hasStartedEmpty(identity.cluster()));
    }
}
