package dev.pando.campaigns.recovery;

import dev.pando.MachineType;
import dev.pando.Status;
import dev.pando.campaigns.operator.OperatorFaults;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Plays the operator of a plain cluster, in which each process runs one member. At the times that the run has planned,
 * the simulator calls {@link #disaster}, which destroys a majority and recovers from that, or {@link #act}, which takes
 * one random action. Many actions are unwise on purpose, and the {@link RecoveryOracle} checks what they lead to.
 */
public final class ClusterOperator implements OperatorFaults.Operator {
    private final Site site;
    final Commands commands;
    final Volumes volumes;

    /** An earlier copy of each machine's data directory. */
    private final Map<Node, Node.Image> images = new LinkedHashMap<>();

    private final Disasters disasters;
    private boolean isOver;

    private enum Action {
        BACK_UP,
        COMPACT,
        RECOVER,
        RECOVER_COPY,
        GIVE_UP_OLD,
        DISMISS_ALARM,
        RESTORE,
        REPLACE,
        REMOVE,
        POISON,
        WIPE,
        ROLL_BACK,
        START_COPY,
        MOVE_BY_COPY,
        RESTORE_VOLUMES,
        REUSE_ADDRESS,
        BRING_BACK
    }

    public ClusterOperator(Site site) {
        this.site = site;
        this.volumes = new Volumes(site, this);
        this.commands = new Commands(site);
        this.disasters = new Disasters(site, this, images);
    }

    /** Takes a backup, and a copy of every serving member's directory. */
    public void backUp() {
        List<Node> serving = site.serving();
        for (Node node : serving) {
            Node.Image image = node.image();
            if (image != null) {
                images.put(node, image);
            }
        }
        serving.stream().findFirst().ifPresent(commands::backUp);
    }

    /** Cancels the pending steps, and starts every machine at its own address and with all addresses as its peers. */
    public void end() {
        isOver = true;
        for (Node node : site.nodes()) {
            if (node.borrowedAddress != null) {
                node.stop();
            }
            node.borrowedAddress = null;
            node.peers = null;
            bringBack(node);
        }
    }

    @Override
    public List<SimulatedMachine> restartable() {
        return site.restartable();
    }

    @Override
    public boolean disaster(SeededRandom random, long lastsNanos) {
        List<Node> serving = site.serving();
        if (serving.isEmpty()) {
            return false;
        }
        disasters.strike(random.oneOf(serving), random, lastsNanos);
        return true;
    }

    void lose(Node node) {
        site.note(node, "is lost");
        node.isAway = true;
        node.machine.crash();
    }

    void bringBack(Node node) {
        Generation own = node.generation;
        if (node.isAway && own != null) {
            site.note(node, "returns");
            boolean wasGivenUp = site.oracle.generations().stream().anyMatch(other -> other.recoveredFrom(own) != null);
            site.reached.reachedIf(wasGivenUp, Situation.LOST_HOST_RETURNED);
        }
        node.isAway = false;
        node.start();
    }

    @Override
    public boolean act(SeededRandom random, long lastsNanos) {
        Action action = random.oneOf(List.of(Action.values()));
        List<Node> serving = site.serving();
        if (serving.isEmpty() || site.isFull()) {
            return false;
        }
        Node node = random.oneOf(serving);
        if (node.machine.isWitness() && (action == Action.POISON || action == Action.COMPACT)) {
            return false;
        }
        Node anyNode = random.oneOf(site.nodes()); // unlike node, it may be down
        LocalMember member = Objects.requireNonNull(node.serving());
        site.note(node, "is where the operator begins " + action);
        switch (action) {
            case BACK_UP -> backUp();
            case COMPACT -> ignoreOutcome(member.compactAsync());
            case RECOVER -> commands.recover(anyNode, random.oneOf(List.of(Declaration.values())));
            case RECOVER_COPY -> disasters.rehearse(node, random, lastsNanos);
            case GIVE_UP_OLD -> commands.giveUpOld(preferAlarmed(node, random));
            case DISMISS_ALARM -> commands.dismissAlarm(preferAlarmed(node, random));
            case RESTORE -> commands.restore(anyNode);
            case REPLACE -> {
                lose(node);
                site.add().join(member.self().id());
            }
            case REMOVE -> {
                Status.MemberStatus removed = random.oneOf(member.briefStatus().members());
                ignoreOutcome(member.removeAsync(removed.id()));
            }
            case POISON -> {
                boolean haltsData = random.nextBoolean();
                poison(node, haltsData ? IdSet.DATA : IdSet.SPARE, lastsNanos);
            }
            case WIPE -> commands.rejoin(anyNode);
            case ROLL_BACK -> rollBack(anyNode);
            case START_COPY -> startCopy(node, lastsNanos);
            case MOVE_BY_COPY -> volumes.moveByCopy(node, /* overrides= */ random.nextBoolean());
            case RESTORE_VOLUMES -> {
                boolean compacts = random.nextBoolean();
                boolean followsManual = random.nextBoolean();
                volumes.restoreAll(node, compacts, followsManual);
            }
            case REUSE_ADDRESS -> reuseAddress(node, anyNode);
            case BRING_BACK -> site.nodes(other -> other.isAway).forEach(this::bringBack);
        }
        return true;
    }

    /** Runs a command through one of the members that show an alarm, or through any member if none does. */
    private Node preferAlarmed(Node any, SeededRandom random) {
        List<Node> alarmed = site.nodes(Node::showsAlarm);
        return alarmed.isEmpty() ? any : random.oneOf(alarmed);
    }

    /** Halts a state machine with a command that throws, and ends the halt later. */
    private void poison(Node node, MachineType<Long, byte[]> type, long lastsNanos) {
        ignoreOutcome(Objects.requireNonNull(node.serving()).machine(type).submitAsync(IdSet.POISON));
        later(lastsNanos, () -> Optional.ofNullable(node.serving()).ifPresent(commands::endHalts));
    }

    private void rollBack(Node node) {
        Node.Image image = images.get(node);
        if (image == null) {
            return;
        }
        Generation generation = image.generation();
        if (!survivesRollback(node, image)) {
            generation.isCompromised = true;
        }
        generation.hasRolledBack = true;
        site.note(node, "gets an earlier copy of its directory, from " + generation);
        site.reached.reached(Situation.DISK_ROLLED_BACK);
        node.load(image);
        node.start();
    }

    /** Returns whether all other voters, and at least two, have everything that the member is about to forget. */
    private boolean survivesRollback(Node node, Node.Image image) {
        LocalMember member = node.serving();
        if (member == null || node.generation != image.generation() || image.generation().hasRolledBack) {
            return false;
        }
        Status own = member.briefStatus();
        long upToDateMembers = site.membersOf(node.generation).stream()
                .filter(Node::canCommit)
                .map(other -> Objects.requireNonNull(other.serving()).briefStatus())
                .filter(status -> status.term() == own.term() && status.appliedIndex() >= own.lastIndex())
                .count();
        boolean hasSameConfiguration = own.rosterIndex() == image.status().rosterIndex();
        int otherVoters = member.roster().voters().size() - 1;
        return hasSameConfiguration
                && otherVoters >= 2
                && upToDateMembers == own.members().size();
    }

    private void startCopy(Node original, long lastsNanos) {
        Node.Image image = original.image();
        if (image != null) {
            Node copy = site.add();
            copy.load(image);
            copy.isCopy = true;
            copy.start();
            later(lastsNanos, () -> commands.rejoin(copy));
        }
    }

    private void reuseAddress(Node node, Node other) {
        site.note(node, "swaps addresses with " + other);
        node.stop();
        other.stop();
        node.machine.swapAddresses(other.machine);
        node.start();
        other.start();
    }

    /** An unwise command may fail. Only its effect on the data is checked. */
    private static void ignoreOutcome(CompletableFuture<?> unused) {}

    /** Takes a step after a delay, unless the faults have ended by then. */
    void later(long nanos, Runnable step) {
        site.world.time().schedule(nanos, () -> {
            if (!isOver) {
                step.run();
            }
        });
    }
}
