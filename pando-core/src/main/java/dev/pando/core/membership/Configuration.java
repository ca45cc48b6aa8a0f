package dev.pando.core.membership;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The members of a cluster (§4) and its protocol level. Configurations with the same members and level are equal and
 * have the same encoding. All lists are sorted by id.
 *
 * @param voters the members whose majority elects a leader and commits entries; in joint consensus, those of C_new
 *     (§4.3)
 * @param outgoing the voters of C_old during joint consensus, otherwise empty
 * @param learners non-voting members that receive the log and become voters once they have caught up (§4.2.1)
 * @param replicas non-voting members that receive the log and are not promoted automatically; in joint consensus, also
 *     the voters of C_old that become replicas
 * @param level the protocol level, which determines the entries and messages allowed from here on. Every member
 *     supports it. It is at least {@link ProtocolLevel#LOWEST} and never decreases
 */
public record Configuration(
        List<Server> voters, List<Server> outgoing, List<Server> learners, List<Server> replicas, int level) {
    private static final int WITHOUT_REPLICAS = 1;
    private static final int WITH_REPLICAS = 2;

    /** From this format on, the level follows the format byte, so that older versions can report it in an error. */
    private static final int WITH_LEVEL = 3;

    private static final int MAX_SERVERS = 1000;

    /** The configuration without members, which a member has until it receives one. */
    public static final Configuration EMPTY = of();

    public Configuration {
        voters = voters.stream().sorted().toList();
        outgoing = outgoing.stream().sorted().toList();
        learners = learners.stream().sorted().toList();
        replicas = replicas.stream().sorted().toList();
        if (level < ProtocolLevel.LOWEST || level > ProtocolLevel.MAX) {
            throw new IllegalArgumentException(
                    "The cluster configuration has the invalid protocol level " + level + ".");
        }
    }

    /** Creates a configuration at the lowest protocol level. */
    public Configuration(List<Server> voters, List<Server> outgoing, List<Server> learners, List<Server> replicas) {
        this(voters, outgoing, learners, replicas, ProtocolLevel.LOWEST);
    }

    /** Returns a configuration of voters only, as in a newly bootstrapped cluster. */
    public static Configuration of(Server... voters) {
        return new Configuration(List.of(voters), List.of(), List.of(), List.of());
    }

    /** Returns a copy with another protocol level. */
    public Configuration atLevel(int other) {
        return new Configuration(voters, outgoing, learners, replicas, other);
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
        return Stream.of(voters, outgoing, learners, replicas)
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }

    public Optional<Server> server(MemberId id) {
        return servers().stream().filter(s -> s.id().equals(id)).findFirst();
    }

    /** This configuration with one more learner. */
    public Configuration withLearner(Server learner) {
        return new Configuration(voters, outgoing, plus(learners, learner), replicas, level);
    }

    /** This configuration with one more read replica. */
    public Configuration withReplica(Server replica) {
        return new Configuration(voters, outgoing, learners, plus(replicas, replica), level);
    }

    /** This configuration with a learner or replica made a voter. */
    public Configuration withPromoted(MemberId id) {
        Server server = server(id).orElseThrow();
        return new Configuration(plus(voters, server), outgoing, minus(learners, id), minus(replicas, id), level);
    }

    /** This configuration with a voter or learner made a replica. */
    public Configuration withDemoted(MemberId id) {
        Server server = server(id).orElseThrow();
        return new Configuration(minus(voters, id), outgoing, minus(learners, id), plus(replicas, server), level);
    }

    /** This configuration with a new address for an existing member. */
    public Configuration withAddress(Server moved) {
        return new Configuration(
                at(voters, moved), at(outgoing, moved), at(learners, moved), at(replicas, moved), level);
    }

    /** This configuration without a member. */
    public Configuration without(MemberId id) {
        return new Configuration(minus(voters, id), outgoing, minus(learners, id), minus(replicas, id), level);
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
                : new Configuration(target.voters, voters, target.learners, target.replicas, level);
    }

    /** Returns C_new if this configuration is joint (§4.3), otherwise an equal configuration. */
    public Configuration settled() {
        return new Configuration(voters, List.of(), learners, replicas, level);
    }

    /** Returns the payload of a {@code CONFIG} entry, in the oldest format that fits, so older members can read it. */
    public byte[] encode() {
        int format = level > ProtocolLevel.LOWEST ? WITH_LEVEL : replicas.isEmpty() ? WITHOUT_REPLICAS : WITH_REPLICAS;
        List<List<Server>> groups = format == WITHOUT_REPLICAS
                ? List.of(voters, outgoing, learners)
                : List.of(voters, outgoing, learners, replicas);
        int length = format == WITH_LEVEL ? 1 + Short.BYTES : 1;
        for (List<Server> group : groups) {
            length += Short.BYTES;
            for (Server server : group) {
                length += 2 * Long.BYTES + Short.BYTES + utf8(server.address()).length;
            }
        }
        ByteBuffer out = ByteBuffer.allocate(length);
        out.put((byte) format);
        if (format == WITH_LEVEL) {
            out.putShort((short) level);
        }
        for (List<Server> group : groups) {
            out.putShort((short) group.size());
            for (Server server : group) {
                byte[] address = utf8(server.address());
                out.putLong(server.id().high()).putLong(server.id().low());
                out.putShort((short) address.length).put(address);
            }
        }
        return out.array();
    }

    /** @throws IllegalArgumentException if the bytes are not a valid configuration or have a newer format */
    public static Configuration decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        try {
            int format = Byte.toUnsignedInt(in.get());
            int level = format >= WITH_LEVEL ? Short.toUnsignedInt(in.getShort()) : ProtocolLevel.LOWEST;
            if (format < WITHOUT_REPLICAS || format > WITH_LEVEL) {
                throw new IllegalArgumentException(
                        "The cluster configuration has format " + format + " and protocol level "
                                + level + ", but this version supports only formats 1 to 3. It was written by a newer "
                                + "version.");
            }
            Configuration configuration = new Configuration(
                    decodeServers(in),
                    decodeServers(in),
                    decodeServers(in),
                    format == WITHOUT_REPLICAS ? List.of() : decodeServers(in),
                    level);
            if (in.hasRemaining()) {
                throw new IllegalArgumentException(
                        "The encoded cluster configuration has " + in.remaining() + " trailing bytes.");
            }
            if (!Arrays.equals(configuration.encode(), encoded)) {
                throw new IllegalArgumentException(
                        "The encoded cluster configuration is not canonical; for example, its servers are not sorted.");
            }
            return configuration;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(
                    "The encoded cluster configuration is truncated after " + encoded.length + " bytes.", e);
        }
    }

    private static List<Server> decodeServers(ByteBuffer in) {
        int count = Short.toUnsignedInt(in.getShort());
        if (count > MAX_SERVERS) {
            throw new IllegalArgumentException(
                    "The encoded cluster configuration lists " + count + " servers, which is above the limit.");
        }
        List<Server> servers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            MemberId id = new MemberId(in.getLong(), in.getLong());
            int length = Short.toUnsignedInt(in.getShort());
            if (length > in.remaining()) {
                throw new BufferUnderflowException();
            }
            byte[] address = new byte[length];
            in.get(address);
            servers.add(new Server(id, text(address)));
        }
        return servers;
    }

    private static String text(byte[] utf8) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(utf8))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "The encoded cluster configuration has a member address that is not valid UTF-8.", e);
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static boolean has(List<Server> servers, MemberId id) {
        for (Server server : servers) {
            if (server.id().equals(id)) {
                return true;
            }
        }
        return false;
    }

    private static List<Server> plus(List<Server> servers, Server server) {
        return Stream.concat(servers.stream(), Stream.of(server)).toList();
    }

    private static List<Server> at(List<Server> servers, Server moved) {
        return servers.stream().map(s -> s.id().equals(moved.id()) ? moved : s).toList();
    }

    private static List<Server> minus(List<Server> servers, MemberId id) {
        return servers.stream().filter(s -> !s.id().equals(id)).toList();
    }
}
