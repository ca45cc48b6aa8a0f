package dev.pando.campaigns.disaster;

import dev.pando.Fleet;
import dev.pando.HostOptions;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.core.InvariantViolation;
import dev.pando.core.RaftCore;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.runtime.HostRuntime;
import dev.pando.internal.argument.GroupNames;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.store.LogStore;
import dev.pando.testkit.Violation;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.HostObserver;
import dev.pando.testkit.world.SimulatedMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine that runs the production {@link HostRuntime}. The object outlives the host's processes, and the
 * operator may wipe or replace its disk in between (see {@link Disks}).
 *
 * <p>A host is <i>supervised</i> from {@link #start} until {@link #stop}: the simulation restarts it after a crash, as
 * systemd would.
 */
final class OperatedHost {
    private static final int SEGMENT_BYTES = 16 << 10;

    static final Path DATA = Path.of("/data");

    private static final RaftOptions OPTIONS =
            Raft.options().electionTimeout(FleetSite.ELECTION_TIMEOUT).dataDir(DATA);
    private static final HostOptions HOST_OPTIONS =
            HostOptions.defaults().threads(2).diskThreads(2);

    final SimulatedMachine machine;

    /** What the oracle knows about the present content of the disk. */
    DirectoryFacts directory = new DirectoryFacts();

    /** Whether a recovery or a rebuild has given up this disk, which has not run since. */
    boolean isDeclaredLost;

    private final FleetSite site;

    /** The log of each group's latest replica. */
    private final Map<String, LogStore> logs = new HashMap<>();

    private RaftOptions options = OPTIONS;
    private HostOptions hostOptions = HOST_OPTIONS;

    /** Null while the host is down. */
    private @Nullable HostRuntime runtime;

    private boolean isSupervised;
    private long startNanos;

    OperatedHost(FleetSite site) {
        this.site = site;
        this.machine = site.world.machine(new Callbacks());
    }

    /** Sets the hosts with which this one forms a fleet, from its next start. */
    void setPeers(List<OperatedHost> peers) {
        options = options.peers(FleetSite.addresses(peers));
    }

    /** Sets the host whose fleet this one joins, from its next start. */
    void setJoin(OperatedHost via) {
        hostOptions = hostOptions.join(via.address());
    }

    /** Makes this host advertise another's address from its next start, as a cloned machine that keeps its name does. */
    void advertiseAs(OperatedHost original) {
        options = options.advertise(original.address());
    }

    /** Removes the peers and the hosts to join from the options. */
    void forgetOtherHosts() {
        options = OPTIONS;
        hostOptions = HOST_OPTIONS;
    }

    /** Starts the host unless it is up. From now on it is restarted after a crash. */
    void start() {
        isSupervised = true;
        if (machine.isUp()) {
            return;
        }
        site.log(this, "starts");
        site.reached.reachedIf(isDeclaredLost, Situation.LOST_HOST_RETURNED);
        isDeclaredLost = false;
        startNanos = site.now();
        Environment process = machine.startHost(hostOptions, new Callbacks());
        try {
            HostRuntime opened = HostRuntime.open(process, options, hostOptions, address(), this::optionsOf);
            runtime = opened;
            exitWhenClosed(opened);
        } catch (RaftException e) {
            site.log(this, "does not start: " + e.getMessage());
        }
        if (runtime == null || machine.disk().isDead()) {
            machine.crash();
        }
    }

    private RaftOptions optionsOf(String group) {
        return Raft.options()
                .segmentBytes(SEGMENT_BYTES)
                .joinTimeout(Duration.ofSeconds(5))
                .machine(WriteSet.TYPE, () -> new WriteSet(machine.number(), () -> clusterOf(group)))
                .machine(FailingMachine.TYPE, FailingMachine::new);
    }

    private ClusterId clusterOf(String group) {
        return StoredReplica.current(machine.disk(), group)
                .map(StoredReplica::cluster)
                .orElse(ClusterId.UNKNOWN);
    }

    /** Ends the process once its host has stopped, as an application would. */
    private void exitWhenClosed(HostRuntime opened) {
        site.after(opened.closed(), () -> {
            if (runtime == opened) {
                machine.kill();
            }
        });
    }

    /** Kills the process, and keeps the host down until {@link #start}. */
    void stop() {
        site.log(this, "is stopped");
        isSupervised = false;
        machine.kill();
    }

    boolean isUp() {
        return runtime != null;
    }

    /** Returns the host, which must be up. */
    HostRuntime runtime() {
        return Objects.requireNonNull(runtime);
    }

    boolean isSupervised() {
        return isSupervised;
    }

    long startNanos() {
        return startNanos;
    }

    String address() {
        return machine.address();
    }

    /** Returns what {@link dev.pando.Host#member} would. */
    Optional<LocalMember> member(String group) {
        return runtime == null ? Optional.empty() : runtime.member(group);
    }

    Optional<LocalMember> metadataMember() {
        return runtime == null ? Optional.empty() : runtime.metadataMember();
    }

    Optional<Fleet> fleet() {
        return runtime == null ? Optional.empty() : runtime.fleet();
    }

    /** Returns whether the host's status shows the alarm that its data is in use on two sides. */
    boolean hasAlarm() {
        return runtime != null && runtime.status().recovery().hasConflict();
    }

    /** Returns whether this host leads the fleet's metadata group, and has a quorum there. */
    boolean isController() {
        return metadataMember().filter(OperatedHost::leadsQuorum).isPresent();
    }

    static boolean leadsQuorum(LocalMember member) {
        return member.isLeader() && member.readiness().isReady();
    }

    /** Returns the log of a running replica. */
    LogStore log(String group) {
        return Objects.requireNonNull(logs.get(group));
    }

    @Override
    public String toString() {
        return address();
    }

    private final class Callbacks implements SimulatedMachine.Owner, HostObserver {
        @Override
        public CoreObserver replicaStarts(String group) {
            if (group.equals(GroupNames.METADATA)) {
                directory.fleetAtMetadataStart = fleet().flatMap(Fleet::id).orElse(null);
            }
            return new CoreObserver() {
                @Override
                public void onStart(RaftCore core, LogStore store) {
                    logs.put(group, store);
                }
            };
        }

        @Override
        public void ended(SimulatedMachine ended) {
            runtime = null;
        }

        @Override
        public void broke(SimulatedMachine broken, Throwable thrown) {
            // Raft assumes that disks never go back. A member that notices a forked log is right to stop.
            boolean isBrokenInvariant = thrown instanceof InvariantViolation || thrown instanceof IllegalStateException;
            if (isBrokenInvariant && directory.mayHaveForkedLog()) {
                site.log(OperatedHost.this, "stops a member: " + thrown);
                return;
            }
            site.violated(new Violation("Program", "a task on " + broken + " threw " + thrown, thrown));
        }
    }
}
