package dev.pando.core;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An input to the {@link RaftCore}. */
public sealed interface Event {

    /** One tick has elapsed. */
    record Tick() implements Event {}

    /**
     * Ticks were withheld because the member was quiescent, and resume now. Must precede every event that arrived
     * meanwhile, except {@link Unreachable}. It only counts ticks: the next {@link Tick} acts on them.
     *
     * @param ticks the whole ticks that have elapsed since the last one
     * @param silentTicks for the members that were known to be alive meanwhile, the ticks since that was last known. A
     *     false report is safe: it confirms no read, extends no lease and can only delay an election
     */
    record Woke(long ticks, Map<MemberId, Integer> silentTicks) implements Event {
        /** Returns for how many ticks a member has been unresponsive, given the count at the last tick. */
        public int silentTicksOf(MemberId member, int before) {
            return (int) Math.min(before + ticks, silentTicks.getOrDefault(member, Integer.MAX_VALUE / 2));
        }
    }

    /** A message arrived on a connection whose sender was verified. */
    record Received(Message message) implements Event {}

    /**
     * Appends all entries of a proposal in order, or none. Answered by {@link Outcome.Proposed} or
     * {@link Outcome.Refused}.
     *
     * @param requestId chosen by the caller and returned in the outcome
     */
    record Propose(long requestId, Proposal proposal) implements Event {}

    /**
     * Everything requested by {@link Ready#persist()} up to this point is durable. One event may cover several
     * consecutive writes.
     *
     * @param hardState the last term and vote written
     * @param lastIndex the last entry written, or the last one covered by a {@link Ready.Persist#restart}; 0 if none
     * @param lastTerm that entry's term. If the entry has since been replaced, it does not count as durable
     */
    record Persisted(HardState hardState, long lastIndex, long lastTerm) implements Event {}

    /**
     * Term and vote are durable, although truncations and entries requested earlier or with them are not, because the
     * disk is full. This event implies nothing about the log.
     *
     * @param hardState the last term and vote requested
     */
    record Voted(HardState hardState) implements Event {}

    /**
     * The entries requested by a {@link Ready.Load} were read.
     *
     * @param entries the entries from the requested index on; empty only if they could not be read
     */
    record Loaded(MemberId follower, long fromIndex, List<LogEntry> entries) implements Event {}

    /**
     * A prefix of the log was deleted because a durable snapshot covers it.
     *
     * @param baseIndex the index before the first entry that is still stored
     */
    record Compacted(long baseIndex) implements Event {}

    /**
     * A snapshot requested by a {@link Ready.Fetch} is complete and durable, but not yet installed. If the log lacks
     * its last entry, it replaces the log through {@link Ready.Persist#restart}. Otherwise it at most advances the
     * commit index.
     */
    record SnapshotFetched(SnapshotPoint point) implements Event {}

    /**
     * Requests a read index (§6.4). Answered by {@link Outcome.ReadIndex} or {@link Outcome.Refused}.
     *
     * @param takesLease whether the caller may take a lease from the answer: see {@link RaftCore#mayHoldLease}
     */
    record Read(long requestId, boolean takesLease) implements Event {
        /** Creates a request from whose answer the caller may take a lease. */
        public Read(long requestId) {
            this(requestId, true);
        }
    }

    /**
     * Like {@link Read}, if the caller knows that no later leader was elected before the read began: from a lease, or
     * from {@link RaftCore#isConfirmedBy}.
     */
    record ConfirmedRead(long requestId) implements Event {}

    /**
     * A caller on another member waits for entries up to an index. If that member and this leader are a quorum, the
     * leader sends it {@link Message.Synced} for those entries.
     */
    record Awaited(MemberId member, long index) implements Event {}

    /**
     * Bootstraps a cluster by appending the first entry of an empty log. Valid only on a member with no configuration.
     * Answered by {@link Outcome.Reconfiguring} or {@link Outcome.Refused}.
     *
     * @param initial a configuration of voters that includes this member. If it has others, none of them may have
     *     stored or bootstrapped anything, and this member must never bootstrap again, even after a crash
     */
    record Found(long requestId, Configuration initial) implements Event {}

    /** Changes the membership (§4.1 to §4.3). Answered by {@link Outcome.Reconfiguring} or {@link Outcome.Refused}. */
    record Reconfigure(long requestId, Reconfiguration reconfiguration) implements Event {}

    /**
     * Records a member's new address. The caller must have verified that the member responds there, or that another
     * member has taken its old address. Answered by {@link Outcome.Reconfiguring} or {@link Outcome.Refused}.
     */
    record Readdress(long requestId, Server moved) implements Event {}

    /**
     * Raises the cluster's protocol level. Answered by {@link Outcome.Reconfiguring} or {@link Outcome.Refused}.
     *
     * @param level the new level; one that is not above the current level succeeds without a change
     * @param knownBy the other members known to support that level
     * @param machines the catalog of state machines from the new level on
     * @param allowsUnresponsive whether a member of {@code knownBy} may be down
     */
    record RaiseLevel(
            long requestId, int level, Set<MemberId> knownBy, List<CatalogEntry> machines, boolean allowsUnresponsive)
            implements Event {
        public RaiseLevel {
            knownBy = Set.copyOf(knownBy);
            machines = List.copyOf(machines);
        }

        /** Raises the level only if all members are responsive. */
        public RaiseLevel(long requestId, int level, Set<MemberId> knownBy, List<CatalogEntry> machines) {
            this(requestId, level, knownBy, machines, false);
        }

        /** Raises the level of a cluster without state machines. */
        public RaiseLevel(long requestId, int level, Set<MemberId> knownBy) {
            this(requestId, level, knownBy, List.of());
        }
    }

    /**
     * Replaces the catalog of state machines. Answered by {@link Outcome.Reconfiguring} or {@link Outcome.Refused}.
     *
     * @param machines the new catalog; one that equals the current catalog succeeds without a change
     */
    record SetCatalog(long requestId, List<CatalogEntry> machines) implements Event {
        public SetCatalog {
            machines = List.copyOf(machines);
        }
    }

    /**
     * Transfers leadership (§3.10). Answered by {@link Outcome.Transferring} or {@link Outcome.Refused}. If the
     * transfer succeeds the term changes; if it fails the leader accepts proposals again after an election timeout.
     *
     * @param target the new leader, or null for the most up-to-date voter
     */
    record Transfer(long requestId, @Nullable MemberId target) implements Event {}

    /**
     * Gives a leader the health of the other members, for the rest of its term or until the next such event. Without
     * one, it considers all healthy. It affects no vote and no commit.
     *
     * @param promotable the learners that may be promoted once their logs have caught up
     * @param unhealthy the members to choose as a successor only if no other voter responds
     */
    record HealthChanged(Set<MemberId> promotable, Set<MemberId> unhealthy) implements Event {
        public HealthChanged {
            promotable = Set.copyOf(promotable);
            unhealthy = Set.copyOf(unhealthy);
        }
    }

    /** A message to a member could not be delivered, or its connection broke. Messages in flight may be lost. */
    record Unreachable(MemberId member) implements Event {}

    /**
     * All connections to a member have closed, and a new attempt has failed, so its process has probably ended. If it is
     * the leader, an election may start early. A false report is safe.
     */
    record SuspectedDown(MemberId member) implements Event {}

    /**
     * Since the last tick, data has crossed a slow link between this member and another, although no message may be
     * complete yet. This shows that the other member is alive. It confirms no read and extends no lease.
     */
    record InTransit(MemberId member) implements Event {}
}
