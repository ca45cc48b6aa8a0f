package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;

import java.util.List;

/** Mutants of the commits and reads that take a follower one round trip. */
final class AnnouncementMutants {
    private AnnouncementMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "announcement-before-the-leaders-sync",
                    "A leader announces entries that it has not synced.",
                    CORE.edit(
                            "Announcements",
                            "Math.min(log.durableIndex(), follower.nextIndex - 1)",
                            "follower.nextIndex - 1")),
            Mutant.of(
                    "announcement-commits-before-the-followers-sync",
                    "A follower commits announced entries that it has not synced.",
                    CORE.edit(
                            "Announcements",
                            "Math.min(follower.announcedIndex, log.durableIndex())",
                            "Math.min(follower.announcedIndex, log.lastIndex())")),
            Mutant.of(
                    "announcement-commits-an-earlier-term",
                    "A follower commits an entry of an earlier term by itself.",
                    CORE.edit("Announcements", " && log.termAt(onBothDisks) == state.term()", "")),
            Mutant.of(
                    "announcement-of-another-term-counts",
                    "A follower accepts an announcement from an earlier term.",
                    CORE.edit(
                            "Announcements",
                            "announcement.term() != state.term()",
                            "announcement.term() > state.term()")),
            Mutant.of(
                    "announcement-to-any-follower",
                    "A leader announces to a follower with which it is no quorum.",
                    CORE.edit("Announcements", "&& formsQuorum(follower);", ";")),
            Mutant.of(
                    "announcement-to-a-follower-that-lost-entries",
                    "A follower that has lost acknowledged entries still forms a quorum.",
                    CORE.edit("Announcements", "return !follower.isLacking", "return true")),
            Mutant.of(
                    "announcement-is-not-covered-by-a-round",
                    "A read that a quorum confirms may miss what a follower has committed.",
                    CORE.edit(
                            "Reads",
                            "long index = announcements.highestIndex(leader);\nleader.round++;",
                            "long index = state.log.commitIndex();\nleader.round++;")),
            Mutant.of(
                    "announcement-is-not-covered-by-a-confirmed-read",
                    "A lease read or a follower's read may miss what a follower has committed.",
                    CORE.edit(
                            "Reads",
                            "leader.round + 1, index, true",
                            "leader.round + 1, state.log.commitIndex(), true")),
            Mutant.of(
                    "announcement-is-returned-before-it-commits",
                    "A read gets an index that a later leader may discard.",
                    CORE.edit("Reads", "Math.min(batch.index(), state.log.commitIndex())", "batch.index()")),
            Mutant.of(
                    "announcement-is-withdrawn-by-an-earlier-report",
                    "A report from before a read ends that read's wait.",
                    CORE.edit("Announcements", "follower.reportedRound >= round", "follower.reportedRound > 0")),
            Mutant.of(
                    "announcement-is-withdrawn-by-an-acknowledgement",
                    "An acknowledgement of fewer entries ends a read's wait.",
                    CORE.edit(
                            "Announcements",
                            "hasReported ? follower.reportedIndex",
                            "follower.acknowledgedRound >= round ? follower.matchIndex")),
            Mutant.of(
                    "announcement-blocks-reads-on-full-disks",
                    "Reads wait for announced entries that no follower can sync.",
                    CORE.edit("Reads", "announcements.requestReports(leader);", "")),
            Mutant.of(
                    "announcement-term-of-a-read-is-ignored",
                    "A follower's read confirms a leader of an earlier term.",
                    CORE.edit("Reads", "term == leader.term && follower", "follower")),
            Mutant.of(
                    "announcement-any-follower-confirms-a-read",
                    "A follower's read confirms the leader although the two are no quorum.",
                    CORE.edit("Reads", " && announcements.formsQuorum(follower);", ";")));
}
