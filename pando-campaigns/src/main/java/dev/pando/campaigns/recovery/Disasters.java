package dev.pando.campaigns.recovery;

import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The situations in which the {@link ClusterOperator} runs {@code pando recover}: a majority is lost, a whole site is
 * lost, or the operator rehearses on a copy. The operator chooses a {@link Declaration} at random, which is usually one
 * that the manual gives for the situation.
 */
final class Disasters {
    private static final int SITE_LOST_PER_MILLE = 400;
    private static final int NEW_ADDRESS_PER_MILLE = 250;
    private static final int LOSES_RECOVERED_PER_MILLE = 300;
    private static final int FIREWALL_PER_MILLE = 400;
    private static final int MISTAKEN_DECLARATION_PER_MILLE = 100;
    private static final int GIVES_UP_PER_MILLE = 350;
    private static final int ORIGINAL_NAME_PER_MILLE = 300;
    private static final int MAX_JOINERS = 2;

    /** The operator begins a recovery within this many election timeouts. */
    private static final int MAX_REACTION_TIMEOUTS = 4;

    /** How many election timeouts new members get to join before the recovered member is lost too. */
    private static final int JOIN_TIMEOUTS = 6;

    private final Site site;
    private final ClusterOperator operator;
    private final Commands commands;

    /** An earlier copy of each machine's data directory. */
    private final Map<Node, Node.Image> images;

    Disasters(Site site, ClusterOperator operator, Map<Node, Node.Image> images) {
        this.site = site;
        this.operator = operator;
        this.commands = operator.commands;
        this.images = images;
    }

    /** Destroys the quorum of a member's cluster, and recovers. The lost machines return {@code lastsNanos} later. */
    void strike(Node target, SeededRandom random, long lastsNanos) {
        List<Node> survivors = new ArrayList<>(site.membersOf(target.generation));
        boolean isSiteLost = random.happens(SITE_LOST_PER_MILLE);
        int survivorCount = isSiteLost ? 0 : survivors.size() / 2;
        List<Node> lost = new ArrayList<>();
        while (survivors.size() > survivorCount) {
            int position = random.nextInt(survivors.size());
            Node victim = survivors.remove(position);
            lost.add(victim);
        }
        lost.forEach(operator::lose);
        long reactionNanos = random.nextLong(MAX_REACTION_TIMEOUTS * site.electionTimeoutNanos);
        operator.later(reactionNanos, () -> {
            Node best = commands.bestOf(survivors);
            if (best == null) {
                failOver(random.oneOf(lost), random, lastsNanos);
            } else {
                recoverSurvivor(best, survivors, random, lastsNanos);
            }
            operator.later(lastsNanos, () -> returnAll(lost, random, lastsNanos));
        });
    }

    /** Recovers a current or earlier copy of a member's directory, while that member keeps running. */
    void rehearse(Node original, SeededRandom random, long lastsNanos) {
        Node.Image image = snapshotOf(original, random);
        if (image == null) {
            return;
        }
        Node copy = site.add();
        copy.load(image);
        copy.peers = List.of(copy);
        boolean keepsName = random.happens(ORIGINAL_NAME_PER_MILLE);
        if (keepsName) {
            copy.borrowedAddress = original.address();
        }
        boolean isBehindFirewall = random.nextBoolean();
        if (isBehindFirewall) {
            firewall(List.of(copy), lastsNanos);
        }
        boolean isMistaken = random.happens(MISTAKEN_DECLARATION_PER_MILLE);
        Declaration permitted = random.oneOf(List.of(Declaration.NONE, Declaration.CLONE));
        recoverCopy(copy, isMistaken ? Declaration.GIVE_UP_OLD : permitted);
    }

    private Node.@Nullable Image snapshotOf(Node node, SeededRandom random) {
        boolean usesCurrentData = random.nextBoolean();
        return usesCurrentData ? node.image() : images.get(node);
    }

    private void recoverCopy(Node copy, Declaration declaration) {
        copy.isCopy = true;
        boolean isRecovered = commands.recover(copy, declaration);
        site.reached.reachedIf(isRecovered, Situation.COPY_RECOVERED);
    }

    /** Recovers a snapshot of a lost member's disk at another site, whose members may know only one another. */
    private void failOver(Node source, SeededRandom random, long lastsNanos) {
        Node.Image image = snapshotOf(source, random);
        if (image == null) {
            return;
        }
        Node copy = site.add();
        copy.load(image);
        List<Node> joiners = addJoiners(random);
        boolean knowsOldSite = random.nextBoolean();
        if (!knowsOldSite) {
            List<Node> newSite = new ArrayList<>(joiners);
            newSite.add(copy);
            newSite.forEach(node -> node.peers = newSite);
        }
        recoverCopy(copy, declarationAfterLoss(random));
        followUp(copy, joiners, random, lastsNanos);
    }

    private void recoverSurvivor(Node best, List<Node> survivors, SeededRandom random, long lastsNanos) {
        boolean getsNewAddress = random.happens(NEW_ADDRESS_PER_MILLE);
        if (getsNewAddress) {
            best.machine.move();
        }
        commands.recover(best, declarationAfterLoss(random));
        for (Node other : survivors) {
            if (other != best) {
                restartOtherSurvivor(other, random);
            }
        }
        followUp(best, addJoiners(random), random, lastsNanos);
    }

    private static Declaration declarationAfterLoss(SeededRandom random) {
        boolean isMistaken = random.happens(MISTAKEN_DECLARATION_PER_MILLE);
        if (isMistaken) {
            return Declaration.CLONE;
        }
        boolean givesUp = random.happens(GIVES_UP_PER_MILLE);
        return givesUp ? Declaration.GIVE_UP_OLD : Declaration.NONE;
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

    private List<Node> addJoiners(SeededRandom random) {
        int count = random.nextInt(MAX_JOINERS + 1);
        List<Node> joiners = new ArrayList<>();
        while (joiners.size() < count && !site.isFull()) {
            joiners.add(site.add());
        }
        return joiners;
    }

    /**
     * Starts the new members. Sometimes the recovered member is then lost, so that only members that joined later know
     * of the recovery. Sometimes the operator gives up the old cluster afterwards, before or after its return.
     */
    private void followUp(Node recovered, List<Node> joiners, SeededRandom random, long lastsNanos) {
        joiners.forEach(Node::start);
        boolean losesRecovered = !joiners.isEmpty() && random.happens(LOSES_RECOVERED_PER_MILLE);
        if (losesRecovered) {
            operator.later(JOIN_TIMEOUTS * site.electionTimeoutNanos, () -> operator.lose(recovered));
        }
        boolean givesUpLater = random.happens(GIVES_UP_PER_MILLE);
        if (givesUpLater) {
            operator.later(random.nextLong(3 * lastsNanos), () -> giveUpAfterwards(recovered, random));
        }
    }

    /** Gives up the old cluster. If the recovered member has stopped at its first start, that repeats the recovery. */
    private void giveUpAfterwards(Node recovered, SeededRandom random) {
        if (recovered.hasStoppedAtFirstStart()) {
            commands.recover(recovered, Declaration.GIVE_UP_OLD);
            return;
        }
        List<Node> members = site.nodes(node -> node.generation == recovered.generation && node.serving() != null);
        if (!members.isEmpty()) {
            commands.giveUpOld(random.oneOf(members));
        }
    }

    /** Brings the lost machines back, either together or one by one in a random order. */
    private void returnAll(List<Node> lost, SeededRandom random, long lastsNanos) {
        boolean isBehindFirewall = random.happens(FIREWALL_PER_MILLE);
        if (isBehindFirewall) {
            firewall(lost, lastsNanos);
        }
        boolean returnTogether = random.nextBoolean();
        for (Node node : lost) {
            long delayNanos = returnTogether ? 0 : random.nextLong(lastsNanos);
            operator.later(delayNanos, () -> operator.bringBack(node));
        }
    }

    /** Separates some machines from the other members for a while. */
    private void firewall(List<Node> inside, long nanos) {
        for (Node node : inside) {
            site.note(node, "is behind a firewall for " + nanos / 1_000_000 + " ms");
            site.nodes(other -> !inside.contains(other)).forEach(outside -> site.firewalls.block(node, outside, nanos));
        }
    }
}
