package dev.pando.campaigns.explore;

/**
 * Encodes an action on one member, such as a message delivery or a crash, as an int that holds a kind and an argument.
 * The same action on the same member state always has the same result, so results can be cached by that int.
 */
final class Action {
    private static final int ARGUMENT_BITS = 26;
    private static final Kind[] KINDS = Kind.values();

    private Action() {}

    enum Kind {
        /** A message is delivered. The argument is the message's number. */
        DELIVER,
        /** Like {@link #DELIVER}, after the member has received nothing for an election timeout. */
        DELIVER_LATE,
        /**
         * An election timeout passes and the member campaigns. A leader that received no responses steps down first.
         */
        CAMPAIGN,
        /** A heartbeat is due. */
        HEARTBEAT,
        PROPOSE,
        /** A read begins on the leader, which confirms its leadership with a round of heartbeats. */
        READ,
        /** A read begins on a leader that has no successor yet, as a lease guarantees. */
        LEASE_READ,
        /** A read begins on a follower, whose request reaches the leader. The argument pairs its term with it. */
        FORWARDED_READ,
        /** Another member is reported unreachable. The argument is that member. */
        UNREACHABLE,
        /** The disk completes pending writes. The argument is how many, oldest first. */
        FINISH_WRITES,
        FINISH_LOAD,
        /** The member takes a snapshot and compacts its log up to it. */
        COMPACT,
        /** A fetched snapshot arrives. The argument is the number of the log that it covers. */
        FETCH,
        /**
         * The member crashes and loses all non-durable state. The argument says how much of the oldest pending write
         * survives (see {@link MemberStep#crash}).
         */
        CRASH,
        FOUND,
        /** Adds a learner. The argument is the member to add. */
        ADD_LEARNER,
        /** Removes a member. The argument is the member to remove. */
        REMOVE,
        /** Removes two members at once. The argument is the pair. */
        REMOVE_TWO,
        /** The first of a pair becomes a voter, and the second is removed. */
        SWAP,
        /** The first of a pair becomes a voter, and the second a read replica. */
        EXCHANGE
    }

    @SuppressWarnings("EnumOrdinal") // only used in memory, never persisted or sent
    static int of(Kind kind, int argument) {
        return kind.ordinal() << ARGUMENT_BITS | argument;
    }

    /** Encodes a member or a term, and then a member, as one argument. */
    static int pair(int first, int second) {
        return first * Bounds.MOST_MEMBERS + second;
    }

    static int first(int pair) {
        return pair / Bounds.MOST_MEMBERS;
    }

    static int second(int pair) {
        return pair % Bounds.MOST_MEMBERS;
    }

    static Kind kind(int action) {
        return KINDS[action >>> ARGUMENT_BITS];
    }

    static int argument(int action) {
        return action & ((1 << ARGUMENT_BITS) - 1);
    }
}
