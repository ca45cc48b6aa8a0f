package dev.pando.host.runtime;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;

import dev.pando.Fleet;
import dev.pando.HostOptions;
import dev.pando.HostStatus;
import dev.pando.HostedGroup;
import dev.pando.JoinException;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.StartException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.MemberLauncher;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.host.TrashEntry;
import dev.pando.transport.Verdict;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * A host without blocking methods or threads of its own, so that the simulator can run it. {@link LocalHost} documents
 * the operations. Their futures complete on the host's loops. Thread-safe.
 */
public final class HostRuntime {
    private final Environment environment;
    final HostResources resources;
    final ReplicaTable replicas;

    final AdminServer admin;
    private final CompletableFuture<Void> resumed;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Whether the constructor has loaded the replicas. The port is open before that. */
    private volatile boolean isLoaded;

    private HostRuntime(
            Environment environment,
            RaftOptions options,
            HostOptions hostOptions,
            String listen,
            Function<String, ? extends @Nullable RaftOptions> groups) {
        this.environment = environment;
        resources = new HostResources(
                environment,
                toNodeOptions(options),
                hostOptions,
                listen,
                new FleetAccess(this),
                this::notListening,
                this::fail);
        replicas = new ReplicaTable(resources, groups);
        try {
            replicas.load();
            admin = new AdminServer(this);
        } catch (Throwable e) {
            resources.close();
            throw e;
        }
        isLoaded = true;
        resumed = replicas.recoverAll(resources.fleet.startChecks().screenHost());
        admin.listen(resources.mux);
        resumed.whenComplete((done, failure) -> resources.fleet.onResumed());
        // A replica that is awake may be acknowledging writes to deleted files, so it is checked more often.
        ReplicaRotation awake = new ReplicaRotation(replicas::allViewsAfter, ReplicaView::isAwake);
        ReplicaRotation quiescent = new ReplicaRotation(replicas::allViewsAfter, ReplicaView::isQuiescent);
        FullDiskWatch fullDisk = new FullDiskWatch(resources, replicas);
        resources.watchdog.start(() -> {
            awake.next().forEach(this::checkFiles);
            quiescent.next().forEach(this::checkFiles);
            resources.diskBudget.check();
            fullDisk.check();
            resources.trash.tick();
        });
    }

    /**
     * Opens the data directory and the port, and starts resuming the groups. The host closes the environment, also if
     * this method fails.
     */
    public static HostRuntime open(
            Environment environment,
            RaftOptions options,
            HostOptions hostOptions,
            String listen,
            Function<String, ? extends @Nullable RaftOptions> groups) {
        return new HostRuntime(environment, options, hostOptions, listen, groups);
    }

    /** Completes when each existing replica runs, has failed, or waits for other hosts to join or repair it. */
    public CompletableFuture<Void> resumed() {
        return resumed;
    }

    public String address() {
        return resources.address;
    }

    public CompletableFuture<LocalMember> start(String group) {
        return resources
                .fleet
                .checkUnlisted(GroupNames.check(group))
                .thenCompose(done -> start(group, /* evenIfLeft= */ false));
    }

    /** @param evenIfLeft whether the caller knows that the group that an earlier replica left no longer exists */
    public CompletableFuture<LocalMember> start(String group, boolean evenIfLeft) {
        return resources.fleet.start(
                GroupNames.check(group),
                cluster -> replicas.submit(group, (replica, result) -> replica.start(cluster, evenIfLeft, result)));
    }

    public CompletableFuture<LocalMember> join(String group, List<String> via) {
        return join(group, via, UnaryOperator.identity());
    }

    /** @param role adds to the group's options, to join as a read replica or as a replacement */
    public CompletableFuture<LocalMember> join(String group, List<String> via, UnaryOperator<RaftOptions> role) {
        return replicas.submit(GroupNames.check(group), (replica, result) -> {
            MemberLauncher.requireValidAddress(via);
            replica.join(ClusterId.UNKNOWN, via, role, result);
        });
    }

    public CompletableFuture<LocalMember> resume(String group) {
        return replicas.submit(GroupNames.check(group), Replica::resume);
    }

    public CompletableFuture<LocalMember> replace(String group, List<String> via) {
        return replicas.submit(GroupNames.check(group), (replica, result) -> {
            MemberLauncher.requireValidAddress(via);
            replica.replace(ClusterId.UNKNOWN, via, result);
        });
    }

    /** Closes a group's member, or gives up starting it. */
    public CompletableFuture<Void> stop(String group) {
        return replicas.submit(GroupNames.check(group), (replica, result) -> replica.stop(null, result));
    }

    public CompletableFuture<Void> delete(String group) {
        return resources.fleet.delete(
                GroupNames.check(group),
                record -> replicas.submit(group, (replica, result) -> replica.delete(record, result)));
    }

    public CompletableFuture<Void> discard(String group) {
        GroupNames.check(group);
        return Async.start(() -> resources.fleet.discard(group, () -> replicas.submit(group, Replica::discard)));
    }

    public Optional<LocalMember> member(String group) {
        ReplicaView view = replicas.view(GroupNames.check(group));
        return Optional.ofNullable(view == null ? null : view.member());
    }

    public List<HostedGroup> groups() {
        return replicas.viewsAfter("")
                .map(ReplicaView::describe)
                .sorted(Comparator.comparing(HostedGroup::name, GroupNames.ORDER))
                .toList();
    }

    public Optional<Fleet> fleet() {
        return resources.fleet.describe();
    }

    /** Returns this host's member of the metadata group, for the simulator. */
    public Optional<LocalMember> metadataMember() {
        return Optional.ofNullable(replicas.view(GroupNames.METADATA)).map(ReplicaView::member);
    }

    public List<TrashEntry> trashEntries() {
        return resources.trash.entries();
    }

    public HostStatus status() {
        return HostSummary.of(resources, replicas);
    }

    /** See {@link dev.pando.Host#readiness}. Called by any thread. */
    public Readiness readiness() {
        List<ReplicaView> views = replicas.viewsAfter("").toList();
        boolean runsNone = views.stream().allMatch(view -> view.member() == null); // as on any fenced host
        boolean isFenced = runsNone && resources.fleet.recoveryState(views).isFenced();
        return isFenced ? HostReadiness.FENCED : HostReadiness.of(views);
    }

    /** Starts closing the host, and returns {@link #closed}. */
    public CompletableFuture<Void> close() {
        shutDown(null);
        return closed;
    }

    public CompletableFuture<Void> closed() {
        return closed;
    }

    private void fail(Throwable cause) {
        environment.failStart(cause);
        if (isLoaded) {
            shutDown(cause);
        }
    }

    private void shutDown(@Nullable Throwable cause) {
        if (!replicas.close(cause)) {
            return;
        }
        if (cause != null) {
            boolean isRejection = cause instanceof JoinException || cause instanceof StartException;
            Throwable trace = isRejection ? null : cause; // a rejection explains itself
            resources.log.log(
                    Level.ERROR, trace, "The host is stopping after a failure: {}", Failures.messageOf(cause));
        }
        resources.fleet.close();
        EventLoop loop = resources.loop(LoopKind.DISK, "pando-host-shutdown-reader");
        replicas.submitToAll((replica, result) -> replica.stop(cause, result))
                .whenComplete((done, failure) -> loop.execute(() -> {
                    admin.close();
                    resources.close();
                    if (cause == null) {
                        closed.complete(null);
                    } else {
                        closed.completeExceptionally(cause);
                    }
                }));
    }

    private Verdict.Refusal notListening(String group) {
        if (!isLoaded || group.equals(Multiplexer.ADMIN)) {
            return new Verdict.Refusal(Verdict.Code.CLOSED, "The host is still starting. Retry shortly.");
        }
        ReplicaView view = replicas.view(group);
        if (view == null) {
            return new Verdict.Refusal(Verdict.Code.UNKNOWN_GROUP, Failures.messageOf(replicas.unknown(group)));
        }
        String state = switch (view.state()) {
            case STARTING, RUNNING -> "is starting or stopping. Retry shortly.";
            case STOPPED -> view.problem().isEmpty() ? "is closed." : "is stopped. " + view.problem();
            case FAILED -> "has failed: " + view.problem();
        };
        return new Verdict.Refusal(
                Verdict.Code.CLOSED, "The replica of group '" + group + "' at " + address() + " " + state);
    }

    private void checkFiles(String group) {
        if (resources.environment.watchesDataDirectory()) {
            replicas.submit(group, Replica::checkFiles);
        }
        resources.fleet.check(group, /* atOnce= */ false);
    }
}
