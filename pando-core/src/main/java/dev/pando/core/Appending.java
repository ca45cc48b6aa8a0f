package dev.pando.core;

import dev.pando.core.Outcome.Reason;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;

/** Appends entries to the leader's own log (§3.5). A leader never overwrites or deletes its entries (§3.2). */
final class Appending {
    private final MemberState state;

    Appending(MemberState state) {
        this.state = state;
    }

    /** Appends all entries of a proposal, or rejects all of them. */
    void propose(Event.Propose event) {
        long requestId = event.requestId();
        LeaderState leader = state.leading();
        if (leader == null) {
            state.reject(requestId, Reason.NOT_LEADER, "This member is not the leader.");
            return;
        }
        Proposal proposal = event.proposal();
        if (!isProposable(proposal)) {
            String detail = "An entry of kind " + proposal.kind() + " can't be proposed.";
            state.reject(requestId, Reason.IMPOSSIBLE, detail);
            return;
        }
        if (proposal.size() == 0) {
            state.reject(requestId, Reason.IMPOSSIBLE, "There is nothing to append.");
            return;
        }
        if (leader.transferTarget != null) {
            state.reject(requestId, Reason.TRANSFERRING, "A leadership transfer is in progress.");
            return;
        }
        long uncommittedBytes = state.log.uncommittedBytes();
        if (uncommittedBytes > 0 && uncommittedBytes >= state.options.maxUncommittedBytes()) {
            state.reject(
                    requestId,
                    Reason.BUSY,
                    uncommittedBytes + " bytes of appended entries are not committed yet. Retry later.");
            return;
        }
        long firstIndex = state.log.lastIndex() + 1;
        append(leader, proposal);
        state.outbox.report(new Outcome.Proposed(requestId, firstIndex, leader.term));
    }

    /** Returns whether callers may propose this kind of entry. Only the core appends configurations. */
    private static boolean isProposable(Proposal proposal) {
        return switch (proposal.kind()) {
            case NOOP, DATA, SESSION -> true;
            case CONFIG -> false;
        };
    }

    /** Assigns indexes to the proposal's entries, appends them and returns the last index. */
    long append(LeaderState leader, Proposal proposal) {
        if (leader.term != state.term()) {
            throw new InvariantViolation(
                    "The term changed to " + state.term() + " while leading term " + leader.term + ".");
        }
        RaftLog log = state.log;
        log.append(LogEntry.encodeAll(state.group, log.lastIndex() + 1, leader.term, timeMs(leader), proposal));
        return log.lastIndex();
    }

    /** Appends a configuration. It takes effect on the leader as soon as it is appended (§4.1). */
    long append(LeaderState leader, Configuration configuration) {
        long index = append(leader, Proposal.configuration(configuration.encode()));
        updateFollowers(leader, state.configurationAt());
        return index;
    }

    private void updateFollowers(LeaderState leader, ConfigurationAt current) {
        for (Server server : current.configuration().servers()) {
            MemberId id = server.id();
            Progress known = leader.followers.get(id);
            boolean isNew = known == null || known.removalIndex != 0;
            if (isNew && !id.equals(state.self)) {
                leader.followers.put(id, new Progress(id, current.index()));
            }
        }
        for (Progress progress : leader.followers.values()) {
            if (progress.removalIndex == 0 && !current.configuration().contains(progress.member)) {
                progress.removalIndex = current.index();
            }
        }
    }

    /**
     * Returns the replicated time: the time of the last entry at the election plus the time elapsed since. It never
     * decreases along the log. Rounding down keeps many short leaderships from adding up to more than the elapsed time.
     * The time stands still under a witness, because no client can renew a lease or session then.
     */
    long timeMs(LeaderState leader) {
        if (leader.isWitness) {
            return state.log.lastTimeMs();
        }
        long passedMs = (state.clockNanos - leader.electedNanos) / 1_000_000;
        return Math.max(state.log.lastTimeMs(), leader.baseTimeMs + passedMs);
    }
}
