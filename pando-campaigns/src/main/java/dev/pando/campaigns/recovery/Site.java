package dev.pando.campaigns.recovery;

import dev.pando.Alarm;
import dev.pando.Peer;
import dev.pando.RaftOptions;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.fault.FaultListener;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The simulated machines of a run in which an operator looks after a plain cluster. Each machine is a {@link Node}.
 * After a recovery or a restore, the machines may run members of several clusters at once.
 *
 * <p>Each of those clusters is a {@code Generation}. A simulated <i>supervisor</i> restarts crashed members, as systemd
 * would, unless their machine is <i>away</i>: lost or switched off.
 *
 * <p>Injected faults find their targets here, and report here how long they last. The site is <i>calm</i> while no such
 * fault is in effect. Some checks of the {@link RecoveryOracle} apply only then, because a member cannot react to a
 * cluster that it cannot reach.
 */
public final class Site implements FaultTargets, FaultListener {
    private static final int MAX_NODES = 12;
    private static final long GROW_DEADLINE_NANOS = 60_000_000_000L;

    /** The supervisor waits this many election timeouts between two starts of a member. */
    private static final int RESTART_TIMEOUTS = 4;

    public final World world;

    /** Counts the rare situations that the run has reached, as a measure of coverage. */
    public final SituationCounter reached;

    final RecoveryOracle oracle = new RecoveryOracle(this);
    final QuarantineChecks quarantines = new QuarantineChecks(this);
    public final long electionTimeoutNanos;

    /** Whether members start with {@code pando run --peers}. */
    final boolean usesPeers;

    /** Generates the ids of recovered and restored clusters. */
    final SeededRandom ids;

    private final FaultListener trace;
    private final Consumer<SimulatedMachine> onMachine;
    private final Consumer<Violation> onViolation;
    private final List<Node> nodes = new ArrayList<>();

    /** When the latest process or network fault ends. */
    private long calmFromNanos;

    final Firewalls firewalls;

    /** Ends the clients' processes. The workload opens new clients for its next calls. */
    Runnable stopClients = () -> {};

    Application application =
            (node, options) -> options.machine(IdSet.DATA, IdSet::new).machine(IdSet.SPARE, IdSet::new);

    /** The application that the members run. */
    public interface Application {
        /** Registers the state machines of a process that is starting. */
        RaftOptions register(Node node, RaftOptions options);

        /** Returns whether the application's factory or its outdated release has ended a node's latest process. */
        default boolean hasFailedToStart(Node node) {
            return false;
        }
    }

    public Site(
            World world,
            int electionTimeoutMs,
            FaultListener trace,
            Consumer<SimulatedMachine> onMachine,
            SituationCounter reached,
            Consumer<Violation> onViolation) {
        this.world = world;
        this.electionTimeoutNanos = electionTimeoutMs * 1_000_000L;
        this.trace = trace;
        this.onMachine = onMachine;
        this.reached = reached;
        this.onViolation = onViolation;
        this.usesPeers = world.newRandom("start command").nextBoolean();
        this.ids = world.newRandom("recovered ids");
        this.firewalls = new Firewalls(world);
    }

    /** Replaces the default application. Call it before the first member starts. */
    public void install(Application replacement) {
        application = replacement;
    }

    /** Adds a machine for clients. */
    public SimulatedMachine newClientMachine() {
        SimulatedMachine machine = world.clientMachine(onViolation);
        onMachine.accept(machine);
        return machine;
    }

    SimulatedMachine newMachine(SimulatedMachine.Owner owner) {
        SimulatedMachine machine = world.machine(owner);
        onMachine.accept(machine);
        return machine;
    }

    Node add() {
        Node node = new Node(this);
        nodes.add(node);
        return node;
    }

    /** Bootstraps a cluster and joins members one by one. {@code passTime} advances virtual time a little. */
    public void grow(Plan plan, Runnable passTime) {
        for (int i = 0; i < plan.members(); i++) {
            if (i == 0) {
                add().bootstrap();
            } else if (plan.witnesses().contains(i)) {
                add().joinAsWitness();
            } else {
                add().join(/* replaced= */ null);
            }
            while (!nodes.stream().allMatch(Node::canCommit)) {
                if (world.nowNanos() > GROW_DEADLINE_NANOS) {
                    throw new Violation("Liveness", "the cluster did not reach its planned size");
                }
                passTime.run();
            }
        }
    }

    /** Returns the machines that are down, and that their supervisor would restart. */
    public List<SimulatedMachine> restartable() {
        return nodes(node -> !node.isAway && !node.machine.isUp()).stream()
                .filter(node -> world.nowNanos() - node.startedNanos > RESTART_TIMEOUTS * electionTimeoutNanos)
                .map(node -> node.machine)
                .toList();
    }

    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    boolean isFull() {
        return nodes.size() >= MAX_NODES;
    }

    public List<Node> nodes(Predicate<Node> filter) {
        return nodes.stream().filter(filter).toList();
    }

    public List<Node> serving() {
        return nodes(node -> node.serving() != null && node.generation != null);
    }

    /** Returns the running members of the clusters in which the operator has kept to Raft's assumptions. */
    public Stream<LocalMember> uncompromisedMembers() {
        return nodes.stream()
                .filter(node -> node.generation != null && !node.generation.isCompromised)
                .flatMap(node -> Stream.ofNullable(node.machine.member()));
    }

    /** Returns whether the operator has given a cause for an alarm in a member's status. */
    public boolean hasCause(Status status, Alarm alarm) {
        return oracle.stopCauses.hasCause(status, alarm);
    }

    List<Node> membersOf(@Nullable Generation generation) {
        return nodes(node -> node.generation == generation);
    }

    /** Returns all addresses, including those of lost machines: the operator never tidies the list. */
    public List<String> addresses() {
        return nodes.stream().map(Node::address).toList();
    }

    /** Returns the member that a working cluster lists at an address, or null. */
    @Nullable MemberId memberListedAt(String address) {
        return nodes(Node::canCommit).stream()
                .flatMap(node -> Objects.requireNonNull(node.serving()).briefStatus().members().stream())
                .filter(member -> member.address().equals(address))
                .map(Status.MemberStatus::id)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether a majority of the voters that a member knows have been serving at their listed addresses. */
    boolean hasMajority(Node node, long sinceNanos) {
        LocalMember member = node.serving();
        if (member == null) {
            return false;
        }
        List<Peer> voters = member.roster().voters();
        long present = membersOf(node.generation).stream()
                .filter(peer -> peer.hasServedSince(sinceNanos))
                .filter(peer ->
                        voters.contains(Objects.requireNonNull(peer.serving()).self()))
                .count();
        return present > voters.size() / 2;
    }

    /**
     * Returns whether a majority could vote for the member. A voter with a later configuration does not count, because
     * it rejects this member's log.
     */
    boolean canBeElected(Node node, long sinceNanos) {
        if (!hasMajority(node, sinceNanos)) {
            return false;
        }
        Roster own = Objects.requireNonNull(node.serving()).roster();
        long votes = membersOf(node.generation).stream()
                .flatMap(peer -> Stream.ofNullable(peer.serving()))
                .filter(voter -> own.voters().contains(voter.self()))
                .filter(voter -> voter.roster().index() <= own.index())
                .count();
        return votes > own.voters().size() / 2;
    }

    public boolean isCalmSince(long nanos) {
        return calmFromNanos < nanos;
    }

    /** Returns whether all members could reach one another since then. */
    boolean isConnectedSince(long nanos) {
        return isCalmSince(nanos) && firewalls.areAllOpenSince(nanos);
    }

    /** Lets the oracle look at every member. Call it after each slice of virtual time. */
    public void observe() {
        for (Node node : nodes) {
            if (node.machine.isStalled()) {
                disturbFor(0);
            }
            oracle.observe(node);
            quarantines.observe(node);
        }
        oracle.meetings.check();
    }

    /** Records that a fault is in effect now, and for {@code nanos} longer. */
    private void disturbFor(long nanos) {
        calmFromNanos = Math.max(calmFromNanos, world.nowNanos() + nanos);
    }

    /** Describes the readiness of every member. */
    public String describe() {
        return String.join("; ", nodes.stream().map(Node::describe).toList());
    }

    public void note(Node node, String what) {
        trace.happened(node.machine, what);
    }

    public void violated(Violation violation) {
        onViolation.accept(violation);
    }

    @Override
    public void happened(@Nullable SimulatedMachine machine, String what) {
        disturbFor(0);
        trace.happened(machine, what);
    }

    @Override
    public void lasting(@Nullable SimulatedMachine machine, String what, long nanos, Runnable heal) {
        disturbFor(nanos);
        trace.lasting(machine, what, nanos, heal);
    }

    @Override
    public List<SimulatedMachine> running() {
        return nodes.stream()
                .map(node -> node.machine)
                .filter(machine -> machine.member() != null)
                .toList();
    }

    @Override
    public List<SimulatedMachine> runningWithClients() {
        return world.machines().stream().filter(SimulatedMachine::isUp).toList();
    }

    @Override
    public @Nullable SimulatedMachine leader() {
        return serving().stream()
                .filter(node -> node.status != null
                        && node.status.leader().filter(node::is).isPresent())
                .map(node -> node.machine)
                .findFirst()
                .orElse(null);
    }

    @Override
    public boolean close(SimulatedMachine machine) {
        LocalMember member = machine.member();
        if (member == null || !machine.isReady()) {
            return false;
        }
        member.closeAsync(/* isEphemeral= */ false);
        return true;
    }

    @Override
    public void start(SimulatedMachine machine) {
        nodes(node -> node.machine == machine).forEach(Node::start);
    }
}
