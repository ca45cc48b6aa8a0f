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
import org.jspecify.annotations.Nullable;

/** Plays the operator of a cluster without hosts. It acts at the planned times, whether or not the action is wise. */
public final class ClusterOperator implements OperatorFaults.Operator {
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
        site.nodes(node -> true).forEach(this::bringBack);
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
        List<Node> survivors = new ArrayList<>(site.membersOf(random.oneOf(serving).generation));
        int surviving = random.happens(100) ? 0 : survivors.size() / 2;
        List<Node> lost = new ArrayList<>();
        while (survivors.size() > surviving) {
            lost.add(survivors.remove(random.nextInt(survivors.size())));
        }
        lost.forEach(this::lose);
        later(random.nextLong(4 * site.electionTimeoutNanos), () -> {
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

    /** Follows the runbook, with ordinary mistakes: a survivor is forgotten, or is recovered too. */
    private void recoverFrom(List<Node> survivors, List<Node> lost, SeededRandom random) {
        Node best = commands.bestOf(survivors);
        if (best == null) {
            recoverCopy(images.get(random.oneOf(lost)));
            return;
        }
        if (random.happens(250)) {
            best.machine.move();
        }
        commands.recover(best);
        for (Node other : survivors) {
            if (other != best) {
                switch (random.nextInt(4)) {
                    case 0 -> other.start();
                    case 1 -> commands.recover(other);
                    default -> commands.rejoin(other);
                }
            }
        }
        int joiners = random.nextInt(3);
        for (int i = 0; i < joiners && !site.isFull(); i++) {
            site.add().start();
        }
        if (joiners > 0 && random.happens(300)) {
            later(6 * site.electionTimeoutNanos, () -> lose(best)); // only later members have the record then
        }
    }

    private void returnAll(List<Node> lost, SeededRandom random, long lastsNanos) {
        if (random.happens(400)) {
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
            boolean wasGivenUp = site.oracle.generations().stream().anyMatch(each -> each.recoveredFrom(own) != null);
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
        Node any = random.oneOf(site.nodes(each -> true));
        LocalMember member = Objects.requireNonNull(node.serving());
        site.note(node, "is where the operator begins " + action);
        switch (action) {
            case BACK_UP -> backUp();
            case COMPACT -> ignoreOutcome(member.compactAsync());
            case RECOVER -> commands.recover(any);
            case RECOVER_COPY -> {
                Node copy = recoverCopy(random.nextBoolean() ? node.image() : images.get(node));
                if (copy != null && random.nextBoolean()) {
                    firewall(List.of(copy), lastsNanos);
                }
            }
            case RESTORE -> commands.restore(any);
            case REPLACE -> {
                lose(node);
                site.add().join(member.self().id());
            }
            case REMOVE ->
                ignoreOutcome(member.removeAsync(
                        random.oneOf(member.briefStatus().members()).id()));
            case POISON -> poison(node, random.nextBoolean() ? IdSet.DATA : IdSet.SPARE, lastsNanos);
            case WIPE -> commands.rejoin(any);
            case ROLL_BACK -> rollBack(any);
            case START_COPY -> startCopy(node, lastsNanos);
            case REUSE_ADDRESS -> reuseAddress(node, any);
            case BRING_BACK -> site.nodes(each -> each.isAway).forEach(this::bringBack);
        }
        return true;
    }

    private @Nullable Node recoverCopy(Node.@Nullable Image image) {
        if (image == null) {
            return null;
        }
        Node copy = site.add();
        copy.load(image);
        copy.isCopy = true;
        boolean isRecovered = commands.recover(copy);
        site.reached.reachedIf(isRecovered, Situation.COPY_RECOVERED);
        return copy;
    }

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
        generation.isCompromised |= !survivesRollback(node, image);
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
        long current = site.membersOf(node.generation).stream()
                .filter(Node::canCommit)
                .map(each -> Objects.requireNonNull(each.serving()).briefStatus())
                .filter(status -> status.term() == own.term() && status.appliedIndex() >= own.lastIndex())
                .count();
        return own.rosterIndex() == image.status().rosterIndex()
                && member.roster().voters().size() >= 3
                && current == own.members().size();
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
