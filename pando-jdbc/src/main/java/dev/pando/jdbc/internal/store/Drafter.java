package dev.pando.jdbc.internal.store;

/** A transaction whose statements run on a {@link SharedWriter}. */
public interface Drafter {
    /** Called under the writer's mutex, just before it rolls those statements back. */
    void beforeDrop();
}
