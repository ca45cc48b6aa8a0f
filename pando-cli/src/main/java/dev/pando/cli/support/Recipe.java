package dev.pando.cli.support;

import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import java.util.Arrays;
import java.util.Optional;

/** The recipes, which are the state machines that come with Pando, and the words that the CLI uses for each. */
public enum Recipe {
    MAP("map", "--map", "pando/map", "ReplicatedMap"),
    LOCKS("lock table", "--locks", "pando/lock", "ReplicatedLock"),
    QUEUE("queue", "--queue", "pando/queue", "ReplicatedQueue"),
    COUNTER("counter", "--counter", "pando/counter", "ReplicatedCounter");

    /** What messages call a state machine of this kind. */
    public final String noun;

    /** The option that takes such a state machine's name. */
    public final String flag;

    /** The kind that members report for such a state machine in their status. */
    public final String kind;

    /** The library's class, for messages that explain how to register the recipe in Java. */
    public final String className;

    Recipe(String noun, String flag, String kind, String className) {
        this.noun = noun;
        this.flag = flag;
        this.kind = kind;
        this.className = className;
    }

    /** Returns the recipe of a kind; empty if the state machine is an application's own. */
    public static Optional<Recipe> ofKind(String kind) {
        return Arrays.stream(values())
                .filter(recipe -> recipe.kind.equals(kind))
                .findAny();
    }

    public RaftOptions register(RaftOptions options, String name) {
        return switch (this) {
            case MAP -> ReplicatedMap.register(options, name);
            case LOCKS -> ReplicatedLock.register(options, name);
            case QUEUE -> ReplicatedQueue.register(options, name);
            case COUNTER -> ReplicatedCounter.register(options, name);
        };
    }
}
