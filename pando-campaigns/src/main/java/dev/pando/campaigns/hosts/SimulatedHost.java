package dev.pando.campaigns.hosts;

import dev.pando.HostOptions;
import dev.pando.HostedGroup;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.core.membership.MemberId;
import dev.pando.host.runtime.HostRuntime;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.journal.JournalEvent;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.testkit.Violation;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.HostObserver;
import dev.pando.testkit.world.SimulatedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A simulated machine that runs the production host, across restarts. */
public final class SimulatedHost {
    private final SimulatedHosts hosts;
    private final SimulatedMachine machine;
    private final Callbacks callbacks = new Callbacks();
    private final Map<LoopKind, Long> tasks = new EnumMap<>(LoopKind.class);

    /** The member that last started here, by group name. */
    private final Map<String, MemberId> lastMembers = new HashMap<>();

    private RaftOptions options;
    private HostOptions limits;
    private Function<String, RaftOptions> groups;
    private boolean hasCopiedDisk;
    private @Nullable HostRuntime runtime;
    private @Nullable Throwable failure;

    SimulatedHost(SimulatedHosts hosts) {
        this.hosts = hosts;
        this.machine = hosts.world().machine(callbacks);
        this.options = hosts.options().host().dataDir(dataDir());
        this.limits = hosts.options().limits();
        this.groups = hosts.options().groups();
    }

    /** Changes the host's options, from its next start. */
    void configure(UnaryOperator<HostOptions> change) {
        limits = change.apply(limits);
    }

    /** Keeps the replicas that resume from now on out of the histories, which know one copy of each member. */
    void noteCopiedDisk() {
        hasCopiedDisk = true;
    }

    boolean hasCopiedDisk() {
        return hasCopiedDisk;
    }

    /** Replaces the host's Raft options by a change of the common ones, from the next start. */
    void tune(UnaryOperator<RaftOptions> change) {
        options = change.apply(hosts.options().host().dataDir(dataDir()));
    }

    /** Replaces the options of this host's replicas by a change of the common ones, from the next start. */
    public void tuneGroups(UnaryOperator<RaftOptions> change) {
        groups = hosts.options().groups().andThen(change);
    }

    /** Sets the hosts with which to form a fleet, from the next start. */
    void setPeers(List<String> peers) {
        options = options.peers(peers);
    }

    /**
     * Starts the host unless it is up, without waiting for its replicas.
     *
     * @return the exception that prevented the start; null if the host runs, or has crashed in a disk operation
     */
    public @Nullable RaftException start() {
        if (machine.isUp()) {
            return null;
        }

        Environment process = machine.startHost(limits, callbacks);
        RaftException refusal = null;
        try {
            watch(HostRuntime.open(process, options, limits, address(), groups));
        } catch (RaftException e) {
            refusal = e;
        }
        if (disk().isDead()) {
            hosts.reached().reached(Situation.CRASHED_IN_REPLAY);
            crash();
            return null;
        }
        if (refusal != null) {
            kill();
        }
        failure = refusal;
        return refusal;
    }

    /** Ends the process once its host has stopped, as an application would. */
    private void watch(HostRuntime opened) {
        runtime = opened;
        opened.closed()
                .whenComplete((done, cause) -> hosts.world().time().schedule(0, () -> {
                    if (runtime == opened) {
                        failure = cause == null ? null : unwrap(cause);
                        hosts.reached().reachedIf(cause != null, Situation.HOST_STOPPED);
                        kill();
                    }
                }));
    }

    private static Throwable unwrap(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }

    /** Kills the process. Nothing on the disk is lost. */
    public void kill() {
        machine.kill();
    }

    /** Cuts the power. Data that was not fsynced is kept, lost or torn. */
    public void crash() {
        machine.crash();
    }

    public boolean isUp() {
        return runtime != null;
    }

    /** Returns whether the host is up and has tried to resume each of its replicas. */
    public boolean isResumed() {
        return runtime != null && runtime.resumed().isDone();
    }

    /** Returns why the host stopped by itself or did not start; null if it has started since, or was killed. */
    public @Nullable Throwable failure() {
        return failure;
    }

    /** Returns the running host, which must be up. */
    public HostRuntime runtime() {
        return Objects.requireNonNull(runtime, () -> this + " is down.");
    }

    /** Returns the group's member if it is running. */
    public @Nullable LocalMember member(String group) {
        return runtime == null ? null : runtime.member(group).orElse(null);
    }

    /** Returns the state of the group's replica; null if the host is down or has none. */
    public @Nullable HostedGroup state(String group) {
        return runtime == null
                ? null
                : runtime.groups().stream()
                        .filter(hosted -> hosted.name().equals(group))
                        .findFirst()
                        .orElse(null);
    }

    /** Returns the group's member that runs or last ran here; null if none has. */
    public @Nullable MemberId lastMember(String group) {
        return lastMembers.get(group);
    }

    void started(String group, MemberId member) {
        lastMembers.put(group, member);
    }

    public SimulatedMachine machine() {
        return machine;
    }

    public String address() {
        return machine.address();
    }

    public MemoryDisk disk() {
        return machine.disk();
    }

    public Path dataDir() {
        return Path.of("/" + machine);
    }

    /** Returns the directory of the group's newest replica, which must exist. */
    public Path replicaDir(String group) {
        Path replicas = dataDir().resolve("replicas");
        try {
            return disk().list(replicas).stream()
                    .filter(name -> name.substring(name.indexOf('-') + 1).equals(group))
                    .max(Comparator.comparingLong(name -> Long.parseLong(name.substring(0, name.indexOf('-')))))
                    .map(replicas::resolve)
                    .orElseThrow(() -> new IllegalStateException(this + " has no directory for group " + group + "."));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns how many tasks the host's loops have run, in all of its processes. */
    public long tasks() {
        return tasks.values().stream().mapToLong(Long::longValue).sum();
    }

    public long tasks(LoopKind kind) {
        return tasks.getOrDefault(kind, 0L);
    }

    @Override
    public String toString() {
        return machine.toString();
    }

    private final class Callbacks implements SimulatedMachine.Owner, HostObserver {
        @Override
        public CoreObserver replicaStarts(String group) {
            return new ReplicaObserver(hosts, SimulatedHost.this, group);
        }

        @Override
        public void observe(JournalEvent event) {
            hosts.reached().reached(Situation.valueOf("JOURNAL_" + event));
        }

        @Override
        public void afterTask(LoopKind kind) {
            tasks.merge(kind, 1L, Long::sum);
        }

        @Override
        public void ended(SimulatedMachine ended) {
            runtime = null;
            hosts.histories().forEach(group -> group.history().ended(ended));
        }

        @Override
        public void broke(SimulatedMachine broken, Throwable thrown) {
            Throwable cause = unwrap(thrown);
            hosts.violated(
                    cause instanceof Violation violation
                            ? violation
                            : new Violation("Program", "a task on " + broken + " threw " + cause, cause));
        }
    }
}
