package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.LockHolder;
import dev.pando.recipes.ReplicatedLock;
import java.util.ArrayList;
import java.util.List;

/** Three locks a round: one held, one renewed and one released. */
final class LockSample implements RecipeSample {
    private static final String NAME = "locks";
    private static final int MAX_LOCKS = 30;

    private final List<String> held = new ArrayList<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        return ReplicatedLock.register(options, NAME);
    }

    @Override
    public void write(Member member, int round) {
        ReplicatedLock locks = ReplicatedLock.of(member, NAME);
        String kept = name(3 * round);
        held.add(line(kept, locks.tryLock(kept, "keeper", HOUR_MS).holder()));
        String renewed = name(3 * round + 1);
        locks.renew(renewed, locks.tryLock(renewed, "renewer", HOUR_MS).holder().token(), 2 * HOUR_MS);
        held.add(line(renewed, locks.holder(renewed).orElseThrow()));
        String released = name(3 * round + 2);
        locks.unlock(
                released, locks.tryLock(released, "releaser", HOUR_MS).holder().token());
    }

    @Override
    public List<String> acknowledged() {
        return held;
    }

    @Override
    public List<String> read(Member member) {
        ReplicatedLock locks = ReplicatedLock.of(member, NAME);
        List<String> lines = new ArrayList<>();
        for (int number = 0; number < MAX_LOCKS; number++) {
            String name = name(number);
            locks.holder(name).ifPresent(holder -> lines.add(line(name, holder)));
        }
        return lines;
    }

    private static String name(int number) {
        return "lock-" + number;
    }

    static String line(String name, LockHolder holder) {
        return name + ": owner " + holder.owner() + ", token " + holder.token() + ", expiry " + holder.expiresAtMs();
    }
}
