package dev.pando.lab.chaos;

import dev.pando.lab.process.Crashes;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.Processes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Picks the members that a fault affects, at random but biased toward the leader. */
final class Victims {
    private static final int LEADER_PERCENT = 40;

    private final Processes cluster;
    private final Random random;

    Victims(Processes cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** All members in random order, with an increased chance that the leader is first. */
    List<MemberProcess> all() {
        List<MemberProcess> all = new ArrayList<>(cluster.members());
        Collections.shuffle(all, random);
        if (random.nextInt(100) < LEADER_PERCENT) {
            cluster.soleLeader().ifPresent(leader -> Collections.swap(all, 0, all.indexOf(leader)));
        }
        return all;
    }

    MemberProcess one() {
        return all().get(0);
    }

    /** Usually one member, sometimes a majority, sometimes all. */
    List<MemberProcess> some() {
        return Crashes.victims(all(), random);
    }
}
