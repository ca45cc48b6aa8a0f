package dev.pando.client.connection;

import dev.pando.ClusterReplacedException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.FailureCause;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.loop.EventLoop;
import dev.pando.status.PeerReport;
import dev.pando.transport.Address;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The member addresses and cluster id known to a client. Addresses that the caller configured are kept forever; those
 * learned from members are replaced whenever a member reports a newer membership (roster). A group's client starts
 * with no address, and takes the latest result of its {@link GroupLocator} as the configured ones. Confined to the
 * client's event loop, except where a method is marked thread-safe.
 */
public final class KnownAddresses {
    private final String description;

    /** Null unless the members are a group's replicas on hosts. */
    private final @Nullable GroupLocator locator;

    private List<String> configured;
    private final Set<String> learned = new LinkedHashSet<>();

    /** The latest failure of each address, cleared when a packet arrives from that address. */
    private final Map<String, CloseReason> failures = new LinkedHashMap<>();

    /** For each member, the index of the latest configuration that contained it. */
    private final Map<MemberId, Long> lastSeen = new HashMap<>();

    /** The member that was last found or listed at each address. A member may have several addresses. */
    private final Map<String, MemberId> owners = new HashMap<>();

    /** The witnesses in the latest roster. */
    private Set<MemberId> witnesses = Set.of();

    private ClusterId cluster = ClusterId.UNKNOWN;

    /** The successor of each cluster that the client saw to be replaced, before it chose its own. */
    private final Map<ClusterId, Verdict.Welcome> successors = new HashMap<>();

    /** Where the client has met the successor of its cluster; null if it has not. Never reset. */
    private @Nullable String successorAddress;

    /** The index of the roster that {@link #learned} came from. */
    private long rosterIndex;

    /** The latest errors of all addresses, for error messages. Written by the loop, read by any thread. */
    private volatile String errors = "";

    private volatile boolean hasFoundHost;

    /** The election timeout that a member stated last; 0 until then. */
    private volatile int electionTimeoutMs;

    /** The tasks that wait for the lookup in flight; empty if there is none. */
    private final Set<Runnable> lookupWaiters = new LinkedHashSet<>();

    private final ReplacementTimer replacement = new ReplacementTimer();
    private String lookupProblem = "";
    private final CredentialRejections rejections = new CredentialRejections();
    private Consumer<RaftException> onLookupFailure = failure -> {};

    public KnownAddresses(List<String> configured) {
        this.configured = normalize(configured);
        this.description = String.join(", ", this.configured);
        this.locator = null;
    }

    public KnownAddresses(String group, GroupLocator locator) {
        this.configured = List.of();
        this.description = "the hosts of group '" + group + "'";
        this.locator = locator;
    }

    /**
     * Returns the addresses in their canonical form, without duplicates.
     *
     * @throws IllegalArgumentException if one is malformed, or there is none
     */
    public static List<String> normalize(List<String> configured) {
        if (configured.isEmpty()) {
            throw new IllegalArgumentException("At least one member address is required, as HOST:PORT.");
        }
        return configured.stream()
                .map(address -> Address.parse(Objects.requireNonNull(address, "address")))
                .map(Address::toString)
                .distinct()
                .toList();
    }

    /** Returns the configured addresses, for error messages. Thread-safe. */
    public String configured() {
        return description;
    }

    /** Returns whether the members are a group's replicas on hosts. Thread-safe. */
    public boolean isOfGroup() {
        return locator != null;
    }

    /** Returns whether a group's client found this host by itself, so that the application cannot mean its replica. */
    public boolean isDiscoveredHost(String address) {
        return locator != null && !locator.isGiven(address);
    }

    /** Returns whether an address has rejected the client because it belongs to a host. Thread-safe. */
    public boolean hasFoundHost() {
        return hasFoundHost;
    }

    /** @param handler receives the failure of each lookup after which waiting is pointless */
    public void onLookupFailure(Consumer<RaftException> handler) {
        onLookupFailure = handler;
    }

    /**
     * Finds out what became of a cluster in which no member is of use. A group's client asks the hosts, unless a lookup
     * is in flight; any other examines the addresses' failures. The outcome is reported in a later task of the loop.
     *
     * @param onFound run if the lookup adds an address; once, however often the same object is passed
     */
    void lookUp(EventLoop loop, Runnable onFound) {
        if (locator == null) {
            checkReplacement(loop);
        } else if (lookupWaiters.add(onFound) && lookupWaiters.size() == 1) {
            List<String> tried = all();
            List<String> members = rosterIndex == 0
                    ? tried
                    : tried.stream().filter(learned::contains).toList();
            locator.locate(
                    new GroupLocator.Request(cluster, tried, members),
                    placement -> onPlacement(placement, loop.nanoTime()));
        }
    }

    /** Returns whether the next handshake decides which cluster the client uses. A group's locator decides that itself. */
    boolean mustChooseCluster() {
        return locator == null && cluster.equals(ClusterId.UNKNOWN);
    }

    Map<ClusterId, Verdict.Welcome> successors() {
        return successors;
    }

    /** Returns whether a recovery has replaced the client's cluster, which must then never serve the client again. */
    boolean isSuperseded() {
        return successorAddress != null;
    }

    /** Fails the pending calls, in a later task, because the addresses lead to several clusters. */
    void reportConflict(EventLoop loop, String detail) {
        RaftException failure =
                new NotDoneException(detail, new FailureCause(FailureCause.Kind.SEVERAL_CLUSTERS, detail));
        loop.execute(() -> onLookupFailure.accept(failure));
    }

    /** Records an attempt that did not open. Fails the pending calls, in a later task, if a certificate is the cause. */
    void checkCredentials(EventLoop loop, String address, CloseReason reason) {
        RaftException failure = rejections.onFailure(address, reason, this, loop.nanoTime());
        if (failure != null) {
            loop.execute(() -> onLookupFailure.accept(failure));
        }
    }

    /** Keeps earlier rejections from failing a new call, since the certificate may have been renewed. */
    void forgetRejections() {
        rejections.reset();
    }

    private void checkReplacement(EventLoop loop) {
        if (isSuperseded()) {
            RaftException failure = new ClusterReplacedException("Cluster " + cluster
                    + " was replaced in a recovery, and its successor runs at " + successorAddress
                    + ". Open a new client to use that." + errors);
            loop.execute(() -> onLookupFailure.accept(failure));
            return;
        }
        if (cluster.equals(ClusterId.UNKNOWN)) {
            return;
        }
        List<String> all = all();
        List<String> taken = all.stream().filter(this::hasOtherCluster).toList();
        // The address of a removed member may be reused. That matters only if a new client would have no other.
        boolean hasSuccessor = taken.containsAll(configured)
                || taken.stream().anyMatch(address -> owners.containsKey(address) && !isRemoved(address));
        if (replacement.onSearchFailed(hasSuccessor, loop.nanoTime(), timeoutNanos(ClientTimeout.CLUSTER_REPLACED))
                || taken.equals(all)) {
            RaftException failure = new ClusterReplacedException("Cluster " + cluster
                    + " has no reachable leader, and another cluster now runs at " + String.join(", ", taken)
                    + ", as after a restore. Open a new client to use that." + errors);
            loop.execute(() -> onLookupFailure.accept(failure));
        }
    }

    private boolean hasOtherCluster(String address) {
        CloseReason reason = failures.get(address);
        return reason != null
                && (reason.refusal() == Verdict.Code.OTHER_CLUSTER || reason.refusal() == Verdict.Code.HOST);
    }

    private void onPlacement(GroupLocator.Placement placement, long nowNanos) {
        List<Runnable> waiters = List.copyOf(lookupWaiters);
        lookupWaiters.clear();
        boolean hasNewAddress = !all().containsAll(placement.hosts());
        if (!placement.hosts().isEmpty()) {
            cluster = placement.cluster();
            configured = placement.hosts();
        }
        lookupProblem = placement.problem();
        updateErrors();
        boolean isReplaced = replacement.onSearchFailed(
                placement.replaced() != null, nowNanos, timeoutNanos(ClientTimeout.GROUP_REPLACED));
        RaftException failure = isReplaced ? placement.replaced() : placement.failure();
        if (failure != null) {
            onLookupFailure.accept(failure);
        } else if (hasNewAddress) {
            waiters.forEach(Runnable::run);
        }
    }

    /** Ends any lookup. */
    public void close() {
        if (locator != null) {
            locator.close();
        }
    }

    /** Returns all addresses, without duplicates, in the order in which they are tried. */
    List<String> all() {
        Set<String> all = new LinkedHashSet<>(configured);
        // A roster lists port 0 for a member whose address another member has taken.
        learned.stream().filter(address -> !UnknownAddress.is(address)).forEach(all::add);
        return new ArrayList<>(all);
    }

    /**
     * Returns the address to try after a failure. It passes over removed members, witnesses and the other addresses of
     * the member that the client has just left, until all remaining addresses have failed.
     *
     * @param left the member that was connected last, or null
     * @param failures the number of consecutive failures, including the loss of that member
     */
    String next(String lastTried, @Nullable MemberId left, int failures) {
        List<String> all = all();
        Collections.rotate(all, -(all.indexOf(lastTried) + 1));
        List<String> promising = all.stream()
                .filter(address -> !isRemoved(address) && (left == null || !belongsTo(address, left)))
                .filter(address -> !isWitness(address))
                .toList();
        return (promising.isEmpty() || failures > promising.size() ? all : promising).get(0);
    }

    boolean isRemoved(String address) {
        MemberId owner = owners.get(address);
        return owner != null && lastSeen.getOrDefault(owner, 0L) < rosterIndex;
    }

    private boolean isWitness(String address) {
        MemberId owner = owners.get(address);
        return owner != null && witnesses.contains(owner);
    }

    boolean belongsTo(String address, MemberId member) {
        return member.equals(owners.get(address));
    }

    /** Records which member responded at an address. */
    void identify(String address, MemberId member) {
        owners.put(address, member);
    }

    /** Returns the number of full members in the latest known roster, or 0 if none is known. */
    public int memberCount() {
        return rosterIndex == 0 ? 0 : learned.size() - witnesses.size();
    }

    /** Returns the cluster id, which is unknown until the first handshake and never changes afterwards. */
    public ClusterId cluster() {
        return cluster;
    }

    /** Returns the length of a timeout in this cluster. Thread-safe. */
    public long timeoutNanos(ClientTimeout timeout) {
        return timeout.nanos(electionTimeoutMs);
    }

    void learn(Verdict.Welcome welcome) {
        rejections.reset();
        cluster = welcome.cluster();
        if (welcome.electionTimeoutMs() != 0) {
            electionTimeoutMs = welcome.electionTimeoutMs();
        }
    }

    void learn(Packet.StatusReply status) {
        if (status.canCommit()) {
            replacement.onLeaderFound();
        }
        for (Packet.MemberStatus member : status.members()) {
            lastSeen.merge(member.id(), status.configurationIndex(), Math::max);
        }
        if (status.configurationIndex() >= rosterIndex && !status.members().isEmpty()) {
            if (locator != null && status.configurationIndex() > rosterIndex) {
                locator.learnHosts(status.members().stream()
                        .map(Packet.MemberStatus::address)
                        .toList());
            }
            rosterIndex = status.configurationIndex();
            witnesses = Set.copyOf(PeerReport.of(status).witnesses());
            learned.clear();
            for (Packet.MemberStatus member : status.members()) {
                learned.add(member.address());
                identify(member.address(), member.id());
            }
            owners.keySet().removeIf(this::isForgotten);
            if (failures.keySet().removeIf(this::isForgotten)) {
                updateErrors();
            }
        } else if (status.canCommit()) {
            // The roster with the higher index may have come from a deposed leader, and never been committed.
            status.members().forEach(member -> learned.add(member.address()));
        }
    }

    private boolean isForgotten(String address) {
        return !learned.contains(address) && !configured.contains(address);
    }

    void learn(Packet.Refusal rejection) {
        String leader = rejection.leader();
        if (leader != null) {
            learned.add(leader);
        }
    }

    /** Returns whether this status has a newer roster than any that contained the member, and omits the member. */
    public boolean showsRemoval(Packet.StatusReply status, MemberId member) {
        return status.configurationIndex() > lastSeen.getOrDefault(member, 0L)
                && status.members().stream().noneMatch(m -> m.id().equals(member));
    }

    void recordFailure(String address, CloseReason reason) {
        if (reason.refusal() == Verdict.Code.HOST) {
            hasFoundHost = true;
        }
        if (reason.refusal() == Verdict.Code.SUPERSEDED) {
            successorAddress = address;
        }
        failures.put(address, reason);
        updateErrors();
    }

    void clearFailure(String address) {
        if (failures.remove(address) != null || !lookupProblem.isEmpty()) {
            lookupProblem = "";
            updateErrors();
        }
    }

    /** Returns whether every configured address has rejected the client permanently. A group may have moved. */
    public boolean allRejected() {
        return locator == null
                && configured.stream().allMatch(address -> {
                    CloseReason reason = failures.get(address);
                    return reason != null && (reason.isRefusedForGood() || reason.kind() == CloseReason.Kind.PROTOCOL);
                });
    }

    /** Returns whether an address has rejected the client because its credential is on the deny list. */
    public boolean isDenied() {
        return failures.values().stream().anyMatch(reason -> reason.refusal() == Verdict.Code.DENIED);
    }

    /** Returns the latest errors of the failing addresses, to append to a message; may be empty. Thread-safe. */
    public String errors() {
        return errors;
    }

    private void updateErrors() {
        Set<String> details = new LinkedHashSet<>();
        for (CloseReason reason : failures.values()) { // linking a stream would delay the first failover
            details.add(" " + reason.detail());
        }
        errors = String.join("", details) + lookupProblem;
    }
}
