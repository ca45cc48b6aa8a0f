package dev.pando.campaigns.recovery;

import dev.pando.testkit.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The firewalls that the operator has put between the members' machines. Clients reach both sides. The oracle asks here
 * whether two members could have met.
 */
final class Firewalls {
    private final World world;

    /** When each link's latest block ends, by the pair of hosts. */
    private final Map<Set<String>, Long> endNanos = new HashMap<>();

    private long lastEndNanos;

    Firewalls(World world) {
        this.world = world;
    }

    /** Blocks the link between two machines for a while, or permanently if {@code nanos} is {@link Node#NEVER}. */
    void block(Node one, Node other, long nanos) {
        String from = one.machine.host();
        String to = other.machine.host();
        long untilNanos = nanos == Node.NEVER ? Node.NEVER : world.nowNanos() + nanos;
        endNanos.merge(Set.of(from, to), untilNanos, Math::max);
        lastEndNanos = Math.max(lastEndNanos, untilNanos);
        world.network().cutBoth(from, to);
        if (nanos != Node.NEVER) {
            world.time().schedule(nanos, () -> {
                world.network().heal(from, to);
                world.network().heal(to, from);
            });
        }
    }

    boolean areAllOpenSince(long nanos) {
        return lastEndNanos < nanos;
    }

    boolean isOpenSince(Node one, Node other, long nanos) {
        return one == other || endNanos.getOrDefault(Set.of(one.machine.host(), other.machine.host()), 0L) < nanos;
    }
}
