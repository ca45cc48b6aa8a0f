/*
 * The clusters and bounds of the checks. dev/models/run defines the name of one scenario, which sets:
 *
 * SERVERS, MAX_TERM, MAX_INDEX   the bounds
 * CONFIGURATIONS                 the initial configuration, and those that leaders may append, in order
 *
 * A scenario may also restrict these sets, which otherwise hold all servers:
 *
 * CANDIDATES   the servers that may start an election
 * VICTIMS      the servers whose storage may become corrupt
 * RESTARTING   the servers that may restart, and lose what they have not synced
 * POLLED       the servers that may reply to a member that has lost its vote
 *
 * These sets are empty unless the scenario defines them:
 *
 * AWAITING     the servers to which a leader may announce its durable index
 * READING      the servers that may request a read index
 */

/* A set of servers is a bit mask. */
#define A 1
#define B 2
#define C 4
#define D 8
#define E 16
#define NONE 0
#define ALL (A | B | C | D | E)
#define NAME(s)     ('A' + s)
#define ONLY(s)     (1 << (s))
#define HAS(set, s) (((set) >> (s)) & 1)
#define SIZE(set)   (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3) + HAS(set, 4))

#define FIRST_LEADER 1 /* B */

typedef Configuration {
    byte voters;
    byte outgoing;  /* the voters of C_old in joint consensus (§4.3) */
    byte servers;   /* includes the learners */
    byte removed    /* the servers that this configuration or an earlier one has removed */
}

/* Constant once the cluster has started. */
hidden Configuration config[4];
hidden byte configCount, everListed;

inline configuration(newVoters, oldVoters, learners) {
    config[configCount].voters = newVoters;
    config[configCount].outgoing = oldVoters;
    config[configCount].servers = newVoters | oldVoters | learners;
    everListed = everListed | config[configCount].servers;
    config[configCount].removed = everListed & ~config[configCount].servers;
    configCount++
}

#if defined(THREE_VOTERS)
#define SERVERS 3
#define MAX_TERM 3
#define MAX_INDEX 3
#define RESTARTING NONE
#define CONFIGURATIONS configuration(A | B | C, NONE, NONE)

#elif defined(THREE_RESTARTING)
#define SERVERS 3
#define MAX_TERM 3
#define MAX_INDEX 2
#define CONFIGURATIONS configuration(A | B | C, NONE, NONE)

#elif defined(FIVE_VOTERS)
#define SERVERS 5
#define MAX_TERM 2
#define MAX_INDEX 2
#define CANDIDATES (B | C)
#define VICTIMS A
#define RESTARTING NONE
#define POLLED CANDIDATES
#define CONFIGURATIONS configuration(ALL, NONE, NONE)

#elif defined(TWO_TO_THREE)
#define SERVERS 3
#define MAX_TERM 2
#define MAX_INDEX 2
#define CONFIGURATIONS configuration(A | B, NONE, C); configuration(A | B | C, NONE, NONE)

#elif defined(FOUR_TO_THREE)
#define SERVERS 4
#define MAX_TERM 2
#define MAX_INDEX 2
#define CANDIDATES (B | C)
#define VICTIMS A
#define RESTARTING D
#define CONFIGURATIONS configuration(A | B | C | D, NONE, NONE); configuration(A | B | D, NONE, NONE)

#elif defined(BRIEFLY_FOUR)
#define SERVERS 4
#define MAX_TERM 2
#define MAX_INDEX 2
#define CANDIDATES (B | C)
#define VICTIMS A
#define RESTARTING D
#define CONFIGURATIONS \
    configuration(A | B | D, NONE, C); \
    configuration(A | B | C | D, NONE, NONE); \
    configuration(A | B | D, NONE, NONE)

#elif defined(THREE_TO_TWO)
#define SERVERS 3
#define MAX_TERM 3
#define MAX_INDEX 2
#define CONFIGURATIONS configuration(A | B | C, NONE, NONE); configuration(A | B, NONE, NONE)

#elif defined(JOINT_CHANGE)
#define SERVERS 3
#define MAX_TERM 2
#define MAX_INDEX 3
#define CONFIGURATIONS \
    configuration(A | B, NONE, C); \
    configuration(A | C, A | B, NONE); \
    configuration(A | C, NONE, NONE)

#elif defined(TWO_TO_ONE)
#define SERVERS 2
#define MAX_TERM 3
#define MAX_INDEX 4
#define RESTARTING B
#define CONFIGURATIONS configuration(A | B, NONE, NONE); configuration(A, NONE, NONE)

#elif defined(WITH_LEARNER)
#define SERVERS 3
#define MAX_TERM 3
#define MAX_INDEX 3
#define VICTIMS A
#define CONFIGURATIONS configuration(A | B, NONE, C); configuration(A, NONE, C)

#elif defined(ONE_VOTER)
#define SERVERS 2
#define MAX_TERM 3
#define MAX_INDEX 3
#define CONFIGURATIONS configuration(B, NONE, A)

#elif defined(THREE_TO_ONE)
#define SERVERS 3
#define MAX_TERM 2
#define MAX_INDEX 3
#define VICTIMS A
#define RESTARTING NONE
#define CONFIGURATIONS \
    configuration(A | B | C, NONE, NONE); \
    configuration(A, A | B | C, NONE); \
    configuration(A, NONE, B)

#elif defined(SINGLE_STEPS)
#define SERVERS 3
#define MAX_TERM 2
#define MAX_INDEX 3
#define CONFIGURATIONS \
    configuration(A | B | C, NONE, NONE); \
    configuration(A | B, NONE, NONE); \
    configuration(A, NONE, NONE)

#elif defined(ANNOUNCED_THREE)
#define SERVERS 3
#define MAX_TERM 3
#define MAX_INDEX 2
#define AWAITING ALL
#define CONFIGURATIONS configuration(A | B | C, NONE, NONE)

#elif defined(ANNOUNCED_READS)
#define SERVERS 3
#define MAX_TERM 2
#define MAX_INDEX 2
#define AWAITING ALL
#define READING A
#define CONFIGURATIONS configuration(A | B | C, NONE, NONE)

#elif defined(ANNOUNCED_TERMS)
#define SERVERS 3
#define MAX_TERM 4
#define MAX_INDEX 2
#define CANDIDATES (B | C)
#define VICTIMS NONE
#define RESTARTING NONE
#define AWAITING A
#define CONFIGURATIONS configuration(A | B | C, NONE, NONE)

#elif defined(ANNOUNCED_LEARNER)
#define SERVERS 4
#define MAX_TERM 2
#define MAX_INDEX 2
#define CANDIDATES C
#define VICTIMS NONE
#define RESTARTING NONE
#define AWAITING ALL
#define READING D
#define CONFIGURATIONS configuration(A | B | C, NONE, D); configuration(A | B | C | D, NONE, NONE)

#elif defined(ANNOUNCED_JOINT)
#define SERVERS 4
#define MAX_TERM 2
#define MAX_INDEX 2
#define CANDIDATES (C | D)
#define VICTIMS NONE
#define RESTARTING NONE
#define AWAITING ALL
#define READING D
#define CONFIGURATIONS \
    configuration(A | B | C, NONE, D); \
    configuration(B | D, A | B | C, NONE); \
    configuration(B | D, NONE, NONE)

#elif defined(ANNOUNCED_SHRINK)
#define SERVERS 3
#define MAX_TERM 2
#define MAX_INDEX 2
#define AWAITING ALL
#define CONFIGURATIONS \
    configuration(A | B | C, NONE, NONE); \
    configuration(A | B, NONE, NONE); \
    configuration(A, NONE, NONE)
#endif

#ifndef AWAITING
#define AWAITING NONE
#endif
#ifndef READING
#define READING NONE
#endif
#ifndef CANDIDATES
#define CANDIDATES ALL
#endif
#ifndef VICTIMS
#define VICTIMS ALL
#endif
#ifndef RESTARTING
#define RESTARTING ALL
#endif
#ifndef POLLED
#define POLLED ALL
#endif
