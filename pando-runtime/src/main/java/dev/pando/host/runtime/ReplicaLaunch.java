package dev.pando.host.runtime;

import dev.pando.ClosedException;
import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.LaunchFailures;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.bootstrap.MemberLauncher;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.repair.StartupRepair;
import dev.pando.storage.host.ReplicaRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to start a replica's member, with a repair of its log if necessary. It takes the steps of
 * {@link MemberLauncher}, but holds no thread while it waits for other members. Runs on the replica's loop.
 */
final class ReplicaLaunch {
    private final HostResources host;
    private final EventLoop loop;
    private final ReplicaRecord replica;
    private final ClusterId cluster;
    private final RaftOptions options;
    private final Intent intent;
    private final List<String> via;
    private final Listener listener;

    private @Nullable LocalMember member;
    private @Nullable StartupRepair repair;
    private EventLoop.Timer timer = () -> {};

    /** Why the launch is being given up; null until it is. */
    private @Nullable RuntimeException failure;

    /** Receives the progress of a launch on the replica's loop. Exactly one of the last two methods is called. */
    interface Listener {
        /** The launch depends on other members, and may take long. */
        void waitsForOthers();

        /** Returns a future that completes when callers may use a member that is ready. */
        CompletableFuture<Void> admit(LocalMember ready);

        void ready(MemberBootstrap.Started started);

        /** @param stopped the member, which has released its files; null if none was started */
        void failed(RuntimeException cause, @Nullable LocalMember stopped);
    }

    /** @param groupOptions the application's options for the group */
    ReplicaLaunch(
            HostResources host,
            EventLoop loop,
            ReplicaRecord replica,
            ClusterId cluster,
            RaftOptions groupOptions,
            Intent intent,
            List<String> via,
            Listener listener) {
        this.host = host;
        this.loop = loop;
        this.replica = replica;
        this.cluster = cluster;
        RaftOptions declared = host.options.allowsNoPolicy() ? groupOptions.allowNoPolicy() : groupOptions;
        this.options = declared.dataDir(host.directory.pathOf(replica))
                .advertise(host.address)
                .electionTimeout(Duration.ofMillis(host.options.electionTimeoutMs()));
        this.intent = intent;
        this.via = via;
        this.listener = listener;
    }

    /** @param backup the backup from which to create the member's data first, or null */
    void start(@Nullable Restoration backup) {
        if (backup != null) {
            host.warnOfOpenRestore();
        }
        startMember(backup, /* mayRepair= */ backup == null);
    }

    /** Gives up, because the host is closing or the replica is being deleted. */
    void cancel() {
        if (failure == null) {
            failure = new ClosedException(
                    "The host was closed, or the replica deleted, while group '" + replica.group() + "' was starting.");
        }
        if (repair != null) {
            repair.close();
        } else if (member != null) {
            stop(member, failure);
        }
    }

    private ReplicaEnvironment newEnvironment() {
        return new ReplicaEnvironment(host, replica, cluster, options.logStore() != null);
    }

    /** The channels ignore the address to bind, but a member checks that it is allowed. */
    private String listen() {
        return "127.0.0.1:" + host.port;
    }

    private long timeoutMs() {
        return Timeouts.toMillis(options.joinTimeout());
    }

    private void startMember(@Nullable Restoration backup, boolean mayRepair) {
        MemberBootstrap.Started started;
        ReplicaEnvironment environment;
        try {
            environment = newEnvironment();
            MemberBootstrap bootstrap = new MemberBootstrap(environment, options);
            started = backup == null
                    ? bootstrap.start(intent, listen(), via)
                    : bootstrap.restore(listen(), backup.source(), backup.advanceBy());
        } catch (RuntimeException e) {
            if (mayRepair && e instanceof InvalidDataException invalid && MemberBootstrap.isRepairable(invalid)) {
                startRepair(invalid);
            } else {
                listener.failed(e, null);
            }
            return;
        } catch (Error e) {
            listener.failed(new StartException("Group '" + replica.group() + "' could not start: " + e, e), null);
            return;
        }
        LocalMember starting = started.member();
        member = starting;
        if (!replica.group().equals(GroupNames.METADATA)) {
            host.totals.track(starting);
        }
        if (intent == Intent.JOIN) {
            listener.waitsForOthers();
        }
        if (environment.screened().isDone()) {
            startTimeout(started);
        } else {
            environment.screened().thenRun(() -> loop.execute(() -> startTimeout(started)));
        }
        started.ready()
                .whenComplete((done, cause) -> loop.execute(() -> {
                    if (cause != null) {
                        giveUp(starting, Failures.unchecked(cause));
                    } else if (failure == null) {
                        timer.cancel();
                        awaitAdmission(started);
                    }
                }));
    }

    private void startTimeout(MemberBootstrap.Started started) {
        if (member == null) {
            return;
        }
        after(timeoutMs(), () -> onTimeout(started));
    }

    private void onTimeout(MemberBootstrap.Started started) {
        if (started.ready().isDone()) {
            return; // this loop may have waited for its turn while other replicas started
        }
        long extensionNanos = started.member().extensionNanos(TimeUnit.MILLISECONDS.toNanos(timeoutMs()));
        long extensionMs = TimeUnit.NANOSECONDS.toMillis(extensionNanos);
        if (extensionMs > 0) {
            after(extensionMs, () -> onTimeout(started));
        } else {
            giveUp(started.member(), timeout(started.member()));
        }
    }

    private void awaitAdmission(MemberBootstrap.Started started) {
        CompletableFuture<Void> admitted = listener.admit(started.member());
        if (admitted.isDone()) {
            member = null;
            listener.ready(started);
            return;
        }
        listener.waitsForOthers();
        started.member()
                .closed()
                .whenComplete((done, cause) -> admitted.completeExceptionally(
                        cause != null ? cause : new ClosedException("The replica has stopped.")));
        admitted.whenComplete((done, cause) -> loop.execute(() -> {
            if (cause != null) {
                stop(started.member(), Failures.unchecked(cause));
            } else if (failure == null) {
                member = null;
                listener.ready(started);
            }
        }));
    }

    private RuntimeException timeout(LocalMember starting) {
        return intent == Intent.JOIN
                ? new JoinException("This host was not admitted to group '" + replica.group() + "' within "
                        + timeoutMs() + " ms. " + starting.lastJoinErrors())
                : new StartException("Group '" + replica.group() + "' did not start within " + timeoutMs() + " ms.");
    }

    /** Stops a member that will not become ready. A joining one first makes sure that it does not remain a voter. */
    private void giveUp(LocalMember starting, RuntimeException cause) {
        if (failure != null) {
            return;
        }
        failure = cause;
        if (intent == Intent.JOIN) {
            after(LaunchFailures.abandonTimeoutMs(options.electionTimeoutMs()), () -> stop(starting, cause));
            starting.abandonJoin().whenComplete((hasLeft, ignored) -> loop.execute(() -> stop(starting, cause)));
        } else {
            stop(starting, cause);
        }
    }

    private void stop(LocalMember starting, RuntimeException cause) {
        if (member == null) {
            return;
        }
        member = null;
        timer.cancel();
        starting.stopAsync(null).whenComplete((done, ignored) -> loop.execute(() -> listener.failed(cause, starting)));
    }

    private void startRepair(InvalidDataException corruption) {
        StartupRepair started;
        try {
            started = new MemberBootstrap(newEnvironment(), options).repair(listen(), via);
        } catch (RuntimeException | Error e) {
            listener.failed(LaunchFailures.repairNotStarted(corruption, e), null);
            return;
        }
        repair = started;
        listener.waitsForOthers();
        watchProgress(started, corruption);
        CompletableFuture<?> unused = started.completion()
                .whenComplete((done, cause) -> loop.execute(() -> {
                    timer.cancel();
                    repair = null;
                    if (failure != null) {
                        listener.failed(failure, null);
                    } else if (cause != null) {
                        listener.failed(Failures.unchecked(cause), null);
                    } else {
                        startMember(null, /* mayRepair= */ false);
                    }
                }));
    }

    private void watchProgress(StartupRepair running, InvalidDataException corruption) {
        long steps = running.steps();
        after(timeoutMs(), () -> {
            if (running.steps() > steps) {
                watchProgress(running, corruption);
            } else {
                failure = LaunchFailures.repairTimeout(corruption, running, timeoutMs());
                running.close();
            }
        });
    }

    private void after(long delayMs, Runnable task) {
        timer.cancel();
        timer = loop.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), task);
    }
}
