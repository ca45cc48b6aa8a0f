/*
 * The part of Raft that the repair rules depend on: elections, replication, commitment and membership changes, and the
 * commits and reads that take a follower one round trip.
 * Section numbers refer to the Raft dissertation. The including model first includes scenarios.pml.
 *
 * Each step is atomic, and durable except for what restart loses. A request takes effect when it is sent, and its
 * response is stored at the sender, which may act on it at any later time. A candidate or leader may therefore count a
 * vote or an acknowledgement long after the responder has lost its data.
 */

mtype = { FOLLOWER, CANDIDATE, LEADER, REPAIRING };

/* Weakened rules of the core, which lost-vote recovery depends on. */
mtype = { VOTES_FOR_REMOVED, SENDS_UNRECORDED_TERM };

/* Weakened rules of announcements and forwarded reads, and a goal. */
mtype = {
    ANNOUNCES_UNSYNCED,     /* the leader announces entries that it may still lose */
    ANY_PAIR_SUFFICES,      /* the leader and the follower need not be a quorum */
    IGNORES_OUTGOING,       /* in joint consensus, the two need only be a majority of C_new */
    COMMITS_ANY_TERM,       /* the follower commits an entry of an earlier term by itself */
    KEEPS_ANNOUNCEMENT,     /* an announcement still counts in the follower's next term */
    READS_COMMIT_INDEX,     /* a read index does not cover the announced entries */
    READS_IN_ANY_TERM,      /* a request confirms the leadership whatever term it states */
    READS_FOR_ANY_PAIR,     /* a request confirms the leadership although the two are no quorum */
    FOLLOWER_COMMITS_FIRST
};

typedef Entry {
    byte term;
    byte config                 /* the number of the configuration in effect from this entry on */
}

typedef Server {
    mtype role;                 /* a REPAIRING server neither votes nor acknowledges (StartupRepair) */
    byte term;
    byte votedFor;              /* a set of at most one server */
    byte lastIndex;
    Entry log[MAX_INDEX + 1];   /* entry 0 is the initial configuration; entries after lastIndex are zero */
    byte configIndex;           /* the index of the latest configuration known to be committed */
    byte votes;                 /* candidate only: the set of servers that granted a vote */
    byte commitIndex;           /* leader only */
    byte announcedIndex;        /* the durable index that this leader has announced, or this follower has received */
    byte matchIndex[SERVERS]    /* leader only */
}

Server server[SERVERS];

/* History, which only the safety properties read. */
bool hadElection[MAX_TERM + 1];     /* by term, whether a server has won it */
byte committedTerm[MAX_INDEX + 1];  /* by index, the term of the committed entry; 0 if there is none */
byte committedIn[MAX_INDEX + 1];    /* by index, the term of the first leader that committed the entry */

/* The one request for a read index that is in flight: its sender, that sender's term, and what it must cover. */
byte reader, readTerm, readFloor;

/* Scratch variables, which are not part of the state. A failed assertion prints the name of its property. */
hidden byte i, k, agreeing, nextIndex, electionSafety, leaderCompleteness, stateMachineSafety, goalNotReached;
hidden byte readIsCurrent, keptIndex;

#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define MAX(a, b) ((a) > (b) -> (a) : (b))

#define termAt(s, index)        server[s].log[index].term
#define lastTerm(s)             termAt(s, server[s].lastIndex)
#define configNumber(s, index)  server[s].log[index].config
#define latestNumber(s)         configNumber(s, server[s].lastIndex)
#define configAt(s, index)      config[configNumber(s, index)]
#define latestConfig(s)         configAt(s, server[s].lastIndex)
#define committedConfig(s)      configAt(s, server[s].configIndex)
#define isConfigEntry(s, index) (index == 0 || configNumber(s, index) != configNumber(s, index - 1))
#define votersOf(c)             (c.voters | c.outgoing)
#define isMajority(set, of)     (2 * SIZE((set) & of) > SIZE(of))
#define isQuorum(set, c)        (isMajority(set, c.voters) && (c.outgoing == 0 || isMajority(set, c.outgoing)))
#define isRunning(s)            (server[s].role != REPAIRING)
#define isLeader(s)             (server[s].role == LEADER)

/* Fails an assertion if this run searches for the goal, which shows that the goal is reachable. */
inline reach(goal) {
    goalNotReached = VARIANT != goal;
    assert(goalNotReached)
}

/* Every leader has the entries that were committed in its term or earlier (§3.6). */
inline checkLeaderCompleteness() {
    leaderCompleteness = true;
    for (k : 0 .. SERVERS - 1) {
        for (i : 1 .. MAX_INDEX) {
            if
            :: isLeader(k) && committedIn[i] > 0 && committedIn[i] <= server[k].term ->
                leaderCompleteness = leaderCompleteness && termAt(k, i) == committedTerm[i]
            :: else
            fi
        }
    }
    assert(leaderCompleteness)
}

inline becomeFollower(s) {
    for (i : 0 .. SERVERS - 1) {
        server[s].matchIndex[i] = 0
    }
    server[s].votes = 0;
    server[s].commitIndex = 0;
    server[s].announcedIndex = (VARIANT == KEEPS_ANNOUNCEMENT && !isLeader(s) -> server[s].announcedIndex : 0);
    server[s].role = FOLLOWER
}

inline raiseTerm(s, newTerm) {
    server[s].votedFor = (newTerm > server[s].term -> NONE : server[s].votedFor);
    server[s].term = MAX(server[s].term, newTerm)
}

inline removeLastEntry(s) {
    server[s].log[server[s].lastIndex].term = 0;
    server[s].log[server[s].lastIndex].config = 0;
    server[s].lastIndex--
}

inline truncateAfter(s, index) {
    do
    :: server[s].lastIndex > index -> removeLastEntry(s)
    :: else -> break
    od
}

inline append(s, entryTerm, entryConfig) {
    server[s].log[server[s].lastIndex + 1].term = entryTerm;
    server[s].log[server[s].lastIndex + 1].config = entryConfig;
    server[s].lastIndex++
}

/* ConfigurationHistory.commit */
inline commitConfigurations(s, index) {
    for (i : server[s].configIndex + 1 .. index) {
        server[s].configIndex = (isConfigEntry(s, i) -> i : server[s].configIndex)
    }
    skip
}

/* Elections.mayCampaign: a server also campaigns while its removal is not known to be committed (§4.2.2). */
#define mayCampaign(s) (isRunning(s) && HAS(CANDIDATES, s) && server[s].term < MAX_TERM \
    && HAS(votersOf(latestConfig(s)) | votersOf(committedConfig(s)), s))

inline campaign(s) {
    printf("%c campaigns in term %d\n", NAME(s), server[s].term + 1);
    becomeFollower(s);
    server[s].role = CANDIDATE;
    server[s].term++;
    server[s].votedFor = ONLY(s);
    server[s].votes = ONLY(s)
}

/* Elections.vote and mayLead: one vote per term, for an up-to-date log (§3.6.1), and never for a removed server. */
#define isUpToDate(c, s) (lastTerm(c) > lastTerm(s) \
    || (lastTerm(c) == lastTerm(s) && server[c].lastIndex >= server[s].lastIndex))
#define canVote(s, c) (server[s].term < server[c].term \
    || (server[s].term == server[c].term && (server[s].votedFor == NONE || server[s].votedFor == ONLY(c))))
#define rejectsAsRemoved(s, c) (HAS(committedConfig(s).removed, c) && VARIANT != VOTES_FOR_REMOVED)
#define mayVoteFor(s, c) (server[c].role == CANDIDATE && isRunning(s) && HAS(votersOf(latestConfig(c)), s) \
    && canVote(s, c) && isUpToDate(c, s) && !rejectsAsRemoved(s, c))

inline voteFor(s, c) {
    printf("%c votes for %c\n", NAME(s), NAME(c));
    becomeFollower(s);
    server[s].term = server[c].term;
    server[s].votedFor = ONLY(c);
    server[c].votes = server[c].votes | ONLY(s)
}

#define mayPropose(s) (isLeader(s) && server[s].lastIndex < MAX_INDEX)

inline propose(s) {
    printf("%c appends entry %d\n", NAME(s), server[s].lastIndex + 1);
    append(s, server[s].term, latestNumber(s))
}

inline recordCommit(s, index) {
    for (i : 1 .. index) {
        stateMachineSafety = committedTerm[i] == 0 || committedTerm[i] == termAt(s, i);
        assert(stateMachineSafety);
        committedTerm[i] = termAt(s, i);
        committedIn[i] = (committedIn[i] == 0 -> server[s].term : committedIn[i])
    }
    commitConfigurations(s, index);
    checkLeaderCompleteness()
}

/* Commitment.advance: an entry of the leader's term commits once a quorum has it, with all earlier ones (§3.6.2). */
inline advanceCommitIndex(s) {
    for (i : server[s].commitIndex + 1 .. server[s].lastIndex) {
        agreeing = ONLY(s);
        for (k : 0 .. SERVERS - 1) {
            agreeing = agreeing | (server[s].matchIndex[k] >= i -> ONLY(k) : 0)
        }
        if
        :: termAt(s, i) == server[s].term && isQuorum(agreeing, latestConfig(s)) -> server[s].commitIndex = i
        :: else
        fi
    }
    printf("%c commits up to entry %d\n", NAME(s), server[s].commitIndex);
    recordCommit(s, server[s].commitIndex)
}

/*
 * Elections.decide and lead. The new leader appends a no-op unless its log has reached the bound. A sole voter does
 * not win with such a log, because the no-op is the only record of its election besides the vote.
 */
#define mayLead(s) (server[s].role == CANDIDATE && isQuorum(server[s].votes, latestConfig(s)) \
    && (server[s].lastIndex < MAX_INDEX || server[s].votes != ONLY(s)))

inline lead(s) {
    printf("%c leads term %d\n", NAME(s), server[s].term);
    server[s].role = LEADER;
    server[s].votes = 0;
    electionSafety = !hadElection[server[s].term];
    assert(electionSafety);
    hadElection[server[s].term] = true;
    checkLeaderCompleteness();
    if
    :: mayPropose(s) -> propose(s)
    :: else
    fi;
    /* Replication.isElectionUnrecorded: a sole voter's election has no effect until its no-op is durable. */
    if
    :: votersOf(latestConfig(s)) == ONLY(s) && VARIANT != SENDS_UNRECORDED_TERM -> advanceCommitIndex(s)
    :: else
    fi
}

/* Membership.obstacle: the leader has committed an entry of its term, and the previous change (§4.1). */
#define mayReconfigure(s) (mayPropose(s) && latestNumber(s) + 1 < configCount \
    && termAt(s, server[s].commitIndex) == server[s].term \
    && configNumber(s, server[s].commitIndex) == latestNumber(s))

inline reconfigure(s) {
    printf("%c appends the next configuration as entry %d\n", NAME(s), server[s].lastIndex + 1);
    append(s, server[s].term, latestNumber(s) + 1)
}

/* Following.onAppendRequest, with the first entry that the follower lacks, or as a heartbeat (§3.5). */
#define mayReplicate(l, s) (isLeader(l) && isRunning(s) && server[s].term <= server[l].term \
    && HAS(latestConfig(l).servers | latestConfig(l).removed, s))

inline replicate(l, s) {
    printf("%c replicates to %c\n", NAME(l), NAME(s));
    keptIndex = (server[s].term == server[l].term -> server[s].announcedIndex : 0);
    becomeFollower(s);
    server[s].announcedIndex = MAX(server[s].announcedIndex, keptIndex);
    raiseTerm(s, server[l].term);
    nextIndex = 1;
    do
    :: nextIndex <= server[l].lastIndex && termAt(s, nextIndex) == termAt(l, nextIndex) -> nextIndex++
    :: else -> break
    od;
    if
    :: nextIndex <= server[l].lastIndex ->
        truncateAfter(s, nextIndex - 1);
        append(s, termAt(l, nextIndex), configNumber(l, nextIndex));
        server[l].matchIndex[s] = MAX(server[l].matchIndex[s], nextIndex)
    :: else -> server[l].matchIndex[s] = server[l].lastIndex
    fi;
    nextIndex = MIN(server[l].configIndex, nextIndex);
    commitConfigurations(s, nextIndex)
}

/* Announcements.formsQuorum */
#define pairOf(l, s)        (ONLY(l) | ONLY(s))
#define formsQuorum(l, s)   (isQuorum(pairOf(l, s), latestConfig(l)) \
    || (VARIANT == IGNORES_OUTGOING && isMajority(pairOf(l, s), latestConfig(l).voters)))

/* Announcements.announce. The leader syncs its whole log first, and the follower may act on the index at any time. */
#define mayAnnounce(l, s) (HAS(AWAITING, s) && isLeader(l) && server[s].role == FOLLOWER \
    && server[s].term == server[l].term && server[l].lastIndex > server[l].commitIndex \
    && (formsQuorum(l, s) || VARIANT == ANY_PAIR_SUFFICES))

inline announce(l, s) {
    printf("%c announces entry %d to %c\n", NAME(l), server[l].lastIndex, NAME(s));
    server[l].announcedIndex = server[l].lastIndex;
    server[s].announcedIndex = server[l].lastIndex
}

/* Announcements.commitIfSynced */
#define onBothDisks(s) MIN(server[s].announcedIndex, server[s].lastIndex)
#define mayCommitAnnounced(s) (server[s].role == FOLLOWER && onBothDisks(s) > 0 \
    && (termAt(s, onBothDisks(s)) == server[s].term || VARIANT == COMMITS_ANY_TERM))

inline commitAnnounced(s) {
    nextIndex = onBothDisks(s);
    printf("%c commits up to entry %d by itself\n", NAME(s), nextIndex);
    if
    :: committedTerm[nextIndex] == 0 -> reach(FOLLOWER_COMMITS_FIRST)
    :: else
    fi;
    recordCommit(s, nextIndex)
}

/* LeaderRequestRouter.requestReadIndex. The request replaces the previous one, and may reach any leader at any time. */
inline requestReadIndex(s) {
    printf("%c requests a read index in term %d\n", NAME(s), server[s].term);
    reader = s;
    readTerm = server[s].term;
    for (i : 1 .. MAX_INDEX) {
        readFloor = (committedTerm[i] > 0 -> i : readFloor)
    }
    skip
}

/* Reads.isConfirmedBy and onConfirmedRead. The model omits the wait for the commit of the announced entries. */
#define mayConfirmRead(l) (readTerm > 0 && reader != l && isLeader(l) \
    && termAt(l, server[l].commitIndex) == server[l].term \
    && (readTerm == server[l].term || VARIANT == READS_IN_ANY_TERM) \
    && (formsQuorum(l, reader) || VARIANT == READS_FOR_ANY_PAIR))

inline confirmRead(l) {
    printf("%c confirms the read of %c\n", NAME(l), NAME(reader));
    nextIndex = (VARIANT == READS_COMMIT_INDEX -> 0 : server[l].announcedIndex);
    readIsCurrent = MAX(server[l].commitIndex, nextIndex) >= readFloor;
    assert(readIsCurrent)
}

/* The stored commit index lags. But it is written with each entry, so it covers all configurations but the latest. */
#define mayForgetCommit(s) (server[s].configIndex > 0 && configNumber(s, server[s].configIndex) == latestNumber(s))

inline forgetCommit(s) {
    nextIndex = server[s].configIndex;
    server[s].configIndex = 0;
    commitConfigurations(s, nextIndex - 1)
}

/* A leader sends entries while still writing them, so it may restart without entries that followers have (§10.2.1). */
#define mayBeUnsynced(s) (isLeader(s) && lastTerm(s) == server[s].term && server[s].lastIndex > server[s].commitIndex \
    && (server[s].lastIndex > server[s].announcedIndex || VARIANT == ANNOUNCES_UNSYNCED))

inline restart(s) {
    do
    :: d_step { mayBeUnsynced(s) -> removeLastEntry(s) }
    :: d_step { mayForgetCommit(s) -> forgetCommit(s) }
    :: break
    od;
    printf("%c restarts with %d entries\n", NAME(s), server[s].lastIndex);
    d_step { becomeFollower(s) }
}

proctype Member(byte self) {
    do
    :: d_step { mayCampaign(self) -> campaign(self) }
    :: d_step { mayLead(self) -> lead(self) }
    :: d_step { mayPropose(self) -> propose(self) }
    :: d_step { mayReconfigure(self) -> reconfigure(self) }
    :: d_step { isLeader(self) -> advanceCommitIndex(self) }
    :: d_step { mayCommitAnnounced(self) -> commitAnnounced(self) }
    :: d_step { HAS(READING, self) && isRunning(self) -> requestReadIndex(self) }
    :: d_step { mayConfirmRead(self) -> confirmRead(self) }
    :: atomic { HAS(RESTARTING, self) && isRunning(self) -> restart(self) }
    od
}

proctype Link(byte self; byte peer) {
    do
    :: d_step { mayVoteFor(self, peer) -> voteFor(self, peer) }
    :: d_step { mayReplicate(peer, self) -> replicate(peer, self) }
    :: d_step { mayAnnounce(peer, self) -> announce(peer, self) }
    od
}

/* Starts in term 1, whose leader has committed entry 0. The including model defines Repair(self, peer). */
init {
    byte s, peer;
    atomic {
        d_step { CONFIGURATIONS };
        for (s : 0 .. SERVERS - 1) {
            server[s].role = (s == FIRST_LEADER -> LEADER : FOLLOWER);
            server[s].term = 1;
            server[s].votedFor = ONLY(FIRST_LEADER);
            server[s].log[0].term = 1;
            run Member(s);
            for (peer : 0 .. SERVERS - 1) {
                if
                :: peer != s ->
                    run Link(s, peer);
                    run Repair(s, peer)
                :: else
                fi
            }
        }
    }
}
