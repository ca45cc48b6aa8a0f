package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedCounter;
import java.util.List;

/** A counter whose value needs more than 32 bits. */
final class CounterSample implements RecipeSample {
    private static final String NAME = "counter";

    private long value;

    @Override
    public RaftOptions register(RaftOptions options) {
        return ReplicatedCounter.register(options, NAME);
    }

    @Override
    public void write(Member member, int round) {
        ReplicatedCounter counter = ReplicatedCounter.of(member, NAME);
        counter.compareAndSet(value, value - 17);
        counter.incrementAndGet();
        value = counter.add(0x0102_0304_0506L);
    }

    @Override
    public List<String> acknowledged() {
        return List.of("counter " + value);
    }

    @Override
    public List<String> read(Member member) {
        return List.of("counter " + ReplicatedCounter.of(member, NAME).get());
    }
}
