package dev.pando.runtime.membership;

import static dev.pando.runtime.context.Rejections.busy;
import static dev.pando.runtime.context.Rejections.invalid;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.internal.UnknownAddress;
import dev.pando.runtime.catalog.CatalogManager;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.health.VoterChecks;
import dev.pando.runtime.peer.IncarnationRegistry;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.transport.Packet;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues the configuration changes requested from this leader and runs them one at a time, in order. A request completes
 * when its configuration commits (§4.1) or, with joint consensus, when the final configuration commits (§4.3). Runs on
 * the node's event loop.
 */
public final class ConfigChangeQueue {
    private static final int MAX_PENDING = 1000;

    /** How long a change may block the queue while it waits for new voters to catch up. */
    private static final int CATCH_UP_ELECTION_TIMEOUTS = 2;

    private final NodeContext node;
    private final ProtocolLevelManager levels;
    private final IncarnationRegistry incarnations;
    private final PeerDialer dialer;
    private final CatalogManager catalog;
    private final VoterChecks voters;
    private final boolean isFleetMetadata;
    private final ArrayDeque<PendingChange> waiting = new ArrayDeque<>();

    /** Whether the head of {@link #waiting} has been submitted to the Raft core and awaits its response. */
    private boolean submitted;

    /** Whether the Raft core deferred the change. It is retried when the commit index advances, or at the next tick. */
    private boolean deferred;

    private long deferredAtCommitIndex;

    /** How long the head of {@link #waiting} has been waiting for its new voters to catch up. */
    private long catchUpTicks;

    /** When the members were first checked for the head of {@link #waiting}; null until then. */
    private VoterChecks.@Nullable Start checkStart;

    /** The log index of the head of {@link #waiting}; 0 if not appended. It commits in this leader's term or never. */
    private long appendedIndex;

    private long appendedTerm;

    /** Whether that entry is C_old,new. If so, the change completes with C_new, which the Raft core appends itself. */
    private boolean isAppendedJoint;

    /**
     * A pending change.
     *
     * @param check returns why the change is rejected, or null; called right before each attempt
     * @param change builds the Raft core's event from a request id
     * @param join null unless this is a join request
     * @param response builds the response from the index of the committed configuration
     */
    private record PendingChange(
            long requestId,
            Supplier<Packet.@Nullable Refusal> check,
            LongFunction<Event> change,
            Packet.@Nullable Join join,
            LongFunction<Packet> response,
            Consumer<Packet> reply) {
        void reject(Packet.Refusal rejection) {
            reply.accept(new Packet.Refused(requestId, rejection));
        }
    }

    public ConfigChangeQueue(
            NodeContext node,
            ProtocolLevelManager levels,
            IncarnationRegistry incarnations,
            PeerDialer dialer,
            CatalogManager catalog,
            VoterChecks voters,
            boolean isFleetMetadata) {
        this.isFleetMetadata = isFleetMetadata;
        this.voters = voters;
        this.catalog = catalog;
        this.levels = levels;
        this.incarnations = incarnations;
        this.dialer = dialer;
        this.node = node;
    }

    public void join(Packet.Join join, Consumer<Packet> reply) {
        add(new PendingChange(
                join.requestId(),
                () -> checkJoin(join),
                id -> new Event.Reconfigure(id, admission(join)),
                join,
                index -> new Packet.Joining(join.requestId(), node.cluster(), index),
                reply));
    }

    /**
     * Builds the change for a join. A replaced member is removed first to free its address; at most one voter changes.
     */
    private static Reconfiguration admission(Packet.Join join) {
        Change addition =
                join.isReplica() ? new Change.AddReplica(join.server()) : new Change.AddLearner(join.server());
        MemberId replaced = join.replaced();
        return replaced == null
                ? Reconfiguration.of(addition)
                : Reconfiguration.of(new Change.Remove(replaced), addition);
    }

    public void reconfigure(Packet.Reconfigure reconfigure, Consumer<Packet> reply) {
        add(new PendingChange(
                reconfigure.requestId(),
                () -> null,
                id -> new Event.Reconfigure(id, reconfigure.reconfiguration()),
                null,
                index -> new Packet.Reconfigured(reconfigure.requestId(), index, members()),
                reply));
    }

    /** Returns the configuration without the catalog, which the caller does not need. */
    private Configuration members() {
        return node.configuration().withMachines(List.of());
    }

    public void retire(Packet.Retire retire, Consumer<Packet> reply) {
        add(new PendingChange(
                retire.requestId(),
                () -> catalog.checkRetirement(retire.machine()),
                id -> new Event.SetCatalog(id, catalog.withRetired(retire.machine())),
                null,
                index -> new Packet.Done(retire.requestId()),
                reply));
    }

    /** Advances the queue. Called when a change may have committed or become possible. */
    public void proceed() {
        completeCommitted();
        PendingChange first = waiting.peek();
        boolean mayRetry = !deferred || node.commitIndex() > deferredAtCommitIndex;
        if (first != null && appendedIndex == 0 && !submitted && mayRetry && node.isLeader()) {
            submit(first);
        }
    }

    private void completeCommitted() {
        PendingChange first = waiting.peek();
        if (first == null || appendedIndex == 0 || node.commitIndex() < appendedIndex) {
            return;
        }
        if (!node.core().matches(appendedIndex, appendedTerm)) {
            return; // another leader overwrote the entry; leaderChanged() rejects the request
        }
        ConfigurationAt committed = node.core().committedConfiguration();
        if (isAppendedJoint && committed.configuration().isJoint()) {
            return;
        }
        removeFirst();
        long index = isAppendedJoint ? committed.index() : appendedIndex;
        appendedIndex = 0;
        first.reply().accept(first.response().apply(index));
    }

    public boolean isIdle() {
        return waiting.isEmpty();
    }

    public void tick() {
        catchUpTicks++;
        retry();
    }

    /** Retries a deferred change, for example because a member has reported its health. */
    public void retry() {
        deferred = false;
        proceed();
    }

    /**
     * Rejects all pending requests. Their changes may or may not commit, and the callers retry. Committed changes are
     * acknowledged first, because a leader that removes itself steps down as soon as the removal commits.
     */
    public void leaderChanged() {
        completeCommitted();
        List<PendingChange> lost = List.copyOf(waiting);
        waiting.clear();
        checkStart = null;
        submitted = false;
        appendedIndex = 0;
        lost.forEach(pending -> pending.reject(node.rejections().noLeader()));
    }

    private void add(PendingChange pending) {
        if (waiting.size() == MAX_PENDING) {
            pending.reject(busy("Too many membership changes are pending; retry later."));
            return;
        }
        if (waiting.isEmpty()) {
            catchUpTicks = 0;
        }
        waiting.add(pending);
        proceed();
    }

    private void removeFirst() {
        waiting.remove();
        checkStart = null;
        catchUpTicks = 0;
    }

    private void submit(PendingChange pending) {
        Packet.Join join = pending.join();
        if (join != null && hasMoved(join.server())) {
            readdress(pending, join.server());
            return;
        }
        Packet.Refusal rejection = pending.check().get();
        if (rejection != null) {
            rejectFirst(pending, rejection);
            return;
        }
        if (join != null && join.server().isWitness() && levels.current() < FeatureLevel.WITNESSES) {
            awaitBaseline(pending);
            return;
        }
        submitted = true;
        deferred = false;
        if (join == null || node.core().wasRemoved(join.server().id())) {
            propose(pending, pending.change());
        } else {
            claimAddress(pending, join.server(), join.replaced(), pending.change());
        }
    }

    /** Defers a request until the leader has raised the protocol level, or rejects it if the level cannot rise. */
    private void awaitBaseline(PendingChange pending) {
        String obstacle = catalog.obstacleToLevel();
        if (obstacle == null) {
            defer();
        } else {
            rejectFirst(pending, invalid(obstacle));
        }
    }

    private void propose(PendingChange pending, LongFunction<Event> change) {
        Outcome unhealthy = null;
        if (change.apply(0) instanceof Event.Reconfigure event && node.core().hasCommittedInTerm()) {
            checkStart = checkStart == null ? voters.start() : checkStart;
            unhealthy = voters.check(event.reconfiguration(), checkStart);
        }
        if (unhealthy == null) {
            node.request(change, outcome -> onOutcome(pending, outcome));
        } else {
            Outcome rejection = unhealthy;
            node.loop().execute(() -> onOutcome(pending, rejection));
        }
    }

    /** Checks the conditions for joining that the Raft core does not check. Returns the rejection, or null. */
    private Packet.@Nullable Refusal checkJoin(Packet.Join join) {
        int level = levels.current();
        if (join.highestLevel() < level) { // the member that it contacted may not know the current level
            boolean isFinal = join.highestLevel() < levels.committed();
            return new Packet.Refusal(
                    isFinal ? Packet.Refusal.Code.INVALID : Packet.Refusal.Code.BUSY,
                    null,
                    "The cluster" + FeatureLevel.REACHED + level + ", but member "
                            + join.server().id().brief() + " supports at most level " + join.highestLevel()
                            + ". Upgrade Pando on that member, or raise its protocol level limit"
                            + " (maxProtocolLevel).");
        }
        boolean isKnown = node.configuration().contains(join.server().id())
                || node.core().wasRemoved(join.server().id());
        Packet.Refusal mismatch = isKnown && join.machines() == null ? null : catalog.checkJoin(join);
        if (mismatch != null) {
            return mismatch;
        }
        MemberId replaced = join.replaced();
        return replaced == null ? null : checkReplaceable(replaced);
    }

    private void rejectFirst(PendingChange pending, Packet.Refusal rejection) {
        submitted = false;
        removeFirst();
        pending.reject(rejection);
        proceed();
    }

    private boolean hasMoved(Server server) {
        return node.configuration()
                .server(server.id())
                .filter(known -> !known.address().equals(server.address()))
                .isPresent();
    }

    /**
     * Verifies an address change before proposing it, because the request may be wrong. The member must respond at the
     * new address, and no other process may be running as that member at the old one.
     */
    private void readdress(PendingChange pending, Server moved) {
        submitted = true;
        deferred = false;
        whenReached(pending, moved, () -> claimAddress(pending, moved, null, id -> new Event.Readdress(id, moved)));
    }

    /** Continues if the member responds at this address and nowhere else. Otherwise rejects the request. */
    private void whenReached(PendingChange pending, Server moved, Runnable then) {
        dialer.probe(moved, probe -> {
            if (!isFirst(pending)) {
                return;
            }
            Long incarnation = probe.incarnation();
            if (incarnation == null) {
                rejectFirst(
                        pending,
                        busy("The leader cannot reach member " + moved.id().brief() + " at " + moved.address() + ": "
                                + probe.detail()));
            } else if (incarnations.isAnother(moved.id(), incarnation)) {
                rejectFirst(
                        pending,
                        busy("Another process is running as member "
                                + moved.id().brief()
                                + " at its previous address. A data directory must not be used twice or copied."));
            } else {
                then.run();
            }
        });
    }

    /**
     * Proposes a change that gives the claimant its address. If the configuration lists another member there, and the
     * claimant responds in its place, the address is vacated first.
     *
     * @param replaced the member that the change removes, which frees its address; or null
     */
    private void claimAddress(
            PendingChange pending, Server claimant, @Nullable MemberId replaced, LongFunction<Event> change) {
        Server holder = node.configuration().servers().stream()
                .filter(server -> server.address().equals(claimant.address()))
                .findFirst()
                .orElse(null);
        if (holder == null || holder.id().equals(claimant.id()) || holder.id().equals(replaced)) {
            propose(pending, change);
            return;
        }
        dialer.probe(holder, probe -> {
            if (!isFirst(pending)) {
                return;
            }
            if (probe.incarnation() != null) {
                propose(pending, change); // the Raft core rejects it, naming the holder
            } else if (probe.isOtherMember()) {
                whenReached(pending, claimant, () -> vacate(pending, holder, claimant));
            } else {
                rejectFirst(
                        pending,
                        busy("The address " + holder.address() + " is listed for member "
                                + holder.id().brief() + ", and the leader cannot verify which member is there: "
                                + probe.detail()));
            }
        });
    }

    /** Records that the holder's address is unknown. The request is submitted again once that is committed. */
    private void vacate(PendingChange pending, Server holder, Server claimant) {
        node.request(id -> new Event.Readdress(id, UnknownAddress.of(holder.id())), outcome -> {
            if (!(outcome instanceof Outcome.Reconfiguring)) {
                onOutcome(pending, outcome);
                return;
            }
            node.log()
                    .warn(
                            "Member {} has taken the address {} of member {}, whose address is unknown until it"
                                    + " reports a new one. If that member is permanently lost, remove it.",
                            claimant.id().brief(),
                            holder.address(),
                            holder.id().brief());
            if (isFirst(pending)) {
                defer();
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // the same request, not an equal one
    private boolean isFirst(PendingChange pending) {
        return waiting.peek() == pending;
    }

    /** Returns why the member cannot be replaced, or null if it can be or already has been. */
    private Packet.@Nullable Refusal checkReplaceable(MemberId replaced) {
        if (node.isResponsive(replaced)) {
            return busy("Cannot replace member " + replaced.brief() + ": it is still responding, and only a lost member"
                    + " can be replaced. Check the member id, or have that member leave and then join"
                    + " without replacing it.");
        }
        if (node.configuration().contains(replaced) || node.core().wasRemoved(replaced)) {
            return null;
        }
        boolean isBeingRemoved =
                node.core().committedConfiguration().configuration().contains(replaced);
        if (isBeingRemoved) {
            return busy("The removal of member " + replaced.brief() + " is not committed yet; retry later.");
        }
        // In the fleet's metadata group, a host names its own former member, so an unknown id is no typing error.
        // The group has forgotten that member if its data went back in time.
        return isFleetMetadata
                ? null
                : invalid("Cannot replace member " + replaced.brief() + ": there is no such member.");
    }

    private void onOutcome(PendingChange pending, Outcome outcome) {
        if (!isFirst(pending)) {
            return;
        }
        submitted = false;
        if (outcome instanceof Outcome.Reconfiguring reconfiguring) {
            appendedIndex = reconfiguring.index();
            appendedTerm = reconfiguring.term();
            isAppendedJoint = reconfiguring.isJoint();
            proceed();
        } else if (outcome instanceof Outcome.Refused refused
                && (!isTransient(refused.reason()) || hasCatchUpTimedOut(refused.reason()))) {
            rejectFirst(pending, node.rejections().of(refused));
        } else {
            defer();
        }
    }

    private void defer() {
        submitted = false;
        deferred = true;
        deferredAtCommitIndex = node.commitIndex();
    }

    /** Returns whether to reject the change, so that a lagging member does not block the queue. The caller retries. */
    private boolean hasCatchUpTimedOut(Outcome.Reason reason) {
        if (reason != Outcome.Reason.NOT_READY) {
            catchUpTicks = 0;
        }
        return catchUpTicks > (long) CATCH_UP_ELECTION_TIMEOUTS * node.config().electionTicks();
    }

    private static boolean isTransient(Outcome.@Nullable Reason reason) {
        return reason == Outcome.Reason.NOT_READY
                || reason == Outcome.Reason.CHANGE_PENDING
                || reason == Outcome.Reason.TRANSFERRING;
    }
}
