package dev.pando;

import java.util.List;

/**
 * What {@link Groups#rebalance} or {@link Groups#drain} did, or would do in a dry run.
 *
 * @param steps in the order in which they completed
 * @param warnings a sentence for each group that was left as it is because of its trouble, for each host that was
 *     passed over, and for each drained host that is unknown
 * @apiNote Application API.
 */
public record RebalanceReport(List<Step> steps, List<String> warnings) {
    public RebalanceReport {
        steps = List.copyOf(steps);
        warnings = List.copyOf(warnings);
    }

    /** What a step does. */
    public enum Action {
        /** Moves a voter to another host. */
        MOVE,
        /** Replaces a voter that its host has lost by a new one on the same host. */
        REPLACE,
        /** Removes a replica that has no vote. */
        REMOVE,
        /** Transfers leadership. */
        TRANSFER
    }

    /**
     * One change to a group.
     *
     * @param from the address of the host that had the replica or the leader
     * @param to the address of the host that has it afterwards; empty for {@link Action#REMOVE}
     */
    public record Step(Action action, String group, String from, String to) {
        /** Describes the step, for example as "move orders from a:10240 to b:10240". */
        @Override
        public String toString() {
            return switch (action) {
                case MOVE -> "move " + group + " from " + from + " to " + to;
                case REPLACE -> "replace the lost replica of " + group + " on " + to;
                case REMOVE -> "remove the non-voting replica of " + group + " from " + from;
                case TRANSFER -> "transfer leadership of " + group + " from " + from + " to " + to;
            };
        }
    }
}
