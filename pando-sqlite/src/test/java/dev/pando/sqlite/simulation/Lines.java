package dev.pando.sqlite.simulation;

import java.util.List;

/** The ledger's rows, as a handler sees them in either store. */
interface Lines {
    Line last() throws Exception;

    List<Line> all() throws Exception;

    /** @param paddingBytes enlarges the change */
    void add(Line line, int paddingBytes) throws Exception;
}
