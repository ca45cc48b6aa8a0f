package dev.pando.testkit.fault;

import dev.pando.InvalidDataException;
import dev.pando.RaftException;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.cluster.FullMembers;
import dev.pando.testkit.cluster.MembershipStatus;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.workload.LocalDefects;
import dev.pando.testkit.workload.Mistakes;
import dev.pando.testkit.workload.Registrations;
import dev.pando.testkit.workload.Registrations.Variant;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Injects the mistakes of applications and operators, each only where Pando promises to contain it. */
public final class MistakeFaults implements Observer {
    private static final String CHECK = "MismatchIsRejected";

    /** The minimum time that a mismatched joiner gets to be admitted. */
    private static final long JOIN_NANOS = 500_000_000;

    private final World world;
    private final Cluster cluster;
    private final ClusterHistory history;
    private final Registrations registrations;
    private final Mistakes mistakes;
    private final LocalDefects defects;
    private final FaultListener listener;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;

    /** The host of all mismatched joiners, which is not one of the cluster's. Null until the first. */
    private @Nullable SimulatedMachine joiner;

    private boolean isOver;

    public MistakeFaults(
            World world,
            Cluster cluster,
            ClusterHistory history,
            Registrations registrations,
            Mistakes mistakes,
            LocalDefects defects,
            FaultListener listener,
            SituationCounter reached,
            Consumer<Violation> onViolation) {
        this.world = world;
        this.cluster = cluster;
        this.history = history;
        this.registrations = registrations;
        this.mistakes = mistakes;
        this.defects = defects;
        this.listener = listener;
        this.reached = reached;
        this.onViolation = onViolation;
    }

    boolean inject(Injection injection, MembershipFaults membership) {
        long nanos = injection.lastsNanos();
        return switch (injection.kind()) {
            case BAD_COMMAND -> report(mistakes.sendBadCommands(injection.random()), "sends bad commands");
            case POISON_COMMAND -> report(mistakes.sendPoison(injection.random(), nanos), "sends a poison command");
            case IDLE_DEADLINE ->
                report(mistakes.idleWithDeadline(injection.random(), nanos), "sets a deadline, and all clients idle");
            case THROWING_SNAPSHOT -> throwInSnapshots(injection);
            case LOCAL_HALT, DIVERGENCE, FAILED_RESTORE -> giveDefect(injection, membership);
            case MISMATCHED_RESUME -> resumeMismatched(injection);
            case MISMATCHED_JOIN -> joinMismatched(injection);
            case UNUSED_MACHINE -> restartWithoutSpare(injection);
            default -> throw new IllegalArgumentException(injection.kind() + " is not a mistake.");
        };
    }

    void healAll() {
        isOver = true;
        registrations.heal();
    }

    private boolean report(@Nullable SimulatedMachine host, String what) {
        if (host != null) {
            listener.happened(host, what);
        }
        return host != null;
    }

    /** Gives a defect to a member that joins, to one that replaces another, or to one that is then asked to lead. */
    private boolean giveDefect(Injection injection, MembershipFaults membership) {
        if (defects.isActive()) {
            return false;
        }
        defects.submit();
        int choice = injection.random().nextInt(4);
        SimulatedMachine added =
                choice == 0 ? membership.join(injection) : choice == 1 ? membership.replace(injection) : null;
        SimulatedMachine victim = added != null ? added : injection.victim(established(), cluster.leader());
        if (victim == null) {
            return false;
        }
        if (victim.isWitness()) {
            return true; // it has joined, but runs no code that could have the defect
        }
        defects.begin(injection.kind(), victim, added != null, injection.lastsNanos());
        listener.lasting(victim, "has the defect " + injection.kind(), injection.lastsNanos(), () -> {});
        if (choice == 2) {
            world.time().schedule(injection.random().nextLong(injection.lastsNanos()), () -> {
                if (!isOver) {
                    cluster.administration().transfer(victim, history.on(victim));
                }
            });
        }
        return true;
    }

    /** A bug in a snapshot method usually affects all members, so half of these faults do. */
    private boolean throwInSnapshots(Injection injection) {
        List<SimulatedMachine> running = FullMembers.among(cluster.running());
        SimulatedMachine victim = injection.victim(running, cluster.leader());
        if (victim == null || mistakes.useHealthyMachine(injection.random()) == null) {
            return false;
        }
        for (SimulatedMachine host : injection.random().nextBoolean() ? List.of(victim) : running) {
            registrations.throwInSnapshots(host, injection.lastsNanos());
            listener.lasting(host, "snapshots throw", injection.lastsNanos(), () -> {});
        }
        return true;
    }

    /** Restarts a member with options that contradict its data. The start must fail, and a correct one must work. */
    private boolean resumeMismatched(Injection injection) {
        SimulatedMachine victim = injection.victim(established(), cluster.leader());
        MemberHistory member = victim == null ? null : history.on(victim);
        if (victim == null || member == null || cluster.disks().hasTrouble(victim)) {
            return false; // the check covers only data that can be read
        }
        List<LogEntry> stored = history.committed().subList(0, (int)
                Math.min(member.reportedCommit(), Math.min(member.firmIndex(), history.committedIndex())));
        if (stored.stream().noneMatch(registrations::showsUse)) {
            return false;
        }
        Variant variant = mismatch(injection);
        listener.happened(victim, "is killed, and resumed with state machines " + variant);
        victim.kill();
        registrations.with(victim, variant, () -> {
            RaftException refusal = victim.start(MemberBootstrap.Intent.RESUME, List.of());
            reached.reachedIf(refusal instanceof InvalidDataException, Situation.MISMATCHED_RESUME_REJECTED);
        });
        if (victim.member() != null) {
            onViolation.accept(new Violation(CHECK, victim + " has resumed with state machines " + variant));
        }
        cluster.start(victim);
        return true;
    }

    private Variant mismatch(Injection injection) {
        if (!registrations.hasMachines()) {
            return Variant.OTHER_LOG_USE;
        }
        List<Variant> variants = List.of(Variant.OTHER_LOG_USE, Variant.WITHOUT_USED, Variant.OTHER_KIND);
        return injection.random().oneOf(variants);
    }

    private boolean joinMismatched(Injection injection) {
        List<String> via =
                cluster.running().stream().map(SimulatedMachine::address).toList();
        if (via.isEmpty()
                || (joiner != null && joiner.isUp())
                || history.committed().stream().noneMatch(registrations::showsUse)) {
            return false;
        }
        SimulatedMachine host = joiner == null ? newJoiner() : joiner;
        joiner = host;
        host.disk().wipe();
        Variant variant = mismatch(injection);
        listener.happened(host, "tries to join with state machines " + variant);
        registrations.with(host, variant, () -> host.start(MemberBootstrap.Intent.JOIN, via));
        world.time().schedule(JOIN_NANOS + injection.lastsNanos(), host::kill);
        return true;
    }

    private SimulatedMachine newJoiner() {
        SimulatedMachine host = world.machine(new SimulatedMachine.Owner() {
            @Override
            public void notReady(SimulatedMachine machine, @Nullable Throwable cause) {
                // The reason for a rejected join arrives as text. This match only records coverage.
                reached.reachedIf(String.valueOf(cause).contains("state machine"), Situation.MISMATCHED_JOIN_REJECTED);
            }

            @Override
            public void broke(SimulatedMachine machine, Throwable failure) {
                cluster.broke(machine, failure);
            }
        });
        host.tune(options -> registrations.register(host, options));
        return host;
    }

    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        SimulatedMachine host = joiner;
        if (host != null
                && entry.kind() == EntryKind.CONFIG
                && Configuration.decode(entry.payload()).servers().stream()
                        .anyMatch(server -> server.address().equals(host.address()))) {
            throw new Violation(
                    CHECK, "entry " + entry.index() + " admits " + host + ", whose state machines do not fit");
        }
    }

    /** Rolls back the upgrade that added a state machine on one member, and later repeats the upgrade. */
    private boolean restartWithoutSpare(Injection injection) {
        SimulatedMachine victim = injection.victim(established(), cluster.leader());
        if (victim == null || !registrations.hasMachines()) {
            return false;
        }
        listener.happened(victim, "is restarted without its unused state machine");
        victim.kill();
        registrations.with(victim, Variant.WITHOUT_SPARE, () -> cluster.start(victim));
        int process = victim.processes();
        world.time().schedule(injection.lastsNanos(), () -> {
            if (!isOver && victim.processes() == process && victim.member() != null) {
                listener.happened(victim, "is restarted with its unused state machine");
                victim.kill();
                cluster.start(victim);
            }
        });
        return true;
    }

    /** Returns the running full members that have finished joining and are not leaving. */
    private List<SimulatedMachine> established() {
        return FullMembers.among(cluster.with(MembershipStatus.MEMBER)).stream()
                .filter(SimulatedMachine::isReady)
                .toList();
    }
}
