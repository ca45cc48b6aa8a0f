package dev.pando.core.membership;

import java.util.Objects;

/**
 * A membership change for one member. Changes are idempotent: one that is already in effect succeeds, and adding an
 * existing member leaves its role unchanged.
 *
 * @apiNote Application API.
 */
public sealed interface Change {
    /** Returns the member that this change affects. */
    MemberId member();

    /**
     * Adds a learner, which receives the log. The leader promotes it to a voter once it has caught up (§4.2.1).
     *
     * @param server a member that is running at that address and asking to join
     */
    record AddLearner(Server server) implements Change {
        public AddLearner {
            Objects.requireNonNull(server, "server");
        }

        @Override
        public MemberId member() {
            return server.id();
        }
    }

    /**
     * Adds a read replica, which receives the log, does not vote and is never promoted automatically.
     *
     * @param server a member that is running at that address and asking to join
     */
    record AddReplica(Server server) implements Change {
        public AddReplica {
            Objects.requireNonNull(server, "server");
        }

        @Override
        public MemberId member() {
            return server.id();
        }
    }

    /** Makes a read replica or a learner a voter. The leader promotes learners automatically once they catch up. */
    record Promote(MemberId member) implements Change {
        public Promote {
            Objects.requireNonNull(member, "member");
        }
    }

    /** Makes a voter (including the leader, §4.2.2) or a learner a read replica. */
    record Demote(MemberId member) implements Change {
        public Demote {
            Objects.requireNonNull(member, "member");
        }
    }

    /** Removes a member, which may be the leader (§4.2.2). Its id cannot be used again. */
    record Remove(MemberId member) implements Change {
        public Remove {
            Objects.requireNonNull(member, "member");
        }
    }
}
