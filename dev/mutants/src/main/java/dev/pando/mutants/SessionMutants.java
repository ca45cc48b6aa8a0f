package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Of sessions: each append takes effect once. */
final class SessionMutants {
    private SessionMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s24-repeat-is-appended-again",
                    "What a session sends again gets new numbers and goes into the log once more.",
                    RAFT.edit(
                            "runtime/append/AppendAdmission",
                            "(int) Math.min(next - append.firstSequence(), payloads.size());",
                            "0;")),
            Mutant.of(
                    "s24-run-counts-as-one-entry",
                    "Of entries that are applied together, a session takes note of the first alone.",
                    RAFT.edit("runtime/session/SessionTable", "entry.sequence(), run.size(),", "entry.sequence(), 1,")),
            Mutant.of(
                    "s24-run-has-entries-of-several-sessions",
                    "Entries that stand next to each other are taken for those of the first one's session.",
                    CORE.edit("entry/LogEntry", """
                            && longAt(bytes, other + SESSION) == session()
                            && longAt(bytes, other + SEQUENCE) == (sequence() == 0 ? 0 : sequence() + distance);
                            """, ";")),
            Mutant.of(
                    "s24-new-leader-takes-appends-too-early",
                    "A new leader takes appends before it has applied what earlier leaders appended.",
                    RAFT.edit(
                            "runtime/append/AppendAdmission",
                            "if (latestSessions != null || !node.isLeader() || !node.hasAppliedOwnTerm()) {",
                            "if (latestSessions != null || !node.isLeader()) {")),
            Mutant.of(
                    "s24-table-outlives-its-leadership",
                    "A leader that comes back goes on with the sessions of its earlier leadership.",
                    RAFT.edit("runtime/append/AppendAdmission", """
                            latestSessions = null;
                            waiting.clear();
                            """, "waiting.clear();")),
            Mutant.of(
                    "s24-client-retries-in-a-new-session",
                    "A client that connects again sends what is not acknowledged in a new session.",
                    RAFT.edit("client/append/ClientAppender", "pacer.connected(!window.isEmpty());", """
                            List<ClientAppend> again = window.reset();
                            for (int i = again.size() - 1; i >= 0; i--) {
                                waiting.addFirst(again.get(i));
                            }
                            keepAlive.stop();
                            session.replace();
                            pacer.connected(false);
                            """),
                    RAFT.edit(
                            "client/append/ClientAppend",
                            "return state.compareAndSet(State.WAITING, State.SENT);",
                            "return state.compareAndSet(State.WAITING, State.SENT) || state.get() == State.SENT;")),
            Mutant.of(
                    "s24-late-opening-brings-a-session-back",
                    "An append of a session that is gone goes into one that a late request has opened under its id.",
                    RAFT.edit(
                            "runtime/append/AppendAdmission",
                            "return known != null && known.openedIndex() == append.opened() ? known : null;",
                            "return known;")),
            Mutant.of(
                    "s24-member-retries-in-a-new-session",
                    "A member sends what a former leader may have appended to the next one in a new session.",
                    RAFT.edit("runtime/append/MemberSession", """
                            void leaderChanged() {
                                ticksUntilRetry = 0;
                            """, """
                            void leaderChanged() {
                                ticksUntilRetry = 0;
                                List<PendingAppend<?>> again = window.reset();
                                for (int i = again.size() - 1; i >= 0; i--) {
                                    unsent.addFirst(again.get(i));
                                }
                                open = false;
                                session = 0;
                            """),
                    RAFT.edit(
                            "runtime/append/PendingAppend",
                            "return leaveQueue(SENT) == QUEUED;",
                            "return leaveQueue(SENT) != WITHDRAWN;")));
}
