package dev.pando.host.fleet.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.MetadataMachine;
import dev.pando.host.fleet.metadata.RecordCodec;
import dev.pando.host.fleet.metadata.Trailing;
import dev.pando.transport.HostPacket;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The fleet's records are encoded by their structure, so a change to a declaration is a change of format. */
final class FleetFormatTest {
    private static final Path LISTING = Path.of("src/test/resources/dev/pando/host/fleet/format-1.txt");

    @Test
    void declarationsMatchTheRecordedFormat() throws IOException {
        Map<String, String> found = new TreeMap<>();
        Stream.of(Command.class, Request.class, MetadataMachine.Result.class).forEach(root -> describe(root, found));
        Path actual = Files.write(Path.of("target/fleet-format.txt"), found.values());

        assertThat(actual)
                .as("Released records must not change. Add new ones, and copy %s.", actual)
                .hasSameTextualContentAs(LISTING);
    }

    /** Returns a type's name. Adds the declarations of all Pando types that it reaches to {@code found}, by name. */
    private static String describe(Type type, Map<String, String> found) {
        if (type instanceof ParameterizedType generic) {
            StringJoiner arguments = new StringJoiner(", ", "<", ">");
            for (Type argument : generic.getActualTypeArguments()) {
                arguments.add(describe(argument, found));
            }
            return ((Class<?>) generic.getRawType()).getSimpleName() + arguments;
        }
        Class<?> raw = (Class<?>) type;
        String name = raw.getName().replaceAll(".*\\.", "").replace('$', '.');
        if (raw.getName().startsWith("dev.pando") && !found.containsKey(name)) {
            found.put(name, name); // ends the recursion if the type contains itself
            if (raw.isEnum()) {
                List<String> constants = Arrays.stream(raw.getEnumConstants())
                        .map(constant -> ((Enum<?>) constant).name())
                        .toList();
                found.put(name, name + constants);
            } else if (raw.isInterface()) {
                for (Class<?> subtype : raw.getPermittedSubclasses()) {
                    describe(subtype, found);
                }
            } else {
                String declaration = name + describeRecord(raw, found);
                found.put(name, declaration);
            }
        }
        return name;
    }

    /** Returns a record's components and, for a request, the interface that gives its response type. */
    private static String describeRecord(Class<?> type, Map<String, String> found) {
        StringJoiner components = new StringJoiner(", ", "(", ")");
        for (var component : RecordCodec.componentsOf(type)) {
            String prefix = component.isAnnotationPresent(Trailing.class) ? "trailing " : "";
            String typeName = describe(component.getGenericType(), found);
            components.add(prefix + typeName + " " + component.getName());
        }
        if (!Request.class.isAssignableFrom(type)) {
            return components.toString();
        }
        return components + " is a " + describe(type.getGenericInterfaces()[0], found);
    }

    @Test
    void requestHasTheDocumentedEncoding() {
        Request<?> request = new Request.Commit(new Command.Expect("a:1", null));

        // "Commit", "Expect" and "a:1", each after its length, and then 16 zero bytes for the absent id.
        assertThat(HexFormat.of().formatHex(request.encode().array()))
                .isEqualTo("00000006436f6d6d6974" + "00000006457870656374" + "00000003613a31" + "00".repeat(16));
        assertThat(Request.decode(request.encode())).isEqualTo(request);
    }

    @Test
    void truncatedOrOversizedInputAndCommandsOfTheControllerAreRejected() {
        byte[] valid = new Request.Commit(new Command.Submit(-1, Goal.deletion(List.of("g"))))
                .encode()
                .array();
        List<byte[]> invalid = new ArrayList<>(IntStream.range(0, valid.length)
                .mapToObj(length -> Arrays.copyOf(valid, length))
                .toList());
        // A length far beyond the input, and a command that only the controller may issue.
        invalid.add(HexFormat.of().parseHex("7fffffff"));
        invalid.add("\0\0\0\6Commit\0\0\0\10TakeOver".getBytes(UTF_8));

        assertThat(invalid)
                .allSatisfy(bytes ->
                        assertThatIllegalArgumentException().isThrownBy(() -> Request.decode(ByteBuffer.wrap(bytes))));
    }

    @Test
    void inspectionAndTheReleasedPageReadAsEachOther() {
        RecordCodec<HostPacket.ReplicaPage> released = new RecordCodec<>(HostPacket.ReplicaPage.class);
        RecordCodec<Request.Inspection> extended = new RecordCodec<>(Request.Inspection.class);
        HostPacket.ReplicaPage page = new HostPacket.ReplicaPage("a:1", List.of("b:2"), List.of(), true);

        assertThat(released.decode(
                        extended.encode(new Request.Inspection(page, Optional.of(Map.of()), Optional.empty()))))
                .isEqualTo(page);
        assertThat(extended.decode(released.encode(page)))
                .isEqualTo(new Request.Inspection(page, Optional.empty(), Optional.empty()));
    }

    @Test
    void trailingComponentTakesNoBytesIfEmptyAndIsAppendedOtherwise() {
        RecordCodec<Request.Location> codec = new RecordCodec<>(Request.Location.class);
        HostPacket.Located replica = new HostPacket.Located(ClusterId.UNKNOWN, true, List.of());
        Request.Location released = new Request.Location(replica, true, Optional.empty());
        Request.Location extended =
                new Request.Location(replica, true, Optional.empty(), Optional.of(Ownership.NONE), Optional.empty());

        assertThat(HexFormat.of().formatHex(codec.encode(released)))
                .isEqualTo("00".repeat(16) + "0100000000" + "0100000000");
        assertThat(codec.encode(extended)).startsWith(codec.encode(released));
        assertThat(List.of(released, extended))
                .allSatisfy(location ->
                        assertThat(codec.decode(codec.encode(location))).isEqualTo(location));
    }
}
