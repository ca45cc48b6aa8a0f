package dev.pando.cli.support;

/** A kind of state machine that the CLI serves and uses. */
public enum Recipe {
    MAP("map", "--map", "pando/map", "ReplicatedMap"),
    LOCKS("lock table", "--locks", "pando/lock", "ReplicatedLock"),
    QUEUE("queue", "--queue", "pando/queue", "ReplicatedQueue"),
    COUNTER("counter", "--counter", "pando/counter", "ReplicatedCounter");

    public final String noun;
    public final String flag;

    /** The kind in the cluster's catalog. */
    public final String kind;

    public final String className;

    Recipe(String noun, String flag, String kind, String className) {
        this.noun = noun;
        this.flag = flag;
        this.kind = kind;
        this.className = className;
    }
}
