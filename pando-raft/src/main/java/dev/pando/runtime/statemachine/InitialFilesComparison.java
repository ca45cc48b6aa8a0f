package dev.pando.runtime.statemachine;

import dev.pando.internal.loop.EventLoop;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Halts a follower's state machine that has started from other {@link InitialFiles} than the leader's. Members compare
 * only sizes, because stores write random ids and timestamps even into an empty database. The public methods run on
 * the node's loop.
 */
public final class InitialFilesComparison {
    /** Followed by the id of a state machine. */
    private static final String PREFIX = "health.initialBytes.";

    /** Keeps a status within its limit. */
    private static final int MAX_MACHINES = 64;

    /** The difference that two versions of a schema may cause, in addition to a factor of two. */
    private static final long SCHEMA_BYTES = 1 << 20;

    private final EventLoop loop;
    private final HostedMachines machines;
    private final Map<Integer, Long> sizes;
    private final BooleanSupplier isReplaying;
    private final Runnable publishHalts;

    InitialFilesComparison(
            EventLoop loop, HostedMachines machines, BooleanSupplier isReplaying, Runnable publishHalts) {
        this.loop = loop;
        this.machines = machines;
        this.sizes = machines.lifecycle().initialFiles().sizes();
        this.isReplaying = isReplaying;
        this.publishHalts = publishHalts;
    }

    /** Adds the sizes to the metrics of the leader's status. */
    public void addMetrics(Map<String, Long> metrics) {
        sizes.entrySet().stream()
                .limit(MAX_MACHINES)
                .forEach(size -> metrics.put(PREFIX + size.getKey(), size.getValue()));
    }

    public void compareWith(Map<String, Long> leaderMetrics) {
        if (sizes.isEmpty() || isReplaying.getAsBoolean()) {
            return; // a joining member may yet receive a checkpoint
        }
        sizes.forEach((id, ownBytes) -> {
            long leaderBytes = leaderMetrics.getOrDefault(PREFIX + id, ownBytes);
            if (differ(ownBytes, leaderBytes)) {
                loop.execute(() -> halt(id, ownBytes, leaderBytes));
            }
        });
    }

    private static boolean differ(long one, long other) {
        long smaller = Math.min(one, other);
        long limit = smaller == 0 ? 0 : 2 * smaller + SCHEMA_BYTES;
        return Math.max(one, other) > limit;
    }

    private void halt(int id, long ownBytes, long leaderBytes) {
        if (!sizes.containsKey(id) || machines.state() == null) {
            return;
        }
        machines.haltWithoutState(
                id,
                "has started from other files than on the leader. Its factory wrote " + ownBytes
                        + " bytes to the empty directory here, and " + leaderBytes
                        + " bytes there. Give all members the same factory, and restart them." + InitialFiles.REMEDY,
                null);
        machines.drop(id);
        publishHalts.run();
    }
}
