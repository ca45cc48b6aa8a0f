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
 * Finds a term in which a member may go on that has lost its own, and its vote. Somebody may still count on that vote, in a term that this member does not
 * remember. It does no harm from then on that a leader has committed something without this member that was not there before: whoever counts on the vote in a
 * later term lacks that entry, and one of those who have it would have to vote for it (§3.6.1, §3.6.3).
 *
 * <p>That can't be where there are two voters at the most, since nothing is committed without this one. But there nobody is elected without the other one either, which
 * votes once in a term; so it is enough that all servers say in which term they are, even those that may have become a voter without the other's knowledge.
 *
 * <p>See {@code docs/decisions/0036-a-lost-vote-is-found-again.md}.
 */
final class SafeTermFinder {
    /** Of so many voters none can do without the other. */
    private static final int PAIR = 2;

    private final MemberId self;

    /** Of this member's own log: the latest that it knows to be committed, and all after it. */
    private final List<ConfigurationAt> own;

    /** The latest of each member. */
    private final Map<MemberId, Packet.TermReply> replies = new HashMap<>();

    /** Up to where the log of a term's leader went when it was first asked. */
    private final Map<Long, Long> leadersLogs = new HashMap<>();

    /** In which something was committed since; 0 if nothing was. */
    private long termOfCommit;

    SafeTermFinder(MemberId self, List<ConfigurationAt> own) {
        this.self = self;
        this.own = List.copyOf(own);
    }

    void replied(MemberId member, Packet.TermReply reply) {
        replies.put(member, reply);
        if (reply.leads()) {
            long lastIndex = leadersLogs.computeIfAbsent(reply.term(), term -> reply.lastIndex());
            if (reply.commitIndex() > lastIndex) {
                termOfCommit = Math.max(termOfCommit, reply.term());
            }
        }
    }

    /** Whether {@link #term} is known. */
    boolean isComplete() {
        return termOfCommit > 0 || haveAllOfAPairReplied();
    }

    private boolean haveAllOfAPairReplied() {
        Map<MemberId, Server> servers = servers();
        boolean isPair = ownVoters() <= PAIR
                && servers.keySet().stream()
                        .map(replies::get)
                        .allMatch(reply -> reply == null || reply.voters() <= PAIR);
        return isPair && !servers.isEmpty() && awaited(servers).isEmpty();
    }

    /** By what is in this member's own log. */
    private long ownVoters() {
        return latestOwn()
                .flatMap(at ->
                        at.configuration().servers().stream().map(Server::id).filter(at.configuration()::isVoter))
                .distinct()
                .count();
    }

    /** Of its own configurations those that may still be in effect. */
    private Stream<ConfigurationAt> latestOwn() {
        long committed = configurationIndex();
        return own.stream().filter(at -> at.index() >= committed);
    }

    /** In which the member may go on, as one that has voted there. */
    long term() {
        return termOfCommit > 0
                ? termOfCommit
                : replies.values().stream()
                        .mapToLong(Packet.TermReply::term)
                        .max()
                        .orElse(0);
    }

    /** Who belongs to the cluster, as far as is known, and has not replied yet. */
    List<Server> awaited() {
        return awaited(servers());
    }

    /** Where the others are, or were: who has replied may lead by now, and elsewhere. */
    Set<String> addresses() {
        return Stream.concat(
                        own.stream().flatMap(at -> at.configuration().servers().stream()),
                        replies.values().stream().flatMap(reply -> reply.servers().stream()))
                .filter(server -> !server.id().equals(self))
                .map(Server::address)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private List<Server> awaited(Map<MemberId, Server> servers) {
        return servers.values().stream()
                .filter(server -> !server.id().equals(self) && !replies.containsKey(server.id()))
                .toList();
    }

    /** Of the latest configuration that anybody knows to be committed, and of all after it. Each of them may know of more. */
    private Map<MemberId, Server> servers() {
        long committed = configurationIndex();
        Deque<Server> found = new ArrayDeque<>();
        latestOwn().forEach(at -> found.addAll(at.configuration().servers()));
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
        long known = own.stream().mapToLong(ConfigurationAt::index).min().orElse(0);
        return replies.values().stream()
                .mapToLong(Packet.TermReply::configurationIndex)
                .reduce(known, Math::max);
    }
}
