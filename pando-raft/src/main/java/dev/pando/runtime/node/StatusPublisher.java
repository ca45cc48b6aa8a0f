package dev.pando.runtime.node;

import dev.pando.Member;
import dev.pando.Peer;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.Term;
import dev.pando.Vitals;
import dev.pando.core.FollowerStatus;
import dev.pando.core.RaftCore;
import dev.pando.core.Role;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.status.StatusPackets;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a node shows of itself: written by its loop, read by any thread. Those who watch are called back on the delivery
 * loop.
 */
public final class StatusPublisher {
    private final RaftNode node;
    private final EventLoop callbacks;
    private final Watchers<Term> terms = new Watchers<>();
    private final Watchers<Roster> rosters = new Watchers<>();

    private volatile Term term = new Term(0, Optional.empty());
    private volatile Roster roster = new Roster(0, List.of(), List.of());
    private volatile Outlook outlook;
    private volatile long lastIndex;
    private volatile long commitIndex;
    private volatile long appliedIndex;

    /** What only the node's loop can say, as of the last tick or change. */
    private record Outlook(
            long term,
            Optional<MemberId> leader,
            long rosterIndex,
            List<Status.MemberStatus> members,
            String obstacle,
            long waitingAppends) {}

    StatusPublisher(RaftNode node, EventLoop callbacks) {
        this.node = node;
        this.callbacks = callbacks;
        this.outlook = look();
    }

    public Term term() {
        return term;
    }

    public Roster roster() {
        return roster;
    }

    /** Indexes and measurements as of now, the rest as of the last tick. Any thread. */
    public Status status() {
        Outlook seen = outlook;
        long applied = appliedIndex; // in this order: none of them is beyond the next
        long committed = commitIndex;
        long last = lastIndex;
        Vitals.Waiting waiting = new Vitals.Waiting(
                seen.waitingAppends, Math.max(0, last - committed), Math.max(0, committed - applied));
        return new Status(
                node.cluster(),
                node.self(),
                seen.term,
                seen.leader,
                committed,
                applied,
                last,
                seen.obstacle.isEmpty(),
                seen.rosterIndex,
                node.level().now(),
                seen.members,
                node.machinesStatus(),
                seen.obstacle,
                node.observation().measurements().vitals(waiting),
                node.observation().chronicle().events());
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long commitIndex() {
        return commitIndex;
    }

    /** Called by the node's loop, before anybody is told what came of it. */
    void progressed() {
        lastIndex = node.core().lastIndex();
        commitIndex = node.commitIndex();
        appliedIndex = node.appliedIndex();
    }

    public Member.Subscription onTerm(Consumer<Term> consumer) {
        return terms.add(consumer, () -> term);
    }

    public Member.Subscription onRoster(Consumer<Roster> consumer) {
        return rosters.add(consumer, () -> roster);
    }

    /** Called by the node's loop. */
    void termChanged() {
        term = new Term(node.term(), leader());
        refresh();
        terms.tell(term);
    }

    /** Called by the node's loop. Who joins may hear of a leader before it hears who that is. */
    void rosterChanged() {
        if (term.leader().isEmpty() && leader().isPresent()) {
            termChanged();
        }
        Configuration configuration = node.configuration();
        roster = new Roster(
                node.core().configuration().index(),
                peers(configuration, configuration::isVoter),
                peers(configuration, configuration::isLearner),
                peers(configuration, configuration::isReplica));
        refresh();
        rosters.tell(roster);
    }

    /** Called by the node's loop. */
    void refresh() {
        progressed();
        Outlook before = outlook;
        outlook = look();
        node.observation().membersChanged(before.members, outlook.members);
    }

    /** Called by the node's loop. */
    Packet.StatusReply statusReply(long requestId) {
        refresh();
        return StatusPackets.packet(requestId, status());
    }

    private Outlook look() {
        RaftCore core = node.core();
        Map<MemberId, FollowerStatus> followers = new TreeMap<>();
        core.followers().forEach(follower -> followers.put(follower.member(), follower));
        List<Status.MemberStatus> members = new ArrayList<>();
        for (Server server : node.configuration().servers()) {
            members.add(memberStatus(server, followers.get(server.id())));
        }
        return new Outlook(
                core.term(),
                Optional.ofNullable(core.leader()),
                core.configuration().index(),
                Collections.unmodifiableList(members),
                core.canCommit()
                        ? disks()
                        : obstacle(core, members) + node.links().refusal(),
                node.own().size());
    }

    /** Why the quorum that answers does not get on; empty if it does. */
    private String disks() {
        return node.isStalled()
                ? "The disks of too many voters take nothing more, this member's own among them: see to their free space."
                : "";
    }

    private Status.MemberStatus memberStatus(Server server, @Nullable FollowerStatus follower) {
        MemberId id = server.id();
        String address = server.address();
        if (id.equals(node.self())) {
            long durable = node.core().durableIndex();
            return new Status.MemberStatus(
                    id,
                    address,
                    role(id),
                    "ok",
                    durable,
                    lagOf(durable),
                    0,
                    0,
                    node.level().highest());
        }
        int known = node.links().saidLevel(id);
        int level = known == 0 ? -1 : known;
        if (follower == null) {
            return new Status.MemberStatus(id, address, role(id), "unknown", -1, -1, -1, -1, level);
        }
        long silentMs = (long) follower.silentTicks() * node.tickMs();
        String state = state(follower, silentMs);
        if (!follower.hasAnswered()) {
            return new Status.MemberStatus(id, address, role(id), state, -1, -1, -1, -1, level);
        }
        long match = follower.matchIndex();
        long roundTrip = node.links().roundTripMicros(id);
        return new Status.MemberStatus(id, address, role(id), state, match, lagOf(match), silentMs, roundTrip, level);
    }

    private long lagOf(long matchIndex) {
        return Math.max(0, node.core().lastIndex() - matchIndex);
    }

    private String role(MemberId id) {
        if (id.equals(node.core().leader())) {
            return "leader";
        }
        return node.configuration().isVoter(id) ? "voter" : node.configuration().isLearner(id) ? "learner" : "replica";
    }

    private String state(FollowerStatus follower, long silentMs) {
        if (silentMs > node.electionTimeoutMs()) {
            return NodeMonitor.UNREACHABLE;
        }
        if (follower.state() != FollowerStatus.State.PIPELINE) {
            return "probing";
        }
        return follower.matchIndex() < node.commitIndex() ? "catching-up" : "ok";
    }

    /** Why no append would be committed now. */
    private static String obstacle(RaftCore core, List<Status.MemberStatus> members) {
        MemberId leader = core.leader();
        if (leader == null) {
            return "Nobody leads, as far as this member knows.";
        }
        if (core.role() != Role.LEADER) {
            return "The leader, " + leader.brief() + ", was not heard of within an election timeout.";
        }
        return "Too few voters answer; these do not: "
                + members.stream()
                        .filter(member ->
                                member.role().equals("voter") && member.state().equals(NodeMonitor.UNREACHABLE))
                        .map(member -> member.id().brief() + " (" + member.address() + ")")
                        .collect(Collectors.joining(", "))
                + ".";
    }

    private Optional<Peer> leader() {
        MemberId leader = node.core().leader();
        return leader == null
                ? Optional.empty()
                : node.configuration().server(leader).map(s -> new Peer(s.id(), s.address()));
    }

    private static List<Peer> peers(Configuration configuration, Predicate<MemberId> which) {
        return configuration.servers().stream()
                .filter(server -> which.test(server.id()))
                .map(server -> new Peer(server.id(), server.address()))
                .toList();
    }

    /** Those who watch one thing. */
    private final class Watchers<T> {
        private final List<Consumer<T>> consumers = new CopyOnWriteArrayList<>();

        Member.Subscription add(Consumer<T> consumer, java.util.function.Supplier<T> present) {
            callbacks.execute(() -> {
                consumers.add(consumer);
                consumer.accept(present.get());
            });
            return () -> callbacks.execute(() -> consumers.remove(consumer));
        }

        void tell(T value) {
            consumers.forEach(consumer -> callbacks.execute(() -> {
                if (consumers.contains(consumer)) {
                    consumer.accept(value);
                }
            }));
        }
    }
}
