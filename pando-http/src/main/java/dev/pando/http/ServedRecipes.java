package dev.pando.http;

import dev.pando.Member;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedQueue;
import java.util.List;
import java.util.Optional;

/** The names of the lock table, queues and counters that a server exposes. */
record ServedRecipes(Optional<String> locks, List<String> queues, List<String> counters) {
    static final ServedRecipes NONE = new ServedRecipes(Optional.empty(), List.of(), List.of());

    ServedRecipes {
        queues = List.copyOf(queues);
        counters = List.copyOf(counters);
    }

    /** Returns the recipes that a host's replica has. */
    ServedRecipes registeredWith(Member member) {
        return new ServedRecipes(
                locks.filter(name -> isRegistered(() -> ReplicatedLock.of(member, name))),
                queues.stream()
                        .filter(name -> isRegistered(() -> ReplicatedQueue.of(member, name)))
                        .toList(),
                counters.stream()
                        .filter(name -> isRegistered(() -> ReplicatedCounter.of(member, name)))
                        .toList());
    }

    static boolean isRegistered(Runnable lookUp) {
        try {
            lookUp.run();
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
