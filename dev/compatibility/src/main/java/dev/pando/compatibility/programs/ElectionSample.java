package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.ElectionListener;
import dev.pando.recipes.LeaderElection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;

/** One election a round, whose winner still leads when the writer is killed. */
final class ElectionSample implements RecipeSample {
    private static final String NAME = "elections";
    private static final int MAX_ELECTIONS = 10;

    private final List<String> leaders = new ArrayList<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        return LeaderElection.register(options, NAME);
    }

    @Override
    public void write(Member member, int round) throws InterruptedException {
        LeaderElection elections = LeaderElection.of(member, NAME);
        CountDownLatch elected = new CountDownLatch(1);
        ElectionListener listener = new ElectionListener() {
            @Override
            public void elected(long token) {
                elected.countDown();
            }

            @Override
            public void deposed() {
                // The lease outlasts the process.
            }
        };
        elections.run(name(round), "candidate-" + round, HOUR_MS, listener, Executors.newCachedThreadPool());
        elected.await();
        leaders.add(LockSample.line(name(round), elections.leader(name(round)).orElseThrow()));
    }

    @Override
    public List<String> acknowledged() {
        return leaders;
    }

    @Override
    public List<String> read(Member member) {
        LeaderElection elections = LeaderElection.of(member, NAME);
        List<String> lines = new ArrayList<>();
        for (int number = 0; number < MAX_ELECTIONS; number++) {
            String name = name(number);
            elections.leader(name).ifPresent(leader -> lines.add(LockSample.line(name, leader)));
        }
        return lines;
    }

    private static String name(int number) {
        return "election-" + number;
    }
}
