package dev.pando.core.configuration;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of a cluster (§4), its protocol level and its state machines. Equal configurations have the same
 * encoding. Servers are sorted by id, and state machines by name.
 *
 * @param voters the members whose majority elects a leader and commits entries; in joint consensus, those of C_new
 *     (§4.3)
 * @param outgoing the voters of C_old during joint consensus, otherwise empty
 * @param learners non-voting members that receive the log and become voters once they have caught up (§4.2.1)
 * @param replicas non-voting members that receive the log and are not promoted automatically; in joint consensus, also
 *     the voters of C_old that become replicas
 * @param level the protocol level, which determines the entries and messages allowed from here on. Every member
 *     supports it. It is at least {@link ProtocolLevel#LOWEST} and never decreases
 * @param machines the catalog of state machines. From {@link FeatureLevel#MACHINE_CATALOG} on, an empty catalog means
 *     that the log is raw; below that level the catalog is always empty
 */
public record Configuration(
        List<Server> voters,
        List<Server> outgoing,
        List<Server> learners,
        List<Server> replicas,
        int level,
        List<CatalogEntry> machines) {
    /** The configuration without members, which a member has until it receives one. */
    public static final Configuration EMPTY = of();

    public Configuration {
        voters = sorted(voters);
        outgoing = sorted(outgoing);
        learners = sorted(learners);
        replicas = sorted(replicas);
        machines = sorted(machines);
        if (level < ProtocolLevel.LOWEST || level > ProtocolLevel.MAX) {
            throw new IllegalArgumentException(
                    "The cluster configuration has the invalid protocol level " + level + ".");
        }
        if (!machines.isEmpty() && level < FeatureLevel.MACHINE_CATALOG) {
            throw new IllegalArgumentException(
                    "A cluster configuration at protocol level " + level + " cannot list state machines.");
        }
    }

    /** Creates a configuration without state machines. */
    public Configuration(
            List<Server> voters, List<Server> outgoing, List<Server> learners, List<Server> replicas, int level) {
        this(voters, outgoing, learners, replicas, level, List.of());
    }

    /** Creates a configuration at the lowest protocol level. */
    public Configuration(List<Server> voters, List<Server> outgoing, List<Server> learners, List<Server> replicas) {
        this(voters, outgoing, learners, replicas, ProtocolLevel.LOWEST);
    }

    private static <T extends Comparable<T>> List<T> sorted(List<T> list) {
        return list.size() < 2 ? List.copyOf(list) : list.stream().sorted().toList();
    }

    /** Returns a configuration of voters only, as in a newly bootstrapped cluster. */
    public static Configuration of(Server... voters) {
        return new Configuration(List.of(voters), List.of(), List.of(), List.of());
    }

    /** Returns a copy with another protocol level. */
    public Configuration atLevel(int other) {
        return new Configuration(voters, outgoing, learners, replicas, other, machines);
    }

    /** Returns a copy with another catalog of state machines. */
    public Configuration withMachines(List<CatalogEntry> others) {
        return new Configuration(voters, outgoing, learners, replicas, level, others);
    }

    /** Returns the catalog's entry for a state machine. */
    public Optional<CatalogEntry> machine(String name) {
        return machines.stream().filter(entry -> entry.name().equals(name)).findFirst();
    }

    /** Returns whether this is a joint configuration, C_old,new (§4.3). */
    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    public boolean isEmpty() {
        return servers().isEmpty();
    }

    /** Whether this member's vote and acknowledgements count, in either half of a joint configuration. */
    public boolean isVoter(MemberId id) {
        return has(voters, id) || has(outgoing, id);
    }

    /** Returns whether the member is a voter and stays one: in joint consensus, whether it is in C_new (§4.3). */
    public boolean isLastingVoter(MemberId id) {
        return has(voters, id);
    }

    public boolean isLearner(MemberId id) {
        return !isVoter(id) && has(learners, id);
    }

    /** Returns whether the member is a read replica. A voter being demoted is not one until C_new (§4.3). */
    public boolean isReplica(MemberId id) {
        return !isVoter(id) && has(replicas, id);
    }

    /** Returns whether the member is a witness, whether or not it votes. */
    public boolean isWitness(MemberId id) {
        return server(id).map(Server::isWitness).orElse(false);
    }

    public boolean contains(MemberId id) {
        return isVoter(id) || has(learners, id) || has(replicas, id);
    }

    /** Returns the members of this configuration that are not in {@code next}, sorted. */
    public List<MemberId> removedBy(Configuration next) {
        return servers().stream()
                .map(Server::id)
                .filter(id -> !next.contains(id))
                .toList();
    }

    /** Every server once, sorted by id. */
    public List<Server> servers() {
        if (outgoing.isEmpty() && learners.isEmpty() && replicas.isEmpty()) {
            return voters;
        }
        return Stream.of(voters, outgoing, learners, replicas)
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }

    /** Every server that runs state machines, which is all but the witnesses, sorted by id. */
    public List<Server> fullMembers() {
        return servers().stream().filter(server -> !server.isWitness()).toList();
    }

    /** Returns whether a voter that is no witness exists: in joint consensus, whether C_new has one. */
    public boolean hasFullVoter() {
        return voters.stream().anyMatch(server -> !server.isWitness());
    }

    public Optional<Server> server(MemberId id) {
        for (List<Server> servers : List.of(voters, outgoing, learners, replicas)) {
            Server found = find(servers, id);
            if (found != null) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    /** This configuration with one more learner. */
    public Configuration withLearner(Server learner) {
        return new Configuration(voters, outgoing, plus(learners, learner), replicas, level, machines);
    }

    /** This configuration with one more read replica. */
    public Configuration withReplica(Server replica) {
        return new Configuration(voters, outgoing, learners, plus(replicas, replica), level, machines);
    }

    /** This configuration with a learner or replica made a voter. */
    public Configuration withPromoted(MemberId id) {
        Server server = server(id).orElseThrow();
        return new Configuration(
                plus(voters, server), outgoing, minus(learners, id), minus(replicas, id), level, machines);
    }

    /** This configuration with a voter or learner made a replica. */
    public Configuration withDemoted(MemberId id) {
        Server server = server(id).orElseThrow();
        return new Configuration(
                minus(voters, id), outgoing, minus(learners, id), plus(replicas, server), level, machines);
    }

    /** This configuration with a new address for an existing member. */
    public Configuration withAddress(Server moved) {
        return new Configuration(
                at(voters, moved), at(outgoing, moved), at(learners, moved), at(replicas, moved), level, machines);
    }

    /** This configuration without a member. */
    public Configuration without(MemberId id) {
        return new Configuration(
                minus(voters, id), outgoing, minus(learners, id), minus(replicas, id), level, machines);
    }

    /**
     * Returns the next step from this non-joint configuration towards {@code target}: the target itself if at most one
     * voter changes, since their majorities then overlap (§4.1), and otherwise C_old,new (§4.3).
     */
    public Configuration stepTo(Configuration target) {
        long gone = voters.stream()
                .filter(server -> !has(target.voters, server.id()))
                .count();
        long come = target.voters.stream()
                .filter(server -> !has(voters, server.id()))
                .count();
        return gone + come <= 1
                ? target
                : new Configuration(target.voters, voters, target.learners, target.replicas, level, machines);
    }

    /** Returns C_new if this configuration is joint (§4.3), otherwise an equal configuration. */
    public Configuration settled() {
        return new Configuration(voters, List.of(), learners, replicas, level, machines);
    }

    /** Returns the payload of a {@code CONFIG} entry, in the oldest format that fits, so older members can read it. */
    public byte[] encode() {
        return ConfigurationCodec.encode(this);
    }

    /** @throws IllegalArgumentException if the bytes are not a valid configuration or have a newer format */
    public static Configuration decode(byte[] encoded) {
        return ConfigurationCodec.decode(encoded);
    }

    private static boolean has(List<Server> servers, MemberId id) {
        return find(servers, id) != null;
    }

    /** Uses no iterator, because it runs for every message. */
    private static @Nullable Server find(List<Server> servers, MemberId id) {
        for (int i = 0; i < servers.size(); i++) {
            if (servers.get(i).id().equals(id)) {
                return servers.get(i);
            }
        }
        return null;
    }

    private static List<Server> plus(List<Server> servers, Server server) {
        return Stream.concat(servers.stream(), Stream.of(server)).toList();
    }

    private static List<Server> at(List<Server> servers, Server moved) {
        return servers.stream()
                .map(s -> s.id().equals(moved.id()) ? new Server(s.id(), moved.address(), s.isWitness()) : s)
                .toList();
    }

    private static List<Server> minus(List<Server> servers, MemberId id) {
        return servers.stream().filter(s -> !s.id().equals(id)).toList();
    }
}
