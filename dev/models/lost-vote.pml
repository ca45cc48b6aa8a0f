/*
 * One member loses its term and vote, keeps its log, and resumes in the term that SafeTermFinder chooses.
 * The safety properties of raft.pml must still hold. dev/models/run defines VARIANT as one of the following.
 */
mtype = {
    ACTUAL,                 /* the rules of the code */

    /* Weakened rules, each of which must violate a safety property. */
    ANY_COMMIT_SUFFICES,    /* the mutant s12-lost-vote-is-given-again */
    TERM_FROM_LOG,          /* the mutant restored-vote-takes-no-term-from-the-poll */
    VOTES_IN_SAFE_TERM,     /* the member may still vote in the term in which it resumes */
    TERMS_ALWAYS_SUFFICE,   /* the rule for two voters applies to any number */
    AWAITS_ONLY_VOTERS,     /* the rule for two voters ignores learners */
    IGNORES_PEER_VOTERS,    /* the rule for two voters counts only the voters in the member's own log */
    TRUSTS_PEERS_COMMIT,    /* the mutant sole-voter-forgets-whom-it-elected */

    /* Goals, each of which must be reachable. */
    RESUMES_AFTER_COMMIT,
    RESUMES_AS_PAIR
};

#include "scenarios.pml"
#include "raft.pml"

#define PAIR (VARIANT == TERMS_ALWAYS_SUFFICE -> SERVERS : 2)

/* The fields of Packet.TermReply that SafeTermFinder reads again later. */
typedef Reply {
    byte term;              /* 0 if the server has not replied */
    byte configIndex;
    byte voterCount;
    byte servers
}

bool hasLostVote;
byte victim;

/* The fields of SafeTermFinder. */
Reply reply[SERVERS];
byte firstNewIndex[MAX_TERM + 1];   /* leaderLastIndexes plus one; 0 if the term's leader has not replied */
byte commitTerm;

hidden byte listedServers, listedVoters, knownConfigIndex, required, formerVoters, pass, isPair, haveAllReplied, safeTerm;

#define hasReplied(s) (reply[s].term > 0)

inline loseVote(s) {
    printf("%c loses its term and vote\n", NAME(s));
    becomeFollower(s);
    server[s].role = REPAIRING;
    server[s].term = 0;
    server[s].votedFor = NONE;
    hasLostVote = true;
    victim = s
}

/* Sets listedServers and listedVoters from the configurations in a server's log, starting at an index. */
inline listConfigurations(s, firstIndex) {
    listedServers = NONE;
    listedVoters = NONE;
    for (i : firstIndex .. server[s].lastIndex) {
        if
        :: isConfigEntry(s, i) ->
            listedServers = listedServers | configAt(s, i).servers;
            listedVoters = listedVoters | votersOf(configAt(s, i))
        :: else
        fi
    }
    skip
}

/* RepairRequestHandler.term and SafeTermFinder.replied. The leader's no-op is an ordinary proposal. */
inline poll(s) {
    printf("%c replies to the poll\n", NAME(s));
    listConfigurations(s, server[s].configIndex);
    reply[s].term = server[s].term;
    reply[s].configIndex = server[s].configIndex;
    reply[s].voterCount = SIZE(listedVoters);
    reply[s].servers = listedServers;
    if
    :: isLeader(s) && firstNewIndex[server[s].term] == 0 -> firstNewIndex[server[s].term] = server[s].lastIndex + 1
    :: else
    fi;
    if
    :: isLeader(s) && (server[s].commitIndex >= firstNewIndex[server[s].term] || VARIANT == ANY_COMMIT_SUFFICES) ->
        commitTerm = MAX(commitTerm, server[s].term)
    :: else
    fi
}

/*
 * SafeTermFinder.configurationIndex, latestLocal, servers and formerVoters. Sets required, formerVoters, and listedVoters
 * to the local voters.
 */
inline findRequiredServers() {
    knownConfigIndex = server[victim].configIndex;
    for (k : 0 .. SERVERS - 1) {
        knownConfigIndex = MAX(knownConfigIndex, reply[k].configIndex)
    }
    listConfigurations(victim, server[victim].configIndex);
    formerVoters = listedVoters;
    listConfigurations(victim, knownConfigIndex);
    formerVoters = (VARIANT == TRUSTS_PEERS_COMMIT -> NONE : formerVoters);
    required = listedServers;
    for (k : 0 .. SERVERS - 1) {
        required = required | (reply[k].configIndex == knownConfigIndex -> reply[k].servers : NONE)
    }
    for (pass : 1 .. SERVERS) {
        for (k : 0 .. SERVERS - 1) {
            required = required | (HAS(required, k) -> reply[k].servers : NONE)
        }
    }
    required = (VARIANT == AWAITS_ONLY_VOTERS -> required & listedVoters : required)
}

/* SafeTermFinder.haveAllOfAPairReplied. Sets isPair and haveAllReplied. */
inline checkPair() {
    findRequiredServers();
    isPair = SIZE(listedVoters) <= PAIR;
    haveAllReplied = required != NONE;
    for (k : 0 .. SERVERS - 1) {
        if
        :: HAS(required, k) && k != victim ->
            isPair = isPair && (reply[k].voterCount <= PAIR || VARIANT == IGNORES_PEER_VOTERS)
        :: else
        fi;
        if
        :: HAS((required | formerVoters), k) && k != victim -> haveAllReplied = haveAllReplied && hasReplied(k)
        :: else
        fi
    }
    skip
}

/* Merges states that differ only in what the finder had received. */
inline discardFinder() {
    for (k : 0 .. SERVERS - 1) {
        reply[k].term = 0;
        reply[k].configIndex = 0;
        reply[k].voterCount = 0;
        reply[k].servers = NONE
    }
    for (k : 0 .. MAX_TERM) {
        firstNewIndex[k] = 0
    }
    commitTerm = 0;
    victim = 0
}

/* VoteRepair.restore: the member counts as having voted in the safe term, or in that of its last entry if higher. */
inline restoreVote() {
    safeTerm = (VARIANT == TERM_FROM_LOG -> 0 : safeTerm);
    server[victim].term = MAX(safeTerm, lastTerm(victim));
    server[victim].votedFor = (VARIANT == VOTES_IN_SAFE_TERM -> NONE : ONLY(victim));
    server[victim].role = FOLLOWER;
    printf("%c resumes in term %d\n", NAME(victim), server[victim].term);
    discardFinder()
}

/* SafeTermFinder.isComplete and term. A step of its own, so that replies may arrive in any order. */
inline resumeIfComplete() {
    checkPair();
    if
    :: commitTerm > 0 ->
        reach(RESUMES_AFTER_COMMIT);
        safeTerm = commitTerm;
        restoreVote()
    :: commitTerm == 0 && isPair && haveAllReplied ->
        reach(RESUMES_AS_PAIR);
        safeTerm = 0;
        for (k : 0 .. SERVERS - 1) {
            safeTerm = MAX(safeTerm, reply[k].term)
        }
        restoreVote()
    :: else
    fi
}

/* LostVoteRecovery. Any server may be polled, at any time and any number of times. */
proctype Repair(byte self; byte peer) {
    do
    :: d_step { !hasLostVote && HAS(VICTIMS, self) -> loseVote(self) }
    :: d_step { !isRunning(self) && HAS(POLLED, peer) -> poll(peer) }
    :: d_step { !isRunning(self) -> resumeIfComplete() }
    od
}
