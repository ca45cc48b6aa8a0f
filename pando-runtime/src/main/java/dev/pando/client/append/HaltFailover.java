package dev.pando.client.append;

import dev.pando.MachineHaltedException;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.internal.loop.EventLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a state machine has halted on one member or on all. After a member reports a halt, the client fails
 * over. It tries the addresses in turn, so once it is back at a member that has reported the halt, every other member
 * has reported it too or is unreachable. Runs on the client's event loop.
 */
final class HaltFailover {
    /** The least time that the client stays with a member that reported a halt, so that other commands complete. */
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How long the finding that all members have halted holds. One of them may have been fixed since. */
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final EventLoop loop;
    private final FailoverConnection link;

    /** By state machine id. */
    private final Map<Integer, Reports> halts = new HashMap<>();

    private EventLoop.@Nullable Timer timer;

    /** The reports about one state machine. */
    private static final class Reports {
        private final Set<String> addresses = new HashSet<>();

        /** Members may have halted at different entries. */
        private final Set<Long> indexes = new HashSet<>();

        private boolean isFromThisConnection;
        private boolean isEverywhere;
        private long foundNanos;
    }

    HaltFailover(EventLoop loop, FailoverConnection link) {
        this.loop = loop;
        this.link = link;
    }

    /** Records the connected member's report. Returns true if no member is left to try. */
    boolean isHaltedEverywhere(int machine, MachineHaltedException halt) {
        Reports reports = halts.get(machine);
        if (reports == null
                || (reports.isEverywhere
                        && (!reports.indexes.contains(halt.index())
                                || loop.nanoTime() - reports.foundNanos > EXPIRY_NANOS))) {
            reports = new Reports();
            halts.put(machine, reports);
        }
        reports.indexes.add(halt.index());
        if (!reports.isEverywhere && !reports.isFromThisConnection) {
            reports.isFromThisConnection = true;
            reports.foundNanos = loop.nanoTime();
            reports.isEverywhere =
                    !reports.addresses.add(Objects.requireNonNull(link.peer()).address());
        }
        if (!reports.isEverywhere && timer == null) {
            failOverLater(loop.nanoTime(), String.valueOf(halt.getMessage()));
        }
        return reports.isEverywhere;
    }

    private void failOverLater(long reportedNanos, String why) {
        timer = loop.schedule(DELAY_NANOS, () -> {
            timer = null;
            if (link.shouldDelayFailover(reportedNanos)) {
                failOverLater(reportedNanos, why);
            } else {
                link.failOver(why);
            }
        });
    }

    /** Records that the connected member's state machine applied a command. */
    void applied(int machine) {
        if (!halts.isEmpty()) {
            halts.remove(machine);
        }
    }

    void onDisconnected() {
        for (Reports reports : halts.values()) {
            reports.isFromThisConnection = false;
        }
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
