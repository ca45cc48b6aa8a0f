package dev.pando.status;

import dev.pando.transport.Packet;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What a member tells a client about slow queries, in each response to that client's ping. The client uses it to stay
 * with a member that is working on its query, and to explain a timeout. The flags travel among the response's metrics,
 * and are left out if false. A member before 0.5 sends neither.
 *
 * @param isOwnRunning whether a slow query of this client is running
 * @param isThreadHeld whether a slow query of any caller holds the state machine thread
 */
public record SlowQueries(boolean isOwnRunning, boolean isThreadHeld) {
    public static final SlowQueries NONE = new SlowQueries(false, false);

    private static final String OWN_RUNNING = "query.running";
    private static final String THREAD_HELD = "query.holdsThread";

    public static SlowQueries of(Packet.StatusReply status) {
        Map<String, Long> metrics = status.vitals().figures();
        return new SlowQueries(metrics.containsKey(OWN_RUNNING), metrics.containsKey(THREAD_HELD));
    }

    public Packet.StatusReply addTo(Packet.StatusReply status) {
        if (equals(NONE)) {
            return status;
        }
        Map<String, Long> metrics = new LinkedHashMap<>(status.vitals().figures());
        if (isOwnRunning) {
            metrics.put(OWN_RUNNING, 1L);
        }
        if (isThreadHeld) {
            metrics.put(THREAD_HELD, 1L);
        }
        return new Packet.StatusReply(
                status.requestId(),
                status.cluster(),
                status.self(),
                status.term(),
                status.leader(),
                status.commitIndex(),
                status.appliedIndex(),
                status.lastIndex(),
                status.canCommit(),
                status.configurationIndex(),
                status.level(),
                status.members(),
                status.machines(),
                status.obstacle(),
                new Packet.Vitals(metrics, status.vitals().events()));
    }
}
