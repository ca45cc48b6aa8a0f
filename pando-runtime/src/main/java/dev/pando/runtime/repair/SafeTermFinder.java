package dev.pando.runtime.repair;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.transport.Packet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds a term in which a member can safely resume after losing its stored term and vote, as through corruption. A
 * candidate may still be counting the lost vote, in a term that this member does not remember. That vote becomes
 * harmless once a leader has committed a new entry without this member: a candidate that counts the vote in a later
 * term lacks that entry, yet would need the vote of a member that has it (§3.6.1, §3.6.3).
 *
 * <p>With at most two voters, nothing commits without this member. But then no leader is elected without the other
 * voter either, and that voter votes only once per term. So it is enough to learn the term of every server, including
 * those that may have become voters without the other voter's knowledge.
 *
 * <p>Weaker conditions are unsafe: an unreachable candidate may be in a later term than the leader, a removed server
 * may still be electable, and a process can pause for hours.
 *
 * <p>Runs on the repair's event loop.
 */
final class SafeTermFinder {
    /** With at most this many voters, every quorum includes all of them. */
    private static final int PAIR = 2;

    private final MemberId self;

    /** The configurations in this member's log: the latest known to be committed, and all later ones. */
    private final List<ConfigurationAt> localConfigurations;

    /** The latest reply from each member. */
    private final Map<MemberId, Packet.TermReply> replies = new HashMap<>();

    /** By term, the last index of the leader's log when it first replied. */
    private final Map<Long, Long> leaderLastIndexes = new HashMap<>();

    /** The highest term in which a new entry has committed since polling began; 0 if there is none. */
    private long commitTerm;

    SafeTermFinder(MemberId self, List<ConfigurationAt> localConfigurations) {
        this.self = self;
        this.localConfigurations = List.copyOf(localConfigurations);
    }

    void replied(MemberId member, Packet.TermReply reply) {
        replies.put(member, reply);
        if (reply.leads()) {
            long lastIndex = leaderLastIndexes.computeIfAbsent(reply.term(), term -> reply.lastIndex());
            if (reply.commitIndex() > lastIndex) {
                commitTerm = Math.max(commitTerm, reply.term());
            }
        }
    }

    /** Whether {@link #term} is known. */
    boolean isComplete() {
        return commitTerm > 0 || haveAllOfAPairReplied();
    }

    private boolean haveAllOfAPairReplied() {
        Map<MemberId, Server> servers = servers();
        boolean isPair = localVoters() <= PAIR
                && servers.keySet().stream()
                        .map(replies::get)
                        .allMatch(reply -> reply == null || reply.voters() <= PAIR);
        return isPair && !servers.isEmpty() && awaited().isEmpty();
    }

    /** Counts the voters according to this member's own log. */
    private long localVoters() {
        return voters(latestLocal()).map(Server::id).distinct().count();
    }

    /** Returns the configurations in this member's log that may still be in effect. */
    private Stream<ConfigurationAt> latestLocal() {
        long committed = configurationIndex();
        return localConfigurations.stream().filter(at -> at.index() >= committed);
    }

    /** Returns the term in which the member may resume. It must act as if it had already voted in that term. */
    long term() {
        return commitTerm > 0
                ? commitTerm
                : replies.values().stream()
                        .mapToLong(Packet.TermReply::term)
                        .max()
                        .orElse(0);
    }

    /** Returns the servers whose term is still needed. */
    List<Server> awaited() {
        Map<MemberId, Server> required = servers();
        formerVoters().forEach(server -> required.putIfAbsent(server.id(), server));
        return required.values().stream()
                .filter(server -> !server.id().equals(self) && !replies.containsKey(server.id()))
                .toList();
    }

    /**
     * Returns all voters in this member's log. The lost vote may be for a removed one, which it could elect alone, or
     * with a peer that restarts and forgets that the removal is committed.
     */
    private Stream<Server> formerVoters() {
        return voters(localConfigurations.stream());
    }

    private static Stream<Server> voters(Stream<ConfigurationAt> configurations) {
        return configurations.flatMap(
                at -> at.configuration().servers().stream().filter(server -> isVoter(at, server)));
    }

    private static boolean isVoter(ConfigurationAt at, Server server) {
        return at.configuration().isVoter(server.id());
    }

    /**
     * Returns all current and former addresses of other members. One that has replied may since have moved or been
     * elected.
     */
    Set<String> addresses() {
        return Stream.concat(
                        localConfigurations.stream().flatMap(at -> at.configuration().servers().stream()),
                        replies.values().stream().flatMap(reply -> reply.servers().stream()))
                .filter(server -> !server.id().equals(self))
                .map(Server::address)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /**
     * Returns the servers of the latest configuration that any member knows to be committed and of all later ones, plus
     * any further servers that their replies name.
     */
    private Map<MemberId, Server> servers() {
        long committed = configurationIndex();
        Deque<Server> found = new ArrayDeque<>();
        latestLocal().forEach(at -> found.addAll(at.configuration().servers()));
        for (Packet.TermReply reply : replies.values()) {
            if (reply.configurationIndex() == committed) {
                found.addAll(reply.servers());
            }
        }
        Map<MemberId, Server> servers = new LinkedHashMap<>();
        while (!found.isEmpty()) {
            Server server = found.remove();
            Packet.TermReply reply = replies.get(server.id());
            if (servers.putIfAbsent(server.id(), server) == null && reply != null) {
                found.addAll(reply.servers());
            }
        }
        return servers;
    }

    private long configurationIndex() {
        long known = localConfigurations.stream()
                .mapToLong(ConfigurationAt::index)
                .min()
                .orElse(0);
        return replies.values().stream()
                .mapToLong(Packet.TermReply::configurationIndex)
                .reduce(known, Math::max);
    }
}
