package dev.pando.runtime.append;

import dev.pando.runtime.session.Session;
import java.util.Collection;

/** Sends the results of commands to the clients that are connected to this member. Called on the node's event loop. */
public interface CommandResultSource {
    /** Starts sending the results of this session's commands. */
    void watch(long session);

    /** Stops sending the results of these sessions' commands. */
    void unwatch(Collection<Long> sessions);

    /** Sends the results of committed commands again, because their client retried them. */
    void resend(long session, Session.Run committed);
}
