package dev.pando.jdbc.internal.store;

import java.sql.SQLException;

/** A transaction whose statements run on a {@link SharedWriter}. */
public interface Drafter {
    /** Called under the writer's mutex, just before it rolls those statements back. */
    void beforeDrop();

    /** Called now and then while another thread has the connection. Throws to end the wait. */
    void whileWaiting(long waitedNanos) throws SQLException;
}
