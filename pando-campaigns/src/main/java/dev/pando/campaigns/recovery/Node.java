package dev.pando.campaigns.recovery;

import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.Recovery;
import dev.pando.Status;
import dev.pando.core.InvariantViolation;
import dev.pando.core.RaftCore;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.offline.LocalRecovery;
import dev.pando.storage.Disk;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.store.LogStore;
import dev.pando.testkit.Violation;
import dev.pando.testkit.world.SimulatedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One simulated machine of a {@link Site}, which runs at most one member. The object outlives the member's processes.
 * The operator may wipe or replace the data directory in between, and a simulated supervisor calls {@link #start} after
 * a crash, as systemd would.
 *
 * <p>The fields that are not private record what is known about the data and the latest process. The operator and the
 * {@link RecoveryOracle} read and update them.
 */
public final class Node implements SimulatedMachine.Owner {
    static final Path DATA = Path.of("/data");
    static final int SEGMENT_BYTES = 16 << 10;
    static final long NEVER = Long.MAX_VALUE;

    public final SimulatedMachine machine;
    private final Site site;

    /** Whether the machine is lost or switched off, so that its supervisor does not restart it. */
    boolean isAway;

    /** Whether the data is a copy of a member that may also run elsewhere. */
    boolean isCopy;

    /** The cluster of the data; null if there is no data, or the member has not learned its cluster. */
    @Nullable Generation generation;

    /** The latest status of the member that has this data; null if no member has served from it. */
    @Nullable Status status;

    /** Why the latest process ended by itself; null if it did not. */
    public @Nullable Throwable failure;

    /** The cluster that the member was in when it stopped because of a recovery; null if that has not happened. */
    @Nullable Generation displacedIn;

    /** The cluster in which the member stopped as a duplicate or with another history; null if it has not. */
    @Nullable Generation quarantinedIn;

    /** When the member first showed a conflict, by the other cluster of that conflict. */
    final Map<Generation, Long> shownRivals = new LinkedHashMap<>();

    /** Since when the member must know that the operator has given up the old cluster afterwards, or {@link #NEVER}. */
    long gaveUpNanos = NEVER;

    /** The machines whose addresses the operator gives to the member; null for all machines. */
    @Nullable List<Node> peers;

    /** Another machine's address, which the member advertises; null if it advertises its own. */
    @Nullable String borrowedAddress;

    /** The addresses of the member's peers when the latest process started. */
    List<String> via = List.of();

    /** When the latest process started. */
    public long startedNanos;

    boolean hasStartedEmpty;

    /** Since when the member has been serving without interruption, or {@link #NEVER}. */
    long servingSinceNanos = NEVER;

    /** The committed entries that the latest process found on its disk. */
    long storedCommitIndex;

    /** Whether a member that starts here with an empty directory is a witness. */
    private boolean joinsAsWitness;

    private @Nullable LogStore store;

    /** The member that last started from this data, even if it has not finished joining. */
    private @Nullable MemberId startedAs;

    /** A copy of a data directory, with what is known about it. */
    record Image(Map<Path, byte[]> files, Generation generation, Status status, boolean isWitness) {}

    Node(Site site) {
        this.site = site;
        this.machine = site.newMachine(this);
    }

    public String address() {
        return machine.address();
    }

    /** Returns the member if it has joined or resumed, and has not stopped; otherwise null. */
    public @Nullable LocalMember serving() {
        LocalMember member = machine.member();
        boolean isServing =
                member != null && machine.isReady() && member.readiness().state() != Readiness.State.STOPPED;
        return isServing ? member : null;
    }

    public boolean hasServedSince(long nanos) {
        return servingSinceNanos <= nanos && serving() != null;
    }

    public boolean canCommit() {
        LocalMember member = serving();
        return member != null && member.briefStatus().canCommit();
    }

    boolean showsAlarm() {
        LocalMember member = serving();
        return member != null && !member.briefStatus().alarms().isEmpty();
    }

    /** Returns whether the latest member began to join, but has received no entry. */
    boolean isEmptyJoiner() {
        return status == null && store != null && store.lastIndex() == 0;
    }

    /** Returns whether the data was recovered, and the check before the first start has stopped the member. */
    boolean hasStoppedAtFirstStart() {
        return generation != null && displacedIn == generation && generation.recovery != null && !generation.hasStarted;
    }

    boolean is(MemberId member) {
        return status != null && status.self().equals(member);
    }

    void bootstrap() {
        prepare(List.of());
        Throwable startFailure = machine.start(Intent.START, List.of());
        recordFailureIfAny(startFailure);
    }

    /** Runs the usual command: {@code pando run}, or else {@code pando resume} or {@code pando join}. */
    public void start() {
        if (machine.isUp() || isAway) {
            return;
        }
        if (site.usesPeers) {
            prepare(peerAddresses());
            machine.run(this::recordFailureIfAny);
        } else if (status != null) {
            prepare(List.of());
            Throwable startFailure = machine.start(Intent.RESUME, List.of());
            recordFailureIfAny(startFailure);
        } else {
            // If the cluster lists another member at this address, that member has lost its data and is replaced.
            MemberId listed = site.memberListedAt(address());
            boolean isOwn = listed != null && listed.equals(startedAs);
            join(isOwn ? null : listed);
        }
    }

    /** Runs {@code pando replace}, or {@code pando join} if no member is named. */
    void join(@Nullable MemberId replaced) {
        prepare(List.of());
        Admission admission = new Admission(via, /* isReplica= */ false, replaced);
        Throwable startFailure = machine.start(Intent.JOIN, admission);
        recordFailureIfAny(startFailure);
    }

    void joinAsWitness() {
        joinsAsWitness = true;
        machine.setWitness(true);
        join(null);
    }

    private RaftOptions withApplication(RaftOptions options) {
        return machine.isWitness() ? options : site.application.register(this, options);
    }

    private RaftOptions withAddresses(RaftOptions options, List<String> runPeers) {
        RaftOptions named = borrowedAddress == null ? options : options.advertise(borrowedAddress);
        return runPeers.isEmpty() ? named : named.peers(runPeers);
    }

    private List<String> peerAddresses() {
        return peers == null
                ? site.addresses()
                : peers.stream().map(Node::address).toList();
    }

    /**
     * Resets the facts about the latest process, and sets the options of the next. {@code runPeers} is empty except for
     * {@code pando run}.
     */
    private void prepare(List<String> runPeers) {
        failure = null;
        hasStartedEmpty = machine.disk().used() == 0;
        startedNanos = site.world.nowNanos();
        via = peerAddresses().stream().filter(other -> !other.equals(address())).toList();
        site.oracle.mayAskToJoin(this);
        machine.tune(base -> withApplication(withAddresses(base, runPeers))
                .dataDir(DATA)
                .segmentBytes(SEGMENT_BYTES)
                .scrubBytesPerSecond(0));
    }

    /** Ends the process, and cancels any disk fault that waits for the next write. */
    public void stop() {
        machine.kill();
        machine.disk().recover();
    }

    public void wipe() {
        stop();
        machine.disk().wipe();
        machine.setWitness(joinsAsWitness);
        generation = null;
        status = null;
        startedAs = null;
        failure = null;
        displacedIn = null;
        storedCommitIndex = 0;
        quarantinedIn = null;
        isCopy = false;
        peers = null;
        borrowedAddress = null;
        forgetCluster();
    }

    /** Drops the facts that do not carry over into another cluster. */
    void forgetCluster() {
        shownRivals.clear();
        gaveUpNanos = NEVER;
    }

    /** Copies the data directory as a volume snapshot would. Returns null if no member has served from it. */
    @Nullable Image image() {
        if (generation == null || status == null) {
            return null;
        }
        Map<Path, byte[]> files = new TreeMap<>(machine.disk().files());
        files.keySet().removeIf(path -> !path.startsWith(DATA));
        return new Image(files, generation, status, machine.isWitness());
    }

    /** Stops the member, and replaces its data directory by the image. */
    void load(Image image) {
        wipe();
        image.files.forEach(this::write);
        generation = image.generation;
        status = image.status;
        machine.setWitness(image.isWitness);
    }

    private void write(Path path, byte[] bytes) {
        Disk disk = machine.disk();
        try {
            disk.createDirectories(Objects.requireNonNull(path.getParent()));
            try (Disk.File file = disk.create(path)) {
                file.write(ByteBuffer.wrap(bytes), 0);
                file.sync();
            }
            for (Path parent = path.getParent(); parent != null; parent = parent.getParent()) {
                disk.syncDirectory(parent);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens a stopped member's directory as {@code pando recover} does. */
    Recovery openRecovery(Path directory) {
        return LocalRecovery.open(machine.disk(), site.ids, directory, ProtocolLevel.HIGHEST);
    }

    /** Returns the log of the running member. */
    LogStore store() {
        return Objects.requireNonNull(store);
    }

    @Override
    public CoreObserver coreObserver(SimulatedMachine starting) {
        return new CoreObserver() {
            @Override
            public void onStart(RaftCore core, LogStore opened) {
                store = opened;
                storedCommitIndex = Math.min(core.commitIndex(), opened.lastIndex());
            }
        };
    }

    @Override
    public void started(SimulatedMachine started, LocalMember member, Executor executor) {
        startedAs = member.self().id();
        site.oracle.running(this, member);
    }

    @Override
    public void connecting(SimulatedMachine connecting, String address) {
        site.oracle.meetings.onConnect(this, address);
    }

    @Override
    public void ended(SimulatedMachine ended) {
        servingSinceNanos = NEVER;
    }

    @Override
    public void notReady(SimulatedMachine rejected, @Nullable Throwable cause) {
        LocalMember member = machine.member();
        if (member != null) {
            CompletableFuture<?> unused = member.stopAsync(cause);
        }
    }

    /** Ends the process after its member has stopped, unless another process has started by then. */
    @Override
    public void stopped(SimulatedMachine stopped, @Nullable Throwable cause) {
        int process = machine.processes();
        site.world.time().schedule(0, () -> {
            if (machine.isUp() && machine.processes() == process) {
                stop();
                recordFailureIfAny(cause);
            }
        });
    }

    @Override
    public void broke(SimulatedMachine broken, Throwable thrown) {
        if (thrown instanceof InvariantViolation && generation != null && generation.isCompromised) {
            return; // the member has noticed that the logs have diverged, and stops
        }
        site.violated(new Violation("Simulation", "a task on " + this + " threw " + thrown, thrown));
    }

    private void recordFailureIfAny(@Nullable Throwable cause) {
        if (cause != null) {
            failure = cause;
            site.note(this, "has stopped: " + cause.getMessage());
            site.quarantines.stopped(this, cause);
            site.oracle.stopped(this, cause);
        }
    }

    String describe() {
        LocalMember member = machine.member();
        if (member == null) {
            return this + " has no member, after " + failure;
        }
        Readiness readiness = member.readiness();
        return this + " of " + generation + " is " + readiness.state() + " " + readiness.reason()
                + (machine.isReady() ? "" : member.lastJoinErrors());
    }

    @Override
    public String toString() {
        return address();
    }
}
