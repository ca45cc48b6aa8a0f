package dev.pando;

/**
 * The state of a group's replica on one {@link Host}.
 *
 * @param name the group's name
 * @param state whether the replica runs
 * @param problem why the replica has failed or is fenced, and what to do; otherwise empty
 * @apiNote Application API.
 */
public record HostedGroup(String name, State state, String problem) {
    /** Whether a replica runs. */
    public enum State {
        /** The replica is being created, is joining, or is repairing its log. */
        STARTING,
        /** {@link Host#member} returns the replica. */
        RUNNING,
        /**
         * The member was closed, and {@link Host#resume} or the host's next start restarts it. If there is a
         * {@link #problem}, the replica is fenced instead: it keeps its data, and runs only once its cluster owns the name.
         */
        STOPPED,
        /** The replica could not start, or a failure stopped it. See {@link Host#resume} and {@link Host#replace}. */
        FAILED
    }
}
