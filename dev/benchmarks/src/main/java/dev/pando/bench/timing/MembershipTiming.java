package dev.pando.bench.timing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Measures how long joins take, and the longest gap between acknowledgements while members join and leave with 16
 * appends in flight. All members run in this process on loopback. The argument is an empty directory.
 */
final class MembershipTiming {
    private static final int TIMES = 20;

    /** The number of entries that a joiner must receive. */
    private static final int ENTRIES = 1_000;

    /** The number of appends acknowledged before and after each change. */
    private static final int APPENDS = 2_000;

    private final Members members;

    private MembershipTiming(Path directory) {
        this.members = new Members(directory);
    }

    public static void main(String[] arguments) throws InterruptedException {
        MembershipTiming timing = new MembershipTiming(Path.of(arguments[0]));
        timing.joinToOne();
        timing.growToFive();
        timing.underLoad();
    }

    private Member seed() {
        Member seed = members.bootstrap();
        for (int i = 0; i < ENTRIES; i++) {
            seed.log().append(("entry " + i).getBytes(UTF_8));
        }
        return seed;
    }

    private void joinToOne() {
        Member seed = seed();
        long[] nanos = new long[TIMES];
        for (int i = 0; i < TIMES; i++) {
            long start = System.nanoTime();
            Member second = members.join(seed);
            nanos[i] = System.nanoTime() - start;
            second.leave();
        }
        seed.close();
        print("a join to an idle cluster of one", nanos);
    }

    private void growToFive() {
        long[] nanos = new long[TIMES];
        for (int i = 0; i < TIMES; i++) {
            Member seed = seed();
            long start = System.nanoTime();
            List<CompletableFuture<Member>> joining = new ArrayList<>();
            for (int joiner = 0; joiner < 4; joiner++) {
                joining.add(CompletableFuture.supplyAsync(() -> members.join(seed), task -> new Thread(task).start()));
            }
            List<Member> joined = joining.stream().map(CompletableFuture::join).toList();
            nanos[i] = System.nanoTime() - start;
            joined.forEach(Member::close);
            seed.close();
        }
        print("from one to five, four joins at once", nanos);
    }

    private void underLoad() throws InterruptedException {
        List<Member> three = members.growToThree(seed());
        long[] usual = new long[TIMES];
        long[] joins = new long[TIMES];
        long[] leaves = new long[TIMES];
        long[] leaders = new long[TIMES];
        for (int i = 0; i < TIMES; i++) {
            Member leader = Members.leaderOf(three);
            Member follower = three.get((three.indexOf(leader) + 1) % three.size());
            SteadyLoad load = new SteadyLoad(follower.log()::appendAsync, () -> {});
            load.awaitAcknowledged(APPENDS);
            usual[i] = load.longestGapSinceLastCall();
            Member fourth = members.join(leader);
            load.awaitAcknowledged(APPENDS);
            joins[i] = load.longestGapSinceLastCall();
            fourth.leave();
            load.awaitAcknowledged(APPENDS);
            leaves[i] = load.longestGapSinceLastCall();
            leader.leave();
            load.awaitAcknowledged(APPENDS);
            leaders[i] = load.longestGapSinceLastCall();
            load.end();
            three.remove(leader);
            three.add(members.join(follower));
        }
        print("gap, nothing happens", usual);
        print("gap, a fourth joins", joins);
        print("gap, a follower leaves", leaves);
        print("gap, the leader leaves", leaders);
        three.forEach(Member::close);
    }

    private static void print(String what, long[] nanos) {
        long[] sorted = nanos.clone();
        Arrays.sort(sorted);
        System.out.printf(
                "%-40s median %7.1f ms, longest %7.1f ms%n",
                what, sorted[sorted.length / 2] / 1e6, sorted[sorted.length - 1] / 1e6);
    }
}
