package dev.pando.host.mux;

import dev.pando.transport.Connection;
import dev.pando.transport.MuxMessage;

/**
 * Sends the heartbeats on a link to a host, and ends the link when the host is unresponsive or the link is unused. TCP
 * backs off during a partition, so a new connection recovers sooner than the old one would. Silence is counted in
 * ticks, so a pause of this process ends no link. Ticks run on the multiplexer's loop; any thread may call the methods.
 */
final class LinkMonitor {
    /** After this many ticks without data, a link gives way to a newer one. */
    static final int QUIET_TICKS = 3;

    private static final int HOST_TICKS_PER_TIMEOUT = 10;
    private static final int CLIENT_TICKS_PER_TIMEOUT = 4;
    private static final int SILENT_TIMEOUTS = 2;
    private static final long MIN_TICK_NANOS = 1_000_000;
    private static final long UNUSED_NANOS = 30_000_000_000L;

    private final MuxContext context;
    private final Link link;
    private final Connection connection;
    private final long tickNanos;
    private final int maxSilentTicks;

    private volatile boolean hasReceived;
    private volatile boolean isQuiet;

    // Used only on the loop.
    private long progress;
    private int silentTicks;
    private long unusedNanos;

    LinkMonitor(MuxContext context, Link link, Connection connection, int electionTimeoutMs) {
        this.context = context;
        this.link = link;
        this.connection = connection;
        int ticksPerTimeout = context.handshake().isHost() ? HOST_TICKS_PER_TIMEOUT : CLIENT_TICKS_PER_TIMEOUT;
        this.tickNanos = Math.max(MIN_TICK_NANOS, electionTimeoutMs * 1_000_000L / ticksPerTimeout);
        this.maxSilentTicks = SILENT_TIMEOUTS * ticksPerTimeout;
    }

    void start() {
        context.loop().schedule(tickNanos, this::tick);
    }

    long tickNanos() {
        return tickNanos;
    }

    void onReceived() {
        if (!hasReceived) {
            hasReceived = true;
        }
    }

    boolean isQuiet() {
        return isQuiet && !hasReceived;
    }

    private void tick() {
        if (link.isEnded()) {
            return;
        }
        context.loop().schedule(tickNanos, this::tick);
        long before = progress;
        progress = connection.transferProgress();
        boolean hasHeard = hasReceived || progress != before;
        silentTicks = hasHeard ? 0 : silentTicks + 1;
        isQuiet = silentTicks >= QUIET_TICKS;
        if (hasHeard) {
            hasReceived = false;
        }
        unusedNanos = link.takeWasUsed() ? 0 : unusedNanos + tickNanos;
        if (silentTicks >= maxSilentTicks) {
            long silentMs = silentTicks * tickNanos / 1_000_000;
            link.lose("No data was received from " + link.remoteAddress() + " for " + silentMs + " ms.");
        } else if (unusedNanos >= UNUSED_NANOS) {
            link.lose("The link to " + link.remoteAddress() + " was unused.");
        } else if (context.handshake().isHost()) {
            link.outbox().send(new MuxMessage.Heartbeat(context.isDiskStalled().getAsBoolean()));
            link.outbox().mark(false);
        } else {
            link.outbox().mark(!hasHeard); // a host sends its clients no heartbeats
        }
    }
}
