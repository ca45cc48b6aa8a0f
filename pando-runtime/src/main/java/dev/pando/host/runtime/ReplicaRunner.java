package dev.pando.host.runtime;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.ClosedException;
import dev.pando.HostedGroup;
import dev.pando.NotDoneException;
import dev.pando.RaftOptions;
import dev.pando.RemovedException;
import dev.pando.StorageFailedException;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.host.ReplicaRecord.State;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Runs a replica's member, brings the replica's files into their final state when it stops, and publishes the state.
 * Runs on the replica's loop; any thread may call {@link #view}.
 */
final class ReplicaRunner {
    private final HostResources host;
    private final ReplicaTable table;
    private final String group;
    private final ReplicaFiles files;
    private final EventLoop loop;
    private final ReplicaRestarter restarter;
    private final ReplicaFence fence;

    /** Null unless the member is starting. */
    private @Nullable ReplicaLaunch launch;

    /** Null unless the member has started, and its stop has not been handled yet. */
    private @Nullable LocalMember member;

    /** Null unless a member is running on a disk that other programs can change. */
    private @Nullable Runnable fileCheck;

    /** Completes when the launch or member has ended and the files are in their final state. */
    private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);

    private boolean isStopExpected;
    private boolean holdsSlot;
    private ClusterId cluster = ClusterId.UNKNOWN;

    /** When the latest launch began, which tells it from all others. */
    private long launchNanos;

    /** Null if there is no replica. */
    private volatile @Nullable ReplicaView view;

    ReplicaRunner(
            HostResources host,
            ReplicaTable table,
            String group,
            ReplicaFiles files,
            ReplicaFence fence,
            EventLoop loop) {
        this.fence = fence;
        this.host = host;
        this.table = table;
        this.group = group;
        this.files = files;
        this.loop = loop;
        this.restarter = new ReplicaRestarter(loop, host.options.electionTimeoutMs(), this::restartIfFailed);
        this.launchNanos = loop.nanoTime();
        if (files.hasReplica()) {
            holdsSlot = !isMetadata() && table.takeSlot(/* evenIfFull= */ true);
            publishStarting();
        }
    }

    @Nullable ReplicaView view() {
        ReplicaView published = view;
        return published == null ? null : published.current();
    }

    @Nullable LocalMember member() {
        return member;
    }

    private boolean isMetadata() {
        return group.equals(GroupNames.METADATA);
    }

    /** See {@link ReplicaView#launch}. */
    long launchId() {
        return launchNanos;
    }

    CompletableFuture<Void> idle() {
        return idle;
    }

    /** Whether a member is starting or running, and so uses the files. */
    boolean isInUse() {
        return member != null || launch != null;
    }

    void checkNotRunning(String action) {
        if (isInUse()) {
            throw new NotDoneException("The replica of group '" + group + "' cannot be " + action + " while it is "
                    + (member != null ? "running. Close its member first." : "starting. Retry later."));
        }
    }

    /** Whether the member is about to stop, or its stop has yet to be handled. */
    boolean isStopping() {
        return member != null && (member.closed().isDone() || member.hasLeft() || isStopExpected);
    }

    /** Fails an operation that waits for the member to stop, if application code prevents that. */
    void failIfBlocked(CompletableFuture<?> operation) {
        if (member != null) {
            member.stopped().whenComplete((done, blocked) -> {
                if (blocked != null) {
                    operation.completeExceptionally(blocked);
                }
            });
        }
    }

    /** Returns a sentence on what may keep the member from stopping. */
    String describeDelay() {
        String calls = member == null ? "" : member.describeCalls();
        return calls.isEmpty() ? "A disk write or its state machine may be hanging." : calls;
    }

    /** Sets the cluster that is published from now on. */
    void setCluster(ClusterId known) {
        cluster = known;
    }

    /** Counts this name against the host's limit until it has no replica. Throws if the host is full. */
    void takeSlot() {
        holdsSlot = holdsSlot || (!isMetadata() && table.takeSlot(/* evenIfFull= */ false));
    }

    // ---- starting ----

    /** @param onWait run if the launch has to wait for other hosts */
    void launch(
            RaftOptions options,
            Intent intent,
            List<String> via,
            CompletableFuture<LocalMember> result,
            Runnable onWait) {
        launch(options, intent, via, null, result, onWait);
    }

    /** @param backup the backup from which to create the member's data first, or null */
    void launch(
            RaftOptions options,
            Intent intent,
            List<String> via,
            @Nullable Restoration backup,
            CompletableFuture<LocalMember> result,
            Runnable onWait) {
        table.checkOpen();
        fence.checkMayRun();
        ReplicaLaunch attempt = new ReplicaLaunch(
                host, loop, files.current(), cluster, options, intent, via, new ReplicaLaunch.Listener() {
                    @Override
                    public void waitsForOthers() {
                        onWait.run();
                    }

                    @Override
                    public CompletableFuture<Void> admit(LocalMember ready) {
                        if (isMetadata() || !files.is(State.CREATING)) {
                            return completedFuture(null);
                        }
                        cluster = ready.cluster();
                        view = new ReplicaView(
                                group,
                                HostedGroup.State.STARTING,
                                "",
                                ready.self().id(),
                                cluster,
                                launchNanos,
                                null,
                                files.hasOnlyNewFiles());
                        host.fleet.check(group, /* atOnce= */ false);
                        return host.fleet.admit(ready);
                    }

                    @Override
                    public void ready(MemberBootstrap.Started started) {
                        if (host.environment.watchesDataDirectory()) {
                            fileCheck = started.checkFiles();
                            checkFiles(); // records which files are in use
                        }
                        onReady(started.member(), result);
                    }

                    @Override
                    public void failed(RuntimeException cause, @Nullable LocalMember stopped) {
                        onLaunchFailed(cause, stopped);
                        result.completeExceptionally(cause);
                    }
                });
        restarter.cancel();
        launch = attempt;
        idle = new CompletableFuture<>();
        publishStarting();
        host.fleet.check(group, /* atOnce= */ false);
        attempt.start(backup);
    }

    private void publishStarting() {
        launchNanos = Math.max(launchNanos + 1, loop.nanoTime());
        view = new ReplicaView(
                group,
                HostedGroup.State.STARTING,
                "",
                files.current().member(),
                cluster,
                launchNanos,
                null,
                files.hasOnlyNewFiles());
    }

    private void onReady(LocalMember started, CompletableFuture<LocalMember> result) {
        launch = null;
        member = started;
        cluster = started.cluster();
        watch(started);
        try {
            files.activate(started.self().id());
        } catch (IOException | RuntimeException e) {
            StorageFailedException failure = new StorageFailedException(
                    "Group '" + group + "' could not be recorded: " + Failures.messageOf(e)
                            + " Fix the disk, then resume the replica.",
                    e);
            started.stopAsync(failure);
            idle.thenRun(() -> result.completeExceptionally(failure));
            return;
        }
        view = new ReplicaView(
                group, HostedGroup.State.RUNNING, "", started.self().id(), cluster, launchNanos, started);
        if (!isMetadata()) {
            host.subscribers.started(started);
        }
        host.fleet.check(group, /* atOnce= */ true);
        result.complete(started);
    }

    private void watch(LocalMember started) {
        started.closed().whenComplete((done, cause) -> loop.execute(() -> onStopped(started, cause)));
    }

    private void onLaunchFailed(RuntimeException cause, @Nullable LocalMember stopped) {
        launch = null;
        try {
            if (isRemoved(stopped, cause)) {
                files.bury(stopped != null && stopped.hasLeft());
            } else if (files.is(State.CREATING)) {
                files.abandon(stopped == null ? null : stopped.self().id(), stopped != null && !stopped.hasEmptyLog());
            }
        } catch (IOException | RuntimeException e) {
            cause.addSuppressed(e);
        }
        if (cause instanceof ClosedException) {
            publishStopped("");
        } else {
            reportFailure(cause);
            restarter.onLaunchFailed(stopped, cause);
        }
        idle.complete(null);
    }

    /** Leaves out the metadata group's replica, which the fleet restarts or replaces. */
    private void restartIfFailed() {
        long failedLaunch = launchNanos;
        table.<LocalMember>submit(group, (replica, result) -> {
            ReplicaView now = replica.view();
            if (isMetadata()
                    || now == null
                    || now.state() != HostedGroup.State.FAILED
                    || now.launch() != failedLaunch) {
                result.cancel(false);
                return;
            }
            host.log.logLimited(Level.INFO, "Restarting the replica of group '{}', so that it repairs itself.", group);
            replica.resume(result);
        });
    }

    // ---- stopping ----

    /** Stops the member or its launch; gracefully if the cause is null. */
    void stop(@Nullable Throwable cause) {
        restarter.cancel();
        if (launch != null) {
            launch.cancel();
        } else if (member != null && cause != null) {
            member.stopAsync(cause);
        } else if (member != null && isMetadata() && host.options.isEphemeral()) {
            leaveMetadataGroup(member);
        } else if (member != null) {
            member.closeAsync(host.options.isEphemeral());
        }
    }

    /** The only voter first promotes another member, or the fleet would end with this host. */
    private void leaveMetadataGroup(LocalMember leaving) {
        boolean isOnlyVoter = leaving.isLeader() && leaving.roster().voters().size() == 1;
        CompletableFuture<?> promoted = leaving.status().members().stream()
                .filter(other -> isOnlyVoter
                        && other.role().equals("replica")
                        && MetadataGroup.conditionOf(other).equals(HostConditions.OK))
                .findFirst()
                .map(other -> leaving.reconfigureAsync(Reconfiguration.of(new Change.Promote(other.id()))))
                .orElseGet(CompletableFuture::allOf);
        new Async(loop)
                .within(
                        host.options.electionTimeoutMs() * 1_000_000L,
                        promoted,
                        () -> new ClosedException("The host is closed."))
                .whenComplete((done, failure) -> leaving.closeAsync(/* isEphemeral= */ true));
    }

    /** Stops the member or its launch without leaving the group or transferring leadership. */
    void abort() {
        if (launch != null) {
            launch.cancel();
        } else if (member != null) {
            member.stopAsync(null);
        }
    }

    /** Stops a member whose files are gone, because its writes to deleted files would still succeed. */
    void checkFiles() {
        if (fileCheck != null) {
            fileCheck.run();
        }
    }

    /** Notes that a member has begun to stop by itself, unless that is already over. */
    void expectStop(LocalMember stopping) {
        isStopExpected = stopping.equals(member);
    }

    private void onStopped(LocalMember stopped, @Nullable Throwable cause) {
        member = null;
        fileCheck = null;
        isStopExpected = false;
        try {
            if (isRemoved(stopped, cause)) {
                files.bury(stopped.hasLeft());
                publishStopped("");
                table.<Void>submit(
                        group, (replica, result) -> result.complete(null)); // drops the name if nothing is left

            } else if (cause == null) {
                publishStopped("");
            } else {
                reportFailure(cause);
                restarter.onStopped(stopped, cause, loop.nanoTime() - launchNanos);
            }
        } catch (IOException | RuntimeException e) {
            reportFailure(e);
        }
        idle.complete(null);
    }

    private static boolean isRemoved(@Nullable LocalMember stopped, @Nullable Throwable cause) {
        return cause instanceof RemovedException || (stopped != null && stopped.hasLeft());
    }

    void reportFailure(Throwable cause) {
        String problem = Failures.messageOf(cause);
        if (files.hasReplica() && fence.reason().isEmpty()) {
            host.log.log(Level.ERROR, null, "The replica of group '{}' is not running: {}", group, problem);
        }
        publishStopped(problem);
    }

    /** Publishes the state of the files, unless a member is using them. */
    void publishStopped(String problem) {
        if (isInUse()) {
            return;
        }
        if (files.hasReplica()) {
            String fenced = fence.reason();
            boolean hasFailed = fenced.isEmpty() && !problem.isEmpty();
            HostedGroup.State state = hasFailed ? HostedGroup.State.FAILED : HostedGroup.State.STOPPED;
            view = new ReplicaView(
                    group, state, hasFailed ? problem : fenced, files.member(), cluster, launchNanos, null);
            host.fleet.check(group, /* atOnce= */ false);
        } else {
            view = null;
            if (holdsSlot) {
                holdsSlot = false;
                table.releaseSlot();
            }
        }
    }
}
