package dev.pando.jdbc.internal.store;

/** A transaction whose statements run on a {@link DriverStore}'s writing connection. */
public interface Drafter {
    /** Called under the store's mutex, just before the store rolls those statements back. */
    void beforeDrop();
}
