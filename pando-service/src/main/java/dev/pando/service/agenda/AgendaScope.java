package dev.pando.service.agenda;

import dev.pando.service.Command;
import dev.pando.service.Outbox;
import java.util.UUID;

/** What a {@link StoredAgenda} needs of the service and of the leader, while the handler of a command or a deadline runs. */
public interface AgendaScope {
    /** A command as it is stored. */
    record Encoded(String name, String json) {}

    /** A message as it is stored, and the limit of its outbox. */
    record Message(String outbox, int maxMessages, UUID id, String json) {}

    Encoded encode(Command<?> command);

    <M> Message encode(Outbox<M> outbox, M message);

    /** Returns the time by which a command that is being scheduled is ordered among the others. */
    long dueMsOf(String id, long timeMs);

    void onScheduled(StoredAgenda.Due due);

    /** Notes that the next due command may have changed. */
    void onScheduleChanged();
}
