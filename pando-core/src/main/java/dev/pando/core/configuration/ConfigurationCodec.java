package dev.pando.core.configuration;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Encodes and decodes a {@link Configuration} ({@code docs/reference/storage-format.md}). */
final class ConfigurationCodec {
    private static final int WITHOUT_REPLICAS = 1;
    private static final int WITH_REPLICAS = 2;

    /** From this format on, the level follows the format byte, so that older versions can report it in an error. */
    private static final int WITH_LEVEL = 3;

    private static final int WITH_MACHINES = 4;

    private static final int MAX_SERVERS = 1000;

    /** Ends a witness's address field. It has no field of its own, for the reason given in {@link KindField}. */
    private static final String WITNESS_MARK = "\0witness";

    private ConfigurationCodec() {}

    static byte[] encode(Configuration configuration) {
        int format = oldestFormat(configuration);
        List<List<Server>> groups = List.of(
                        configuration.voters(),
                        configuration.outgoing(),
                        configuration.learners(),
                        configuration.replicas())
                .subList(0, format == WITHOUT_REPLICAS ? 3 : 4);
        ByteBuffer out = ByteBuffer.allocate(maxLength(groups, configuration.machines()));
        out.put((byte) format);
        if (format >= WITH_LEVEL) {
            out.putShort((short) configuration.level());
        }
        for (List<Server> group : groups) {
            out.putShort((short) group.size());
            for (Server server : group) {
                out.putLong(server.id().high()).putLong(server.id().low());
                putText(out, addressField(server));
            }
        }
        if (format == WITH_MACHINES) {
            out.putShort((short) configuration.machines().size());
            for (CatalogEntry machine : configuration.machines()) {
                putText(out, machine.name());
                putText(out, KindField.encode(machine, configuration.level()));
                out.put((byte) (machine.isRetired() ? 1 : 0));
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private static int oldestFormat(Configuration configuration) {
        if (configuration.level() > ProtocolLevel.LOWEST) {
            return configuration.machines().isEmpty() ? WITH_LEVEL : WITH_MACHINES;
        }
        return configuration.replicas().isEmpty() ? WITHOUT_REPLICAS : WITH_REPLICAS;
    }

    private static int maxLength(List<List<Server>> groups, List<CatalogEntry> machines) {
        int length = 1 + (2 + groups.size()) * Short.BYTES;
        for (List<Server> group : groups) {
            for (Server server : group) {
                length += 2 * Long.BYTES + maxLength(addressField(server));
            }
        }
        for (CatalogEntry machine : machines) {
            length += maxLength(machine.name()) + maxLength(machine.kind()) + KindField.SUFFIX_BYTES + 1;
        }
        return length;
    }

    /** A char takes at most three bytes in UTF-8. */
    private static int maxLength(String text) {
        return Short.BYTES + 3 * text.length();
    }

    private static void putText(ByteBuffer out, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        out.putShort((short) utf8.length).put(utf8);
    }

    static Configuration decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        try {
            int format = Byte.toUnsignedInt(in.get());
            int level = format >= WITH_LEVEL ? Short.toUnsignedInt(in.getShort()) : ProtocolLevel.LOWEST;
            if (format < WITHOUT_REPLICAS || format > WITH_MACHINES) {
                throw new IllegalArgumentException("The cluster configuration has format " + format
                        + " and protocol level " + level + ", but this version supports only formats 1 to "
                        + WITH_MACHINES + ". It was written by a newer version.");
            }
            Configuration configuration = new Configuration(
                    servers(in),
                    servers(in),
                    servers(in),
                    format == WITHOUT_REPLICAS ? List.of() : servers(in),
                    level,
                    format == WITH_MACHINES ? machines(in, level) : List.of());
            if (in.hasRemaining()) {
                throw new IllegalArgumentException(
                        "The encoded cluster configuration has " + in.remaining() + " trailing bytes.");
            }
            if (!Arrays.equals(encode(configuration), encoded)) {
                throw new IllegalArgumentException(
                        "The encoded cluster configuration is not canonical; for example, its servers are not sorted.");
            }
            return configuration;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(
                    "The encoded cluster configuration is truncated after " + encoded.length + " bytes.", e);
        }
    }

    private static List<Server> servers(ByteBuffer in) {
        int count = Short.toUnsignedInt(in.getShort());
        if (count > MAX_SERVERS) {
            throw new IllegalArgumentException(
                    "The encoded cluster configuration lists " + count + " servers, which is above the limit.");
        }
        List<Server> servers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            MemberId id = new MemberId(in.getLong(), in.getLong());
            servers.add(server(id, text(in, "member address")));
        }
        return servers;
    }

    private static String addressField(Server server) {
        return server.isWitness() ? server.address() + WITNESS_MARK : server.address();
    }

    private static Server server(MemberId id, String addressField) {
        if (!addressField.endsWith(WITNESS_MARK)) {
            return new Server(id, addressField);
        }
        return new Server(id, addressField.substring(0, addressField.length() - WITNESS_MARK.length()), true);
    }

    private static List<CatalogEntry> machines(ByteBuffer in, int level) {
        List<CatalogEntry> machines = new ArrayList<>();
        for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
            String name = text(in, "state machine name");
            String kind = text(in, "state machine kind");
            boolean isRetired = in.get() != 0;
            machines.add(KindField.decode(name, kind, isRetired, level));
        }
        return machines;
    }

    private static String text(ByteBuffer in, String what) {
        int length = Short.toUnsignedInt(in.getShort());
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] utf8 = new byte[length];
        in.get(utf8);
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(utf8))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "The encoded cluster configuration has a " + what + " that is not valid UTF-8.", e);
        }
    }
}
