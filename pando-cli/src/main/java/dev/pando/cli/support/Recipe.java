package dev.pando.cli.support;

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
}
