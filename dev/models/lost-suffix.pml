/*
 * Members lose the end of their logs, keep their terms and votes, and take the suffix from a leader, any number of
 * times. The safety properties of raft.pml must still hold. dev/models/run defines VARIANT as one of the following.
 */
mtype = {
    ACTUAL,                 /* the rules of the code */

    /* Weakened rules, each of which must violate a safety property. */
    STARTS_TRUNCATED,       /* the member starts with the intact part of its log */
    ANY_ROLE_SUPPLIES,      /* a follower or candidate may supply the suffix */
    ANY_TERM_SUPPLIES,      /* a leader of an earlier term may supply the suffix */
    PART_SUFFICES,          /* the member starts once a part of the suffix is written */
    KEEPS_DIVERGED_ENTRIES, /* the member does not search for the last entry that both logs have */
    MIXES_LOGS,             /* a response need not continue the previous one */
    KEEPS_TERM,             /* the member stores entries of a later term than its own */

    /* Goals, each of which must be reachable. */
    REPAIRS,
    REPAIRS_DIVERGED_LOG
};

#include "scenarios.pml"
#include "raft.pml"

/* The fields of RangeFetch. A response carries one entry, so the source may change between any two entries. */
typedef Fetch {
    byte source;                /* the set of the one peer that has responded; empty before the first response */
    byte fromIndex;
    byte toIndex;
    byte receivedIndex;
    Entry log[MAX_INDEX + 1]    /* the entries received; the term at fromIndex - 1 is termBefore */
}

Fetch fetch[SERVERS];

hidden byte commonIndex, logMatching, termCoversLog;

/* Logs with the same entry at an index agree before it (§3.5), and no entry is of a later term than its server. */
inline checkRepairedLog(s) {
    for (k : 0 .. SERVERS - 1) {
        for (i : 1 .. server[s].lastIndex) {
            logMatching = termAt(s, i) != termAt(k, i) || termAt(s, i - 1) == termAt(k, i - 1);
            assert(logMatching)
        }
    }
    termCoversLog = server[s].term >= lastTerm(s);
    assert(termCoversLog)
}

/* Discards the received entries, so that the next request starts at fromIndex again. */
inline discardReceived(s) {
    for (i : 0 .. MAX_INDEX) {
        fetch[s].log[i].term = 0;
        fetch[s].log[i].config = 0
    }
    fetch[s].source = NONE;
    fetch[s].toIndex = 0;
    fetch[s].receivedIndex = 0
}

/* DivergenceFinder.firstRequested: the request includes the last intact entry. */
#define firstRequested(s) MAX(1, server[s].lastIndex)

/* Loses one entry and the stored commit index. The step may repeat, also during a repair. */
inline loseLastEntry(s) {
    printf("%c loses entry %d\n", NAME(s), server[s].lastIndex);
    becomeFollower(s);
    removeLastEntry(s);
    server[s].configIndex = 0;
    if
    :: VARIANT != STARTS_TRUNCATED ->
        server[s].role = REPAIRING;
        fetch[s].fromIndex = firstRequested(s);
        discardReceived(s)
    :: else
    fi
}

/* RangeFetch.onEntries, mayReplace: the peer leads in this member's term or a later one. */
#define maySupply(peer, s) (isRunning(peer) \
    && (isLeader(peer) || VARIANT == ANY_ROLE_SUPPLIES) \
    && (server[peer].term >= server[s].term || VARIANT == ANY_TERM_SUPPLIES))

#define mayReceive(s, peer) (!isRunning(s) && maySupply(peer, s) \
    && (fetch[s].source == NONE || (fetch[s].source == ONLY(peer) && fetch[s].receivedIndex < fetch[s].toIndex)))

#define isSameLog(s, peer, index) (termAt(peer, index) == fetch[s].log[index].term || VARIANT == MIXES_LOGS)

/* RangeFetch.onEntries. The first response fixes the end of the range, and each later one must pass isSameLog. */
inline receive(s, peer) {
    printf("%c receives a response from %c\n", NAME(s), NAME(peer));
    if
    :: fetch[s].source == NONE ->
        fetch[s].source = ONLY(peer);
        fetch[s].toIndex = server[peer].lastIndex;
        fetch[s].fromIndex = MIN(fetch[s].fromIndex, server[peer].lastIndex + 1);   /* onLogsDiffer */
        fetch[s].receivedIndex = fetch[s].fromIndex - 1;
        fetch[s].log[fetch[s].receivedIndex].term = termAt(peer, fetch[s].receivedIndex)
    :: else
    fi;
    nextIndex = fetch[s].receivedIndex + 1;
    if
    :: nextIndex <= server[peer].lastIndex && isSameLog(s, peer, nextIndex - 1) ->
        fetch[s].log[nextIndex].term = termAt(peer, nextIndex);
        fetch[s].log[nextIndex].config = configNumber(peer, nextIndex);
        fetch[s].receivedIndex = nextIndex
    :: else
    fi
}

/* DivergenceFinder.lastCommon. Sets commonIndex, to fromIndex - 1 if no later entry matches. */
#define isCommon(s, index) (termAt(s, index) == fetch[s].log[index].term || VARIANT == KEEPS_DIVERGED_ENTRIES)

inline findLastCommon(s) {
    commonIndex = MIN(server[s].lastIndex, fetch[s].receivedIndex);
    do
    :: commonIndex >= fetch[s].fromIndex && !isCommon(s, commonIndex) -> commonIndex--
    :: else -> break
    od;
    skip
}

/* SuffixReplacer.replace. After only a part of the range (replaceInPart), the end of the log still counts as lost. */
inline replaceSuffix(s) {
    printf("%c keeps %d entries and writes up to entry %d\n", NAME(s), commonIndex, fetch[s].receivedIndex);
    if
    :: commonIndex < server[s].lastIndex -> reach(REPAIRS_DIVERGED_LOG)
    :: else
    fi;
    truncateAfter(s, commonIndex);
    for (i : commonIndex + 1 .. fetch[s].receivedIndex) {
        append(s, fetch[s].log[i].term, fetch[s].log[i].config)
    }
    if
    :: VARIANT != KEEPS_TERM -> raiseTerm(s, lastTerm(s))
    :: else
    fi;
    checkRepairedLog(s);
    if
    :: fetch[s].receivedIndex >= fetch[s].toIndex || VARIANT == PART_SUFFICES ->
        reach(REPAIRS);
        server[s].role = FOLLOWER;
        fetch[s].fromIndex = 0;
        discardReceived(s)
    :: else ->
        fetch[s].fromIndex = firstRequested(s);
        discardReceived(s)
    fi
}

/* OfflineLogRepair.replace: writes the received entries, or steps back if the logs diverge before them. */
inline write(s) {
    findLastCommon(s);
    if
    :: isCommon(s, commonIndex) -> replaceSuffix(s)
    :: else ->
        fetch[s].fromIndex = commonIndex;
        discardReceived(s)
    fi
}

/* StartupRepair. A fetch may fail at any time, and the next one may use any peer. */
proctype Repair(byte self; byte peer) {
    do
    :: d_step { HAS(VICTIMS, self) && server[self].lastIndex > 0 -> loseLastEntry(self) }
    :: d_step { mayReceive(self, peer) -> receive(self, peer) }
    :: d_step { fetch[self].source == ONLY(peer) -> write(self) }
    :: d_step { fetch[self].source == ONLY(peer) -> discardReceived(self) }
    od
}
