package dev.pando.sqlite.simulation;

import dev.pando.service.Agenda;
import java.util.List;
import java.util.Optional;

/** The ledger's rows, as a handler sees them in either store. */
interface Lines {
    Line last() throws Exception;

    List<Line> all() throws Exception;

    /** Returns an empty value if the store has none. */
    default Optional<Agenda> agenda() {
        return Optional.empty();
    }

    /** @param paddingBytes enlarges the change */
    void add(Line line, int paddingBytes) throws Exception;
}
