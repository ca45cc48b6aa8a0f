package dev.pando.http.context;

import dev.pando.Member;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedQueue;
import dev.pando.service.tools.JsonService;
import java.util.List;

/**
 * The names of the lock tables, queues and counters that a server exposes. Each is a recipe: a built-in state machine
 * that the application has registered under that name. Immutable.
 *
 * @param services the application's services that the server exposes
 */
public record ServedRecipes(
        List<String> locks, List<String> queues, List<String> counters, List<JsonService> services) {
    public static final ServedRecipes NONE = new ServedRecipes(List.of(), List.of(), List.of(), List.of());

    public ServedRecipes {
        locks = List.copyOf(locks);
        queues = List.copyOf(queues);
        counters = List.copyOf(counters);
        services = List.copyOf(services);
    }

    /** Returns those of the recipes that a replica has. A host's groups need not all have the same ones. */
    public ServedRecipes registeredWith(Member member) {
        return new ServedRecipes(
                locks.stream()
                        .filter(name -> isRegistered(() -> ReplicatedLock.of(member, name)))
                        .toList(),
                queues.stream()
                        .filter(name -> isRegistered(() -> ReplicatedQueue.of(member, name)))
                        .toList(),
                counters.stream()
                        .filter(name -> isRegistered(() -> ReplicatedCounter.of(member, name)))
                        .toList(),
                services.stream()
                        .filter(service -> isRegistered(() -> service.on(member)))
                        .toList());
    }

    /** Runs the look-up of a recipe, which throws if the member lacks it, and returns whether that succeeded. */
    public static boolean isRegistered(Runnable lookUp) {
        try {
            lookUp.run();
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns the error for a request that selects a map or lock table that is not among the served ones. */
    public static ProblemException notServed(String noun, String selector, String name) {
        return new ProblemException(
                Problem.NOT_SERVED,
                "The " + noun + " '" + ClientText.brief(name) + "' is not served here. Select another with ?" + selector
                        + "=NAME, or start every member or host with --" + selector + " NAME.");
    }
}
