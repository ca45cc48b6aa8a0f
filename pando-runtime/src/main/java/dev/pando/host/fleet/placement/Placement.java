package dev.pando.host.fleet.placement;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where one group is. Hosts are identified by their addresses.
 *
 * @param voters the hosts of its voters
 * @param leader one of those, or null
 * @param prepared other hosts that already have a copy of its data, to which a move is cheap
 * @param barred other hosts that cannot take a voter
 * @param mobility which of its voters the planners may move
 */
public record Placement(
        String group,
        List<String> voters,
        @Nullable String leader,
        List<String> prepared,
        List<String> barred,
        Mobility mobility) {
    /** Describes a group that only counts towards its hosts' loads. */
    public static Placement fixed(String group, List<String> voters, @Nullable String leader) {
        return new Placement(group, voters, leader, List.of(), List.of(), Mobility.FIXED);
    }

    /** Which changes the planners may make to a group. Its replicas count towards their hosts' loads in any case. */
    public enum Mobility {
        FREE,
        /** Only voters on drained hosts move. */
        DRAIN_ONLY,
        FIXED
    }
}
