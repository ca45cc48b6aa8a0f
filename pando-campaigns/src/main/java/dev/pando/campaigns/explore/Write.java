package dev.pando.campaigns.explore;

import dev.pando.core.Ready.Persist;
import dev.pando.core.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pending disk write, and the messages to send once it is durable.
 *
 * @param persist the data to write, or null if the messages only wait for earlier writes
 * @param covered if the write replaces the member's log with a snapshot, the id of the log that the snapshot covers;
 *     otherwise {@link Logs#EMPTY}
 */
record Write(@Nullable Persist persist, int covered, List<Message> messages) {}
