package dev.pando.runtime.context;

import dev.pando.core.CoreOptions;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.format.MachineKinds;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.NodeOptions;
import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * A node's settings: the member's options, converted to the units and limits that the runtime uses. Immutable.
 *
 * @param core the Raft core's timing and limits
 * @param highestLevel the highest protocol level that the member supports, capped by {@code maxProtocolLevel}
 * @param wantedLevel the protocol level that the kinds of the member's state machines ask for
 * @param allowedLevel see {@link Environment#allowedLevel}
 */
public record NodeConfig(
        NodeOptions options, CoreOptions core, int highestLevel, int wantedLevel, IntSupplier allowedLevel) {
    /** The id of the only Raft group that a member runs. */
    public static final long GROUP = 0;

    /** Ticks per election timeout. The heartbeat interval is a tenth of the election timeout. */
    private static final int ELECTION_TICKS = 20;

    /** Creates the settings of a member that has no state machine of the application's own. */
    public NodeConfig(NodeOptions options, CoreOptions core, int highestLevel) {
        this(options, core, highestLevel, ProtocolLevel.BASELINE, () -> highestLevel);
    }

    public static NodeConfig from(NodeOptions options, Environment environment) {
        CoreOptions bounds = environment.bounds();
        CoreOptions core = new CoreOptions(
                Math.max(1, options.electionTimeoutMs() / ELECTION_TICKS),
                ELECTION_TICKS,
                ELECTION_TICKS / 10,
                bounds.maxAppendBytes(),
                bounds.maxInflightMessages(),
                bounds.maxInflightBytes(),
                bounds.maxUncommittedBytes(),
                bounds.cacheBytes(),
                bounds.preVote());
        int known = environment.highestLevel();
        int cap = options.maxProtocolLevel();
        int highest = cap == 0 ? known : Math.min(known, cap);
        int wantedByKinds = MachineKinds.wantedLevel(
                options.machines().stream().map(spec -> spec.type().kind()));
        int base = environment.baseLevel();
        int wanted = base < ProtocolLevel.BASELINE ? base : Math.max(base, wantedByKinds);
        return new NodeConfig(options, core, highest, wanted, environment::allowedLevel);
    }

    /** Returns the protocol level that the cluster reaches by itself, if the other members support a given one. */
    public int automaticLevel(int supported) {
        int level = Math.min(wantedLevel, Math.min(highestLevel, supported));
        if (level > ProtocolLevel.BASELINE) {
            level = Math.min(level, allowedLevel.getAsInt());
        }
        return Math.max(level, levelForWrites());
    }

    /** The protocol level below which a leader accepts no write: the baseline, except in the simulator. */
    public int levelForWrites() {
        return Math.min(wantedLevel, ProtocolLevel.BASELINE);
    }

    /** Whether this member is a witness. A member whose data directory records the other role does not start. */
    public boolean isWitness() {
        return options.isWitness();
    }

    public int maxEntryBytes() {
        return options.maxEntryBytes();
    }

    public int electionTicks() {
        return core.electionTicks();
    }

    /** The election timeout, rounded to whole ticks. */
    public int electionTimeoutMs() {
        return core.electionTicks() * core.tickMs();
    }

    public long electionTimeoutNanos() {
        return electionTimeoutMs() * 1_000_000L;
    }

    public long tickNanos() {
        return core.tickMs() * 1_000_000L;
    }

    public long appendTimeoutMs() {
        return Timeouts.toMillis(options.appendTimeout());
    }

    public long joinTimeoutMs() {
        return Timeouts.toMillis(options.joinTimeout());
    }

    /** How long a leader waits before it removes an unresponsive member; 0 for never. */
    public long removeUnresponsiveMs() {
        Duration after = options.removeSilentAfter();
        return after == null ? 0 : Math.max(Timeouts.toMillis(after), 10L * options.electionTimeoutMs());
    }

    /** How fast stored data is scanned for corruption; 0 to disable scrubbing. */
    public long scrubBytesPerSecond() {
        return options.isEphemeral() ? 0 : options.scrubBytesPerSecond();
    }
}
