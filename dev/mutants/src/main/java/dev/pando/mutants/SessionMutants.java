package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of sessions, which make each append take effect once. */
final class SessionMutants {
    private SessionMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s24-repeat-is-appended-again",
                    "A retried append gets new sequence numbers and is appended twice.",
                    RAFT.edit(
                            "runtime/append/AppendAdmission",
                            "(int) Math.min(next - append.firstSequence(), payloads.size());",
                            "0;")),
            Mutant.of(
                    "s24-run-counts-as-one-entry",
                    "A session records only the first entry of an applied batch.",
                    RAFT.edit("runtime/session/SessionTable", "entry.sequence(), run.size(),", "entry.sequence(), 1,")),
            Mutant.of(
                    "s24-run-has-entries-of-several-sessions",
                    "Adjacent entries are attributed to the first entry's session.",
                    CORE.edit("entry/LogEntry", """
                            && longAt(bytes, other + SESSION) == session()
                            && longAt(bytes, other + SEQUENCE) == (sequence() == 0 ? 0 : sequence() + distance);
                            """, ";")),
            Mutant.of(
                    "s24-new-leader-takes-appends-too-early",
                    "A new leader accepts appends before it has applied the entries of earlier terms.",
                    RAFT.edit(
                            "runtime/append/AppendAdmission",
                            "if (latestSessions != null || !node.isLeader() || !node.hasAppliedOwnTerm()) {",
                            "if (latestSessions != null || !node.isLeader()) {")),
            Mutant.of(
                    "s24-table-outlives-its-leadership",
                    "A re-elected leader reuses the session table of its earlier term.",
                    RAFT.edit("runtime/append/AppendAdmission", """
                            void leaderChanged() {
                            latestSessions = null;
                            """, "void leaderChanged() {")),
            Mutant.of(
                    "s24-client-retries-in-a-new-session",
                    "A client that reconnects retries unacknowledged appends in a new session.",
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
                    "An append from a closed session enters a new one that a delayed request opened with its id.",
                    RAFT.edit(
                            "runtime/append/AppendAdmission",
                            "return known != null && known.openedIndex() == append.opened() ? known : null;",
                            "return known;")),
            Mutant.of(
                    "s24-member-retries-in-a-new-session",
                    "A member retries unacknowledged appends in a new session after a leader change.",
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
