package dev.pando.testkit.recovery;

import dev.pando.MachineType;
import dev.pando.Status;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorFaults;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.ArrayList;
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
    private static final int NO_SURVIVOR_PER_MILLE = 100;
    private static final int NEW_ADDRESS_PER_MILLE = 250;
    private static final int LOSES_RECOVERED_PER_MILLE = 300;
    private static final int FIREWALL_PER_MILLE = 400;
    private static final int MAX_JOINERS = 2;

    /** The operator begins a recovery within this many election timeouts. */
    private static final int MAX_REACTION_TIMEOUTS = 4;

    /** How many election timeouts new members get to join before the recovered member is lost too. */
    private static final int JOIN_TIMEOUTS = 6;

    private final Site site;
    final Commands commands;

    /** An earlier copy of each machine's data directory. */
    private final Map<Node, Node.Image> images = new LinkedHashMap<>();

    private boolean isOver;

    private enum Action {
        BACK_UP,
        COMPACT,
        RECOVER,
        RECOVER_COPY,
        RESTORE,
        REPLACE,
        REMOVE,
        POISON,
        WIPE,
        ROLL_BACK,
        START_COPY,
        REUSE_ADDRESS,
        BRING_BACK
    }

    public ClusterOperator(Site site) {
        this.site = site;
        this.commands = new Commands(site);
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

    /** Cancels the pending steps, and starts every machine. */
    public void end() {
        isOver = true;
        site.nodes().forEach(this::bringBack);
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
        Node target = random.oneOf(serving);
        List<Node> survivors = new ArrayList<>(site.membersOf(target.generation));
        boolean losesAll = random.happens(NO_SURVIVOR_PER_MILLE);
        int survivorCount = losesAll ? 0 : survivors.size() / 2;
        List<Node> lost = new ArrayList<>();
        while (survivors.size() > survivorCount) {
            int position = random.nextInt(survivors.size());
            Node victim = survivors.remove(position);
            lost.add(victim);
        }
        lost.forEach(this::lose);
        long reactionNanos = random.nextLong(MAX_REACTION_TIMEOUTS * site.electionTimeoutNanos);
        later(reactionNanos, () -> {
            recoverFrom(survivors, lost, random);
            later(lastsNanos, () -> returnAll(lost, random, lastsNanos));
        });
        return true;
    }

    private void lose(Node node) {
        site.note(node, "is lost");
        node.isAway = true;
        node.machine.crash();
    }

    /** Recovers the survivor with the latest log. If there is none, it recovers an earlier copy of a lost member. */
    private void recoverFrom(List<Node> survivors, List<Node> lost, SeededRandom random) {
        Node best = commands.bestOf(survivors);
        if (best == null) {
            Node source = random.oneOf(lost);
            Node.Image image = images.get(source);
            if (image != null) {
                recoverCopy(image);
            }
            return;
        }
        boolean getsNewAddress = random.happens(NEW_ADDRESS_PER_MILLE);
        if (getsNewAddress) {
            best.machine.move();
        }
        commands.recover(best);
        for (Node other : survivors) {
            if (other != best) {
                restartOtherSurvivor(other, random);
            }
        }
        addJoiners(best, random);
    }

    /** Lets a survivor rejoin with an empty directory, as documented, in two of four cases. */
    private void restartOtherSurvivor(Node survivor, SeededRandom random) {
        int choice = random.nextInt(4);
        switch (choice) {
            case 0 -> survivor.start(); // a mistake: it keeps its old data
            case 1 -> commands.recover(survivor); // a mistake: it becomes a second new cluster
            default -> commands.rejoin(survivor);
        }
    }

    /**
     * Adds members. Sometimes the recovered member is then lost, so that only members that joined later know of the
     * recovery.
     */
    private void addJoiners(Node recovered, SeededRandom random) {
        int joiners = random.nextInt(MAX_JOINERS + 1);
        if (joiners == 0) {
            return;
        }
        for (int i = 0; i < joiners && !site.isFull(); i++) {
            site.add().start();
        }
        boolean losesRecovered = random.happens(LOSES_RECOVERED_PER_MILLE);
        if (losesRecovered) {
            later(JOIN_TIMEOUTS * site.electionTimeoutNanos, () -> lose(recovered));
        }
    }

    private void returnAll(List<Node> lost, SeededRandom random, long lastsNanos) {
        boolean isBehindFirewall = random.happens(FIREWALL_PER_MILLE);
        if (isBehindFirewall) {
            firewall(lost, lastsNanos);
        }
        lost.forEach(this::bringBack);
    }

    /** Separates some machines from the other members for a while. Clients reach both sides. */
    private void firewall(List<Node> inside, long nanos) {
        inside.forEach(node -> site.note(node, "is behind a firewall for " + nanos / 1_000_000 + " ms"));
        site.firewallUntilNanos = Math.max(site.firewallUntilNanos, site.world.nowNanos() + nanos);
        for (Node outside : site.nodes(node -> !inside.contains(node))) {
            for (Node node : inside) {
                disconnect(node.machine.host(), outside.machine.host(), nanos);
                disconnect(outside.machine.host(), node.machine.host(), nanos);
            }
        }
    }

    private void disconnect(String from, String to, long nanos) {
        site.world.network().cut(from, to);
        later(nanos, () -> site.world.network().heal(from, to));
    }

    private void bringBack(Node node) {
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
            case RECOVER -> commands.recover(anyNode);
            case RECOVER_COPY -> rehearseRecovery(node, random, lastsNanos);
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
            case REUSE_ADDRESS -> reuseAddress(node, anyNode);
            case BRING_BACK -> site.nodes(other -> other.isAway).forEach(this::bringBack);
        }
        return true;
    }

    /** Recovers a current or earlier copy of a member's directory, while that member keeps running. */
    private void rehearseRecovery(Node original, SeededRandom random, long lastsNanos) {
        boolean usesCurrentData = random.nextBoolean();
        Node.Image image = usesCurrentData ? original.image() : images.get(original);
        if (image == null) {
            return;
        }
        Node copy = recoverCopy(image);
        boolean isBehindFirewall = random.nextBoolean();
        if (isBehindFirewall) {
            firewall(List.of(copy), lastsNanos);
        }
    }

    /** Recovers the image on a new machine, and returns that machine. */
    private Node recoverCopy(Node.Image image) {
        Node copy = site.add();
        copy.load(image);
        copy.isCopy = true;
        boolean isRecovered = commands.recover(copy);
        site.reached.reachedIf(isRecovered, Situation.COPY_RECOVERED);
        return copy;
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

    private void later(long nanos, Runnable step) {
        site.world.time().schedule(nanos, () -> {
            if (!isOver) {
                step.run();
            }
        });
    }
}
