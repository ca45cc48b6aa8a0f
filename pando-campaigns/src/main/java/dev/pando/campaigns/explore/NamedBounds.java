package dev.pando.campaigns.explore;

/** Predefined {@link Bounds} for the model checker, each small enough to be explored exhaustively. */
public enum NamedBounds {
    /** Three voters, one term, one entry. Messages can be reordered and duplicated. */
    REPETITION(start(Start.FORMED, Network.REPEATING, 3).terms(1).entries(1)),

    /** Three voters with pre-vote, two campaigns in total, one term, one entry. */
    PRE_VOTES(start(Start.FORMED, Network.ORDERED, 3).terms(1).entries(1).preVotes(2)),

    /** An established leader, one more term, one entry. Messages can be reordered. */
    ANY_ORDER(start(Start.LED, Network.UNORDERED, 3).terms(1).entries(1)),

    /** One member is joined by a second, and then either may leave. One term, one crash, slow disks. */
    ONE_TO_TWO_TO_ONE(start(Start.JOINING, Network.ORDERED, 2)
            .terms(1)
            .crashes(1)
            .heartbeats(1)
            .changes(2)
            .slowDisk()),

    /** One voter and a read replica swap roles twice by joint consensus. Two more terms, one crash, slow disks. */
    ONE_TO_ONE(start(Start.REPLICATED, Network.ORDERED, 2)
            .terms(2)
            .crashes(1)
            .jointChanges(2)
            .slowDisk()),

    /**
     * Two voters, either of which (including the leader) is replaced with a read replica by joint consensus. One more
     * term, one crash.
     */
    SWAP(start(Start.REPLICATED, Network.ORDERED, 3).terms(1).crashes(1).jointChanges(1)),

    /** Three voters, any two of which (including the leader) are removed at once by joint consensus. One more term. */
    THREE_TO_ONE_AT_ONCE(start(Start.LED, Network.ORDERED, 3).terms(1).jointChanges(1)),

    /**
     * Three voters with a leader, one more term, one entry, and one compaction, after which a lagging member may fetch
     * the snapshot.
     */
    COMPACTION(start(Start.LED, Network.ORDERED, 3).terms(1).entries(1).compactions(1)),

    /** A leader and a joining member, one compaction of either log, one entry, one more term, one crash, slow disks. */
    JOINING_BY_SNAPSHOT(start(Start.JOINING, Network.ORDERED, 2)
            .terms(1)
            .entries(1)
            .changes(1)
            .compactions(1)
            .crashes(1)
            .slowDisk()),

    /** A leader that announces its durable index, one entry, one heartbeat, one crash, one read, slow disks. */
    ANNOUNCED_READS(start(Start.LED, Network.ORDERED, 3)
            .entries(1)
            .heartbeats(1)
            .crashes(1)
            .slowDisk()
            .announcements()
            .reads()),
    /** Leaders that announce their durable indexes, one more term, one entry, one read. */
    ANNOUNCED_ELECTIONS(start(Start.LED, Network.ORDERED, 3)
            .terms(1)
            .entries(1)
            .announcements()
            .reads()),
    /** {@link #SWAP} in one term, with announcements, one entry and one read. */
    ANNOUNCED_SWAP(start(Start.REPLICATED, Network.ORDERED, 3)
            .entries(1)
            .jointChanges(1)
            .announcements()
            .reads()),
    /** {@link #SWAP} without a crash, but with announcements. */
    ANNOUNCED_SWAP_AND_ELECTION(
            start(Start.REPLICATED, Network.ORDERED, 3).terms(1).jointChanges(1).announcements()),
    /** The diverged logs of {@link #FIGURE_3_7}, one more term, announcements, slow disks. */
    ANNOUNCED_DIVERGED_LOGS(start(Start.UNEQUAL_LOGS, Network.ORDERED, 3)
            .terms(1)
            .bytesPerRequest(1)
            .slowDisk()
            .announcements()),
    /** Figure 3.7 of the Raft dissertation (figure 8 of the paper): diverged logs, and two more terms. */
    FIGURE_3_7(start(Start.UNEQUAL_LOGS, Network.ORDERED, 3).terms(2).bytesPerRequest(1)),

    /** An established leader, one more term, one entry, one crash, slow disks. */
    SLOW_DISKS(
            start(Start.LED, Network.ORDERED, 3).terms(1).entries(1).crashes(1).slowDisk()),

    /** Two voters with a leader, a third member that joins, two changes in total, one more term. */
    TWO_TO_THREE(start(Start.JOINING, Network.ORDERED, 3).terms(1).changes(2)),

    /** Three voters, any two of which (including the leader) are removed one at a time. One more term. */
    THREE_TO_ONE(start(Start.LED, Network.ORDERED, 3).terms(1).changes(2).takesMinutes()),

    /** Three voters, two terms, one entry. */
    ELECTIONS(start(Start.FORMED, Network.ORDERED, 3).terms(2).entries(1)),

    /** An established leader, one more term, one entry, one crash, one heartbeat. */
    REPLICATION(start(Start.LED, Network.ORDERED, 3)
            .terms(1)
            .entries(1)
            .crashes(1)
            .heartbeats(1)
            .takesMinutes()),

    /** {@link #FIGURE_3_7} with slow disks. */
    SLOW_FIGURE_3_7(start(Start.UNEQUAL_LOGS, Network.ORDERED, 3)
            .terms(2)
            .bytesPerRequest(1)
            .slowDisk()
            .takesMinutes()),

    /**
     * Three voters, two terms, one crash, and one message loss that is reported to the sender (unreported losses are
     * unlimited). There are three entries: one proposal and the leaders' no-op entries.
     */
    CRASH_AND_LOSS(start(Start.FORMED, Network.ORDERED, 3)
            .terms(2)
            .entries(1)
            .crashes(1)
            .losses(1)
            .takesMinutes()),

    /** An established leader, one more term, three proposed entries. */
    THREE_ENTRIES(start(Start.LED, Network.ORDERED, 3).terms(1).entries(3).takesMinutes());

    @SuppressWarnings("ImmutableEnumChecker") // Bounds is an immutable record
    private final Bounds bounds;

    private final boolean isQuick;

    NamedBounds(Builder builder) {
        bounds = builder.build();
        isQuick = builder.isQuick;
    }

    /** Whether exploring these bounds takes seconds, so that the full build and the mutant runs include them. */
    public boolean isQuick() {
        return isQuick;
    }

    /** Returns the bounds, with no limit on the number of states. */
    public Bounds bounds() {
        return bounds;
    }

    private static Builder start(Start start, Network network, int members) {
        return new Builder(start, network, members);
    }

    /** Builds bounds in which every count is zero unless it is set. */
    private static final class Builder {
        private final Start start;
        private final Network network;
        private final int members;
        private int terms;
        private int entries;
        private int crashes;
        private int losses;
        private int heartbeats;
        private int changes;
        private int jointChanges;
        private int compactions;
        private int bytesPerRequest = 1 << 20;
        private int preVotes;
        private boolean isDiskSlow;
        private boolean announces;
        private boolean reads;
        private boolean isQuick = true;

        Builder(Start start, Network network, int members) {
            this.start = start;
            this.network = network;
            this.members = members;
        }

        Builder terms(int count) {
            terms = count;
            return this;
        }

        Builder entries(int count) {
            entries = count;
            return this;
        }

        Builder crashes(int count) {
            crashes = count;
            return this;
        }

        Builder losses(int count) {
            losses = count;
            return this;
        }

        Builder heartbeats(int count) {
            heartbeats = count;
            return this;
        }

        Builder changes(int count) {
            changes = count;
            return this;
        }

        Builder jointChanges(int count) {
            jointChanges = count;
            return this;
        }

        Builder compactions(int count) {
            compactions = count;
            return this;
        }

        Builder bytesPerRequest(int bytes) {
            bytesPerRequest = bytes;
            return this;
        }

        Builder slowDisk() {
            isDiskSlow = true;
            return this;
        }

        Builder preVotes(int count) {
            preVotes = count;
            return this;
        }

        Builder announcements() {
            announces = true;
            return this;
        }

        Builder reads() {
            reads = true;
            return this;
        }

        Builder takesMinutes() {
            isQuick = false;
            return this;
        }

        Bounds build() {
            return new Bounds(
                    start,
                    network,
                    members,
                    terms,
                    entries,
                    crashes,
                    losses,
                    heartbeats,
                    changes,
                    jointChanges,
                    compactions,
                    preVotes > 0 ? preVotes : Bounds.MOST,
                    4,
                    bytesPerRequest,
                    isDiskSlow,
                    preVotes > 0,
                    announces,
                    reads,
                    Integer.MAX_VALUE - 8);
        }
    }
}
