package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of log replication and commitment. */
final class ReplicationMutants {
    private ReplicationMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s13-commits-an-entry-of-an-earlier-term",
                    "An entry of an earlier term is committed because enough members have it (figure 3.7).",
                    CORE.edit(
                            "Commitment",
                            "if (agreed > log.commitIndex() && log.termAt(agreed) == leader.term) {",
                            "if (agreed > log.commitIndex()) {")),
            Mutant.of(
                    "s14-hint-becomes-the-match-index",
                    "A follower's rejection hint is used as its match index.",
                    CORE.edit(
                            "Replication",
                            "progress.probeFrom(Math.min(response.index(), agreeing + 1));",
                            "progress.accepted(agreeing);")),
            Mutant.of(
                    "s15-late-request-cuts-the-suffix",
                    "A request without new entries truncates the follower's later entries.",
                    CORE.edit("Following", """
                            if (existing == entries.size()) {
                                return false;
                            """, """
                            if (existing == entries.size()) {
                                if (!entries.isEmpty()
                                        && request.lastIndex() < log.lastIndex()
                                        && request.lastIndex() >= log.commitIndex()) {
                                    log.truncate(request.lastIndex() + 1, request.term());
                                }
                                return false;
                            """)),
            Mutant.of(
                    "s15-duplicate-request-is-appended-again",
                    "A duplicate request overwrites matching uncommitted entries.",
                    CORE.edit(
                            "Following",
                            "if (!state.log.matches(entry.index(), entry.term())) {",
                            "if (entry.index() > state.log.commitIndex()) {")),
            Mutant.of(
                    "s16-acknowledges-an-unverified-suffix",
                    "A follower acknowledges durable entries that may not match the leader's log.",
                    CORE.edit(
                            "Following",
                            "return Math.min(durableIndex, follower.verifiedIndex);",
                            "return durableIndex;")),
            Mutant.of(
                    "s16-acknowledges-before-it-is-durable",
                    "A follower acknowledges entries as soon as it has them in memory.",
                    CORE.edit(
                            "Following",
                            "return Math.min(durableIndex, follower.verifiedIndex);",
                            "return follower.verifiedIndex;"),
                    CORE.edit(
                            "Following",
                            "follower.isResponseDue |= !isNew || isNewRound;",
                            "follower.isResponseDue = isNew || !isNew || isNewRound;")),
            Mutant.of(
                    "s16-commits-an-unverified-suffix",
                    "A follower commits entries beyond those that the request verified.",
                    CORE.edit(
                            "Following",
                            "Math.min(request.commitIndex(), request.lastIndex())",
                            "Math.min(request.commitIndex(), state.log.lastIndex())")),
            Mutant.of(
                    "s16-replaced-write-counts-as-durable",
                    "The write of a truncated entry marks its replacement as durable.",
                    CORE.edit(
                            "RaftLog",
                            "boolean isInCurrentLog = matches(index, term);",
                            "boolean isInCurrentLog = index <= lastIndex() && term <= lastTerm();"),
                    CORE.edit("RaftLog", """
                            for (Truncation truncation : truncations) {
                                reached = Math.min(reached, truncation.kept);
                            }
                            """, "")),
            Mutant.of(
                    "s16-consistency-check-ignores-terms",
                    "The consistency check ignores the previous entry's term.",
                    CORE.edit(
                            "Following",
                            "if (!state.log.matches(request.previousIndex(), request.previousTerm())) {",
                            "if (request.previousIndex() > state.log.lastIndex()) {")),
            Mutant.of(
                    "s17-half-of-the-voters-commit",
                    "Where the number of voters is even, half of them commit and confirm reads.",
                    CORE.edit("configuration/Quorum", "return sorted[(size - 1) / 2];", "return sorted[size / 2];")),
            Mutant.of(
                    "s18-cut-leaves-the-term-behind",
                    "Truncating at a term's first entry leaves that term recorded for the index.",
                    CORE.edit(
                            "TermRuns",
                            "while (count > 0 && firsts[count - 1] >= from) {",
                            "while (count > 0 && firsts[count - 1] > from) {")),
            Mutant.of(
                    "s20-replicated-time-restarts",
                    "A new leader counts replicated time from its own election, so that it falls.",
                    CORE.edit(
                            "Appending",
                            "return Math.max(state.log.lastTimeMs(), leader.baseTimeMs + passedMs);",
                            "return passedMs;")),
            Mutant.of(
                    "replicated-time-runs-fast",
                    "Replicated time runs 0.01% faster than the leader's clock.",
                    CORE.edit("Appending", "leader.electedNanos) / 1_000_000;", "leader.electedNanos) / 999_900;")),
            Mutant.of(
                    "replicated-time-waits-for-a-tick",
                    "An entry gets the time of the last tick, so a lease that is granted after a pause ends early.",
                    RAFT.edit(
                            "runtime/node/RaftNode",
                            "core.setClock(loop().nanoTime());",
                            "if (event instanceof Event.Tick || !isLeader()) { core.setClock(loop().nanoTime()); }")),
            Mutant.of(
                    "p20-time-of-what-was-cut-stays",
                    "A leader continues replicated time from an entry that was truncated.",
                    CORE.edit(
                            "RaftLog",
                            "lastTimeMs = entry.timeMs();",
                            "lastTimeMs = Math.max(lastTimeMs, entry.timeMs());")),
            Mutant.of(
                    "s22-own-copy-counts-before-it-is-durable",
                    "A leader counts its own copy of an entry before it is durable; alone, it commits at once.",
                    CORE.edit("Commitment", "return state.log.durableIndex();", "return state.log.lastIndex();")),
            Mutant.of(
                    "l5-commit-waits-for-the-leaders-disk",
                    "Nothing is committed before it is durable on the leader, however slow its disk.",
                    CORE.edit(
                            "Commitment",
                            "long agreed = Quorum.agreed(state.configuration(), id -> durableIndex(leader, id));",
                            """
                            long agreed = Math.min(
                                    state.log.durableIndex(),
                                    Quorum.agreed(state.configuration(), id -> durableIndex(leader, id)));
                            """)),
            Mutant.of(
                    "l6-stalled-follower-wedges-the-others",
                    "One unresponsive follower blocks replication to the others.",
                    CORE.edit("Replication", "&& progress.hasCapacity(state.options);", """
                                    && state.role instanceof LeaderState leader
                                    && leader.followers.values().stream().allMatch(p -> p.hasCapacity(state.options));
                            """)),
            Mutant.of(
                            "sole-voter-sends-before-its-term-is-recorded",
                            "A sole voter sends entries of a term that it would forget with its vote.",
                            CORE.edit("Replication", "&& !isElectionUnrecorded()", ""))
                    .ruleTestsAlone("It needs a vote that is lost in a crash just after an election."),
            Mutant.of(
                    "l7-window-is-never-given-back",
                    "Acknowledged requests still count as in flight, until the window is full.",
                    CORE.edit("Progress", "inflight.freeUpTo(index);", "")),
            Mutant.of(
                            "l7-uncommitted-bytes-are-never-given-back",
                            "Cached committed entries count as uncommitted, until all appends are rejected.",
                            CORE.edit("RaftLog", "return cache.bytesAfter(commitIndex);", "return cache.bytes();"))
                    .ruleTestsAlone("With production options, the cache is smaller than the uncommitted limit."),
            Mutant.of(
                    "l8-heartbeat-names-what-was-acknowledged",
                    "A heartbeat does not show that a request was lost: a follower is never probed again.",
                    CORE.edit("Replication", "long previous = progress.nextIndex - 1;", """
                            long previous =
                                    entries.isEmpty() && progress.isPipeline ? progress.matchIndex : progress.nextIndex - 1;
                            """),
                    CORE.edit(
                            "Progress",
                            "nextIndex = lastIndex + 1;",
                            "nextIndex = Math.max(nextIndex, lastIndex + 1);"),
                    CORE.edit("Progress", "Math.min(commitIndex, lastIndex)", "Math.min(commitIndex, nextIndex - 1)")),
            Mutant.of(
                    "l8-lost-probe-is-not-sent-again",
                    "A follower that misses a probe gets no heartbeats, and never catches up.",
                    CORE.edit("Replication", """
                            if (progress.isHeartbeatDue) {
                                return true;
                            """, """
                            if (progress.isHeartbeatDue && progress.isPipeline) {
                                return true;
                            """)));
}
