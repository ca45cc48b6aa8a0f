package dev.pando.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.message.Message;
import dev.pando.transport.MuxMessage;
import dev.pando.transport.Packet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares every frame with its recorded bytes. Only add to the golden files: a failure here means that two versions
 * can no longer communicate.
 */
final class GoldenFramesTest {
    private static final HexFormat HEX = HexFormat.of();

    /** Reads lines of {@code name hex}, skipping blank lines and comments. */
    private static Map<String, String> golden(int level) throws IOException {
        try (InputStream in = GoldenFramesTest.class.getResourceAsStream("frames-level-" + level + ".txt")) {
            String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return text.lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .collect(Collectors.toMap(
                            line -> line.substring(0, line.indexOf(' ')),
                            line -> line.substring(line.indexOf(' ') + 1),
                            (a, b) -> {
                                throw new IllegalStateException("A golden file has a duplicate name.");
                            },
                            LinkedHashMap::new));
        }
    }

    private static Map<String, String> encoded() throws IOException {
        Map<String, String> encoded = new LinkedHashMap<>();
        Samples.hellos().forEach((name, hello) -> encoded.put(name, HEX.formatHex(Handshake.encode(hello))));
        Samples.verdicts().forEach((name, verdict) -> encoded.put(name, HEX.formatHex(Handshake.encode(verdict))));
        ByteArrayOutputStream keepalive = new ByteArrayOutputStream();
        BufferedOutput out = new BufferedOutput(keepalive, 100);
        FrameCodec.writeKeepalive(out);
        out.flush();
        encoded.put("Keepalive", HEX.formatHex(keepalive.toByteArray()));
        Samples.packets()
                .forEach((name, packet) -> encoded.put(name, HEX.formatHex(FrameCodec.encode(Samples.GROUP, packet))));
        return encoded;
    }

    @Test
    void everyFrameMatchesItsGoldenBytes() throws IOException {
        Map<String, String> encoded = encoded();
        String lines = encoded.entrySet().stream()
                .map(e -> e.getKey() + " " + e.getValue() + "\n")
                .collect(Collectors.joining());
        Map<String, String> golden = new LinkedHashMap<>();
        for (int level = ProtocolLevel.LOWEST; level <= ProtocolLevel.HIGHEST; level++) {
            golden(level)
                    .forEach((name, hex) -> assertThat(golden.put(name, hex))
                            .as("an earlier %s", name)
                            .isNull());
        }
        assertThat(encoded).as("current encodings:%n%s", lines).isEqualTo(golden);
    }

    private static Stream<Class<?>> records(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(GoldenFramesTest::records)
                : Stream.of(type);
    }

    private static Object body(Packet packet) {
        if (packet instanceof Packet.Mux mux) {
            return mux.message();
        }
        return packet instanceof Packet.Raft raft ? raft.message() : packet;
    }

    @Test
    void everyKindOfPacketHasASample() {
        Set<Class<?>> sampled = Samples.packets().values().stream()
                .map(packet -> body(packet).getClass())
                .collect(Collectors.toSet());
        Set<Class<?>> known = Stream.of(Packet.class, Message.class, MuxMessage.class)
                .flatMap(GoldenFramesTest::records)
                .filter(c -> c != Packet.Raft.class && c != Packet.Mux.class)
                .collect(Collectors.toSet());
        assertThat(sampled).isEqualTo(known);
    }
}
