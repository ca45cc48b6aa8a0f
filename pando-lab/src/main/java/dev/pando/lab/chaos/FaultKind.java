package dev.pando.lab.chaos;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** The kinds of faults that {@code --faults} selects from. */
enum FaultKind {
    /** One member, a majority or all are killed with SIGKILL and restarted. */
    KILL,
    /** Members are paused with SIGSTOP for up to ten election timeouts. */
    PAUSE,
    /** Each member in turn is shut down gracefully and restarted. */
    RESTART,
    /** A member joins, and one leaves. */
    MEMBERSHIP,
    /** A member loses its data and is replaced. */
    REPLACE,
    /** Traffic between some members is blocked, in one direction or both. */
    PARTITION,
    /** Packets from some members are delayed, or lost and retransmitted. */
    SLOW,
    /** Some members' disks are filled up. */
    FULL_DISK,
    /** Some members' wall clocks jump, and later jump back. */
    CLOCK_JUMP,
    /** The certificate authority is rotated. */
    AUTHORITY,
    /** Like {@link #MEMBERSHIP}, but hosts are killed while replicas move. Applies only to hosts. */
    INTERRUPTED_MOVE,
    /** Like {@link #INTERRUPTED_MOVE}, but the host that is killed is the controller. */
    CONTROLLER_KILL;

    /** The kinds that apply to a cluster with or without shards. */
    static Set<FaultKind> applicable(boolean isSharded) {
        return isSharded
                ? EnumSet.allOf(FaultKind.class)
                : EnumSet.complementOf(EnumSet.of(INTERRUPTED_MOVE, CONTROLLER_KILL));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
