package dev.pando.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.CatalogLimits;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.transport.Packet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that packets round-trip and that malformed frames are rejected. */
@Tag("extended")
final class FrameCodecTest {
    private static final Set<Class<?>> HAVE_ARRAYS = Set.of(
            Packet.Append.class,
            Packet.CommandResults.class,
            Packet.Query.class,
            Packet.QueryReply.class,
            Packet.ResultChunk.class,
            Packet.Sql.class);

    /** The samples that end in optional fields, and how far from the end each of these starts. */
    private static final Map<String, List<Integer>> OPTIONAL_BYTES = Map.ofEntries(
            Map.entry("AppendRequest-lease-free", List.of(1)),
            Map.entry("Compacted-first", List.of(8)),
            Map.entry("ReadIndex-term", List.of(8)),
            Map.entry("Append-target", List.of(18)),
            Map.entry("Append-timeouts", List.of(18)),
            Map.entry("Query-target", List.of(11)),
            Map.entry("Query-wait", List.of(14, 3)),
            Map.entry("Join-machines", List.of(33)),
            Map.entry("Registered-versions", List.of(8)),
            Map.entry("StatusReply-versions", List.of(118, 40)),
            Map.entry("Join-witness", List.of(4)),
            Map.entry("Join-raw", List.of(4)),
            Map.entry("StatusReply-machines", List.of(78)));

    static List<String> names() {
        return List.copyOf(Samples.packets().keySet());
    }

    private static Packet sample(String name) {
        return Objects.requireNonNull(Samples.packets().get(name));
    }

    /** Returns the frame without its length field. */
    private static byte[] content(Packet packet) {
        byte[] frame = FrameCodec.encode(Samples.GROUP, packet);
        return Arrays.copyOfRange(frame, FrameCodec.LENGTH_BYTES, frame.length);
    }

    @ParameterizedTest
    @MethodSource("names")
    void everyPacketRoundTrips(String name) throws WireFormatException {
        Packet packet = sample(name);
        FrameCodec.Frame decoded = FrameCodec.decode(content(packet));
        assertThat(decoded.group()).isEqualTo(Samples.GROUP);
        if (HAVE_ARRAYS.contains(packet.getClass())) { // records compare arrays by identity
            assertThat(decoded.packet()).usingRecursiveComparison().isEqualTo(packet);
        } else {
            assertThat(decoded.packet()).isEqualTo(packet);
        }
        assertThat(FrameCodec.encode(decoded.group(), Objects.requireNonNull(decoded.packet())))
                .isEqualTo(FrameCodec.encode(Samples.GROUP, packet));
    }

    @ParameterizedTest
    @MethodSource("names")
    void computedLengthAndLengthPrefixMatchTheFrame(String name) {
        byte[] frame = FrameCodec.encode(Samples.GROUP, sample(name));
        assertThat(FrameCodec.length(sample(name))).isEqualTo(frame.length);
        assertThat(ByteBuffer.wrap(frame).getInt()).isEqualTo(frame.length - FrameCodec.LENGTH_BYTES);
    }

    @ParameterizedTest
    @MethodSource("names")
    void truncatedFrameIsAnErrorExceptBeforeAnOptionalField(String name) throws WireFormatException {
        byte[] content = content(sample(name));
        for (int length = 0; length < content.length; length++) {
            byte[] truncated = Arrays.copyOf(content, length);
            if (OPTIONAL_BYTES.getOrDefault(name, List.of()).contains(content.length - length)) {
                assertThat(content(Objects.requireNonNull(
                                FrameCodec.decode(truncated).packet())))
                        .isEqualTo(truncated);
                continue;
            }
            assertThatThrownBy(() -> FrameCodec.decode(truncated))
                    .as("truncated to %d of %d bytes", length, content.length)
                    .isInstanceOf(WireFormatException.class);
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void aFrameWithAByteTooManyIsAnError(String name) {
        byte[] content = content(sample(name));
        byte[] longer = Arrays.copyOf(content, content.length + 1);
        assertThatThrownBy(() -> FrameCodec.decode(longer)).isInstanceOf(WireFormatException.class);
    }

    @Test
    void anEmptyListOfMachineStatusesMustBeLeftOut() {
        byte[] content = content(Samples.status(List.of()));
        assertThatThrownBy(() -> FrameCodec.decode(Arrays.copyOf(content, content.length + Integer.BYTES)))
                .isInstanceOf(WireFormatException.class)
                .hasMessage("A status has an empty list of state machines, which must be left out.");
    }

    @Test
    void aResultChunkMustLieWithinAResultOfLimitedSize() {
        for (Packet chunk : List.of(
                new Packet.ResultChunk(1, 1, 5, 4, new byte[2]),
                new Packet.ResultChunk(1, 1, 5, 6, new byte[0]),
                new Packet.ResultChunk(1, 1, Integer.MAX_VALUE, 0, new byte[2]))) {
            assertThatThrownBy(() -> FrameCodec.decode(content(chunk)))
                    .isInstanceOf(WireFormatException.class)
                    .hasMessageContaining("it must lie within a result of at most");
        }
    }

    /** The reason for a halt may list all registered state machines, or quote an exception. */
    @Test
    void aLongReasonForAHaltIsTruncated() throws WireFormatException {
        assertThat(FrameCodec.decode(content(new Packet.QueryHalted(1, 2, "x".repeat(100_000))))
                        .packet())
                .isEqualTo(new Packet.QueryHalted(1, 2, "x".repeat(1_000)));
    }

    @Test
    void theLargestCatalogFitsEveryFrameWhateverTheEntryLimit() throws WireFormatException {
        List<CatalogEntry> catalog = IntStream.range(0, CatalogLimits.MAX_MACHINES)
                .mapToObj(i -> new CatalogEntry(String.format(Locale.ROOT, "%0100d", i), "k".repeat(23), false))
                .toList();
        Server server = new Server(new MemberId(1, 1), "a:1");
        Configuration largest = Configuration.of(server).atLevel(2).withMachines(catalog);
        assertThat(largest.encode()).hasSizeGreaterThan(CatalogLimits.MAX_BYTES);
        List<LogEntry> entry =
                List.of(LogEntry.encode(Samples.GROUP, 1, 1, 1, Proposal.configuration(largest.encode())));
        List<Packet.MachineRef> refs = catalog.stream()
                .map(each -> new Packet.MachineRef(each.name(), each.kind()))
                .toList();
        for (Packet packet : List.of(
                new Packet.Raft(new Message.AppendRequest(server.id(), server.id(), 1, 0, 0, entry, 0, 0, false)),
                new Packet.TailEntries(1, entry),
                new Packet.Stored(1, 0, entry, 1, 1),
                new Packet.Reconfigured(1, 1, largest),
                Samples.offer(largest),
                new Packet.Registered(refs),
                new Packet.Join(1, server, false, null, 2, false, refs),
                Samples.status(refs.stream()
                        .map(ref -> new Packet.MachineStatus(ref, "halted", 1, "x".repeat(1_000)))
                        .toList()))) {
            byte[] content = content(packet);
            assertThat(content.length).isLessThan(FrameBound.open(1));
            assertThat(FrameCodec.decode(content).packet()).isEqualTo(packet);
        }
    }

    @Test
    void aTypeThatIsNotKnownIsAnError() {
        for (int type : List.of(0, 1, 2, 3, 5, 15, 31, 95, 143, 163, 180, 255)) {
            byte[] content = new byte[100];
            content[8] = (byte) type;
            assertThatThrownBy(() -> FrameCodec.decode(content))
                    .isInstanceOf(WireFormatException.class)
                    .hasMessage("Unknown frame type " + type + " at this protocol level.");
        }
    }

    @Test
    void anEntryOfAnotherGroupIsAnError() {
        byte[] content = content(new Packet.TailEntries(1, Samples.entries()));
        content[7]++; // the group
        assertThatThrownBy(() -> FrameCodec.decode(content))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("another group");
    }

    @Test
    void everyFlippedBitOfAnEntryIsAnError() {
        byte[] content = content(new Packet.TailEntries(1, Samples.entries()));
        int firstRecord = FrameCodec.HEADER_BYTES + Long.BYTES + Integer.BYTES;
        for (int bit = firstRecord * 8; bit < content.length * 8; bit++) {
            byte[] flipped = content.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> FrameCodec.decode(flipped))
                    .as("bit %d", bit)
                    .isInstanceOf(WireFormatException.class);
        }
    }

    @Test
    void entriesWithAGapOrOutOfPlaceAreAnError() {
        List<LogEntry> entries = Samples.entries();
        MemberId id = new MemberId(1, 1);
        for (List<LogEntry> wrong : List.of(
                List.of(entries.get(0), entries.get(2)),
                List.of(entries.get(1)),
                List.of(entries.get(0), entries.get(0)))) {
            byte[] content = content(new Packet.Raft(new Message.AppendRequest(id, id, 7, 10, 5, wrong, 0, 0, false)));
            assertThatThrownBy(() -> FrameCodec.decode(content)).isInstanceOf(WireFormatException.class);
        }
    }

    @Test
    void numbersThatWouldBeNegativeAreAnError() {
        byte[] content = content(new Packet.Tail(1, 1, true, 1));
        content[FrameCodec.HEADER_BYTES + Long.BYTES] = (byte) 0x80;
        assertThatThrownBy(() -> FrameCodec.decode(content))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("out of range");
    }

    @Test
    void aFlagOtherThan0Or1IsAnError() {
        byte[] content = content(new Packet.Status(1, true));
        content[content.length - 1] = 2;
        assertThatThrownBy(() -> FrameCodec.decode(content))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("flag");
    }

    @Test
    void aTextThatIsNotUtf8IsAnError() {
        byte[] content = content(sample("Join"));
        content[FrameCodec.HEADER_BYTES + 3 * Long.BYTES + Short.BYTES] = (byte) 0xff;
        assertThatThrownBy(() -> FrameCodec.decode(content))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("UTF-8");
    }

    @Test
    void longRejectionDetailIsTruncatedAtACharacterBoundary() throws WireFormatException {
        String detail = "ä".repeat(700) + "é".repeat(100_000);
        Packet packet = new Packet.Refused(1, new Packet.Refusal(Packet.Refusal.Code.BUSY, null, "x" + detail));
        Packet.Refused decoded = (Packet.Refused)
                Objects.requireNonNull(FrameCodec.decode(content(packet)).packet());
        assertThat(decoded.refusal().detail()).isEqualTo("x" + "ä".repeat(499));
    }

    @Test
    void textThatOverflowsItsLengthFieldCannotBeEncoded() {
        Packet packet =
                new Packet.Refused(1, new Packet.Refusal(Packet.Refusal.Code.BUSY, "a".repeat(65_536), "Ask there."));
        assertThatThrownBy(() -> FrameCodec.length(packet)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void appendWithTooManyPayloadsCannotBeEncodedOrDecoded() {
        List<byte[]> payloads = new ArrayList<>(Collections.nCopies(Packet.Append.MAX_PAYLOADS, new byte[0]));
        byte[] content = content(new Packet.Append(1, 1, 1, false, 0, payloads));
        payloads.add(new byte[0]);
        Packet oneMore = new Packet.Append(1, 1, 1, false, 0, payloads);
        assertThatThrownBy(() -> FrameCodec.length(oneMore)).isInstanceOf(IllegalArgumentException.class);

        byte[] longer = Arrays.copyOf(content, content.length + Integer.BYTES);
        int count = FrameCodec.HEADER_BYTES + 3 * Long.BYTES + 1 + Short.BYTES;
        assertThat(ByteBuffer.wrap(longer).getInt(count)).isEqualTo(Packet.Append.MAX_PAYLOADS);
        ByteBuffer.wrap(longer).putInt(count, Packet.Append.MAX_PAYLOADS + 1);
        assertThatThrownBy(() -> FrameCodec.decode(longer)).isInstanceOf(WireFormatException.class);
    }

    @Test
    void entriesAreSlicesOfTheFrameAndNotCopied() throws Exception {
        LogEntry big = LogEntry.encode(Samples.GROUP, 1, 1, 1, Proposal.data(new byte[4 << 20]));
        byte[] content = content(new Packet.TailEntries(1, List.of(big)));
        assertThat(Allocations.of(() -> FrameCodec.decode(content))).isLessThan(1 << 20);
        FrameCodec.Frame decoded = FrameCodec.decode(content);
        assertThat(decoded.packet()).isEqualTo(new Packet.TailEntries(1, List.of(big)));
    }
}
