package dev.pando.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.RecordingAcceptor;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the encoding of handshake messages and the negotiation of the protocol level. */
@Tag("extended")
final class HandshakeTest {
    private static final Hello OFFER = new Hello(1, 3, ClusterId.UNKNOWN, null, null, 0, 0, 0, "", Descent.NONE);
    private static final ClusterId CLUSTER = new ClusterId(1, 2);
    private static final MemberId MEMBER = new MemberId(3, 4);

    private static byte[] content(byte[] handshake) {
        assertThat(Arrays.copyOf(handshake, 8)).isEqualTo(Handshake.magic());
        return Arrays.copyOfRange(handshake, 8 + FrameCodec.LENGTH_BYTES, handshake.length);
    }

    @Test
    void handshakeMessagesRoundTrip() throws WireFormatException {
        for (Hello hello : Samples.hellos().values()) {
            assertThat(Handshake.decodeHello(content(Handshake.encode(hello)))).isEqualTo(hello);
        }
        for (Verdict verdict : Samples.verdicts().values()) {
            assertThat(Handshake.decodeVerdict(OFFER, content(Handshake.encode(verdict))))
                    .isEqualTo(verdict);
        }
    }

    @Test
    void aWelcomeStatesTheElectionTimeoutAfterTheFieldsThatOlderVersionsRead() throws WireFormatException {
        Verdict.Welcome welcome =
                new Verdict.Welcome(1, CLUSTER, MEMBER, 5, 6, 7, 300, Descent.NONE, 5, Optional.empty());
        byte[] content = content(Handshake.encode(welcome));

        assertThat(Handshake.decodeVerdict(OFFER, content)).isEqualTo(welcome);
        assertThat(Arrays.copyOf(content, content.length - Integer.BYTES))
                .isEqualTo(content(Handshake.encode(
                        new Verdict.Welcome(1, CLUSTER, MEMBER, 5, 6, 7, 0, Descent.NONE, 5, Optional.empty()))));
    }

    @Test
    void aWelcomeStatesALowerAppendLimitAfterTheFieldsThatOlderVersionsRead() throws WireFormatException {
        Verdict.Welcome welcome =
                new Verdict.Welcome(1, CLUSTER, MEMBER, 5, 6, 7, 300, Descent.NONE, 4, Optional.empty());
        byte[] content = content(Handshake.encode(welcome));

        assertThat(Handshake.decodeVerdict(OFFER, content)).isEqualTo(welcome);
        assertThat(Handshake.decodeVerdict(OFFER, Arrays.copyOf(content, content.length - Integer.BYTES)))
                .isEqualTo(new Verdict.Welcome(1, CLUSTER, MEMBER, 5, 6, 7, 300, Descent.NONE, 5, Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWelcomeStatesInItsLastFieldWhetherItExpectsAPolicy(boolean expectsPolicy) throws WireFormatException {
        Verdict.Welcome welcome =
                new Verdict.Welcome(1, CLUSTER, MEMBER, 5, 6, 7, 300, Descent.NONE, 5, Optional.of(expectsPolicy));
        byte[] content = content(Handshake.encode(welcome));

        assertThat(Handshake.decodeVerdict(OFFER, content))
                .isEqualTo(welcome.atLevel(1))
                .isEqualTo(welcome);
        assertThat(Handshake.decodeVerdict(OFFER, Arrays.copyOf(content, content.length - 1)))
                .isEqualTo(new Verdict.Welcome(1, CLUSTER, MEMBER, 5, 6, 7, 300, Descent.NONE, 5, Optional.empty()));
    }

    @Test
    void fieldsThatALaterVersionAddsAreIgnored() throws WireFormatException {
        for (Hello hello : Samples.hellos().values()) {
            byte[] content = content(Handshake.encode(hello));
            assertThat(Handshake.decodeHello(Arrays.copyOf(content, content.length + 10)))
                    .isEqualTo(hello);
        }
        for (Verdict verdict : Samples.verdicts().values()) {
            byte[] content = content(Handshake.encode(verdict));
            assertThat(Handshake.decodeVerdict(OFFER, Arrays.copyOf(content, content.length + 10)))
                    .isEqualTo(verdict);
        }
    }

    @Test
    void largestDescentFitsIntoAHandshake() throws WireFormatException {
        MemberId member = new MemberId(1, 2);
        List<ClusterId> clusters =
                IntStream.range(1, 40).mapToObj(i -> new ClusterId(i, i)).toList();
        Descent descent = new Descent(
                clusters,
                clusters.stream().collect(Collectors.toMap(cluster -> cluster, cluster -> member)),
                IntStream.range(1, 900).mapToObj(port -> "host:" + port).toList());
        Hello hello = new Hello(1, 1, new ClusterId(0, 7), member, member, 1, 1, 1, "h".repeat(260), descent);
        Verdict welcome = new Verdict.Welcome(1, hello.cluster(), member, 1, 1, 1, 0, descent, 1, Optional.empty());

        assertThat(Handshake.encode(hello)).hasSizeLessThan(FrameBound.HANDSHAKE_BYTES);
        assertThat(Handshake.decodeHello(content(Handshake.encode(hello)))).isEqualTo(hello);
        assertThat(Handshake.decodeVerdict(hello, content(Handshake.encode(welcome))))
                .isEqualTo(welcome);
    }

    @Test
    void handshakeTruncatedBeforeItsOptionalFieldsIsAnError() throws WireFormatException {
        for (Hello hello : Samples.hellos().values()) {
            byte[] content = content(Handshake.encode(hello));
            for (int i = 0; i < content.length; i++) {
                byte[] truncated = Arrays.copyOf(content, i);
                assertThatThrownBy(() -> Handshake.decodeHello(truncated)).isInstanceOf(WireFormatException.class);
            }
        }
        for (Verdict verdict : Samples.verdicts().values()) {
            byte[] content = content(Handshake.encode(verdict));
            for (int i = 0; i < content.length; i++) {
                byte[] truncated = Arrays.copyOf(content, i);
                if (verdict instanceof Verdict.Welcome w
                        && w.electionTimeoutMs() != 0
                        && i >= content.length - Integer.BYTES) {
                    assertThat(Handshake.decodeVerdict(OFFER, truncated))
                            .isEqualTo(new Verdict.Welcome(
                                    w.level(),
                                    w.cluster(),
                                    w.member(),
                                    w.maxEntryBytes(),
                                    w.incarnation(),
                                    w.priority(),
                                    0,
                                    Descent.NONE,
                                    w.maxEntryBytes(),
                                    Optional.empty()));
                } else if (verdict instanceof Verdict.Refusal r
                        && r.code() == Verdict.Code.SUPERSEDED
                        && i == content.length - 1) {
                    assertThat(Handshake.decodeVerdict(OFFER, truncated))
                            .isEqualTo(new Verdict.Refusal(Verdict.Code.OTHER_CLUSTER, r.reason()));
                } else if (verdict instanceof Verdict.Refusal r
                        && r.code() == Verdict.Code.DENIED
                        && i == content.length - 1) {
                    assertThat(Handshake.decodeVerdict(OFFER, truncated))
                            .isEqualTo(new Verdict.Refusal(Verdict.Code.CERTIFICATE, r.reason()));
                } else {
                    assertThatThrownBy(() -> Handshake.decodeVerdict(OFFER, truncated))
                            .isInstanceOf(WireFormatException.class);
                }
            }
        }
    }

    @Test
    void longRejectionReasonIsTruncatedToFitTheHandshakeLimit() throws WireFormatException {
        Verdict.Refusal rejection = new Verdict.Refusal(Verdict.Code.OPTIONS, "no ".repeat(10_000));
        byte[] handshake = Handshake.encode(rejection);
        assertThat(handshake.length).isLessThan(FrameBound.HANDSHAKE_BYTES);
        Verdict decoded = Handshake.decodeVerdict(OFFER, content(handshake));
        assertThat(decoded).isEqualTo(new Verdict.Refusal(Verdict.Code.OPTIONS, "no ".repeat(333) + "n"));
    }

    @Test
    void unknownRejectionCodeKeepsItsMessage() throws WireFormatException {
        byte[] content = content(Handshake.encode(new Verdict.Refusal(Verdict.Code.LEVEL, "For a new reason.")));
        content[FrameCodec.HEADER_BYTES] = 77;
        assertThat(Handshake.decodeVerdict(OFFER, content))
                .isEqualTo(new Verdict.Refusal(Verdict.Code.OPTIONS, "For a new reason."));
    }

    @Test
    void theHighestCommonLevelIsChosen() {
        Transport.Acceptor acceptor = new RecordingAcceptor(
                new Verdict.Welcome(0, CLUSTER, MEMBER, 5, 6, 7, 0, Descent.NONE, 5, Optional.empty()));
        for (int highest : new int[] {6, 7, 65_535}) {
            Hello hello = new Hello(0, highest, CLUSTER, MEMBER, null, 5, 5, 6, "", Descent.NONE);
            assertThat(Handshake.respond(hello, acceptor))
                    .isEqualTo(new Verdict.Welcome(
                            Math.min(highest, 7), CLUSTER, MEMBER, 5, 6, 7, 0, Descent.NONE, 5, Optional.empty()));
        }
    }

    @Test
    void peerBelowTheBaselineIsRejectedWithTheRemedy() {
        RecordingAcceptor acceptor = new RecordingAcceptor(new Verdict.Refusal(Verdict.Code.CLOSED, "Not asked."));
        Hello member = new Hello(2, 5, CLUSTER, MEMBER, null, 5, 5, 6, "", Descent.NONE);
        Hello client = new Hello(1, 5, CLUSTER, null, null, 0, 0, 0, "", Descent.NONE);

        assertThat(Handshake.respond(member, acceptor))
                .asString()
                .contains("LEVEL", "through Pando 0.7", "upgrade them together", "maxProtocolLevel");
        assertThat(Handshake.respond(client, acceptor)).asString().contains("Upgrade the client to Pando 0.7");
    }

    @Test
    void joiningMemberBelowTheBaselineIsToldToUpgradeItselfAndNotTheCluster() {
        RecordingAcceptor acceptor = new RecordingAcceptor(new Verdict.Refusal(Verdict.Code.CLOSED, "Not asked."));
        Hello joining = new Hello(1, 5, ClusterId.UNKNOWN, null, null, 5, 5, 6, "", Descent.NONE);

        assertThat(Handshake.respond(joining, acceptor))
                .asString()
                .contains("Start the connecting member with Pando 0.7 or later", "maxProtocolLevel")
                .doesNotContain("Upgrade the cluster");
    }

    @Test
    void rejectionByAMemberBelowTheBaselineGainsTheRemedy() throws WireFormatException {
        String reason = "The member supports protocol levels 1 to 5, but the connecting side supports levels 6 to 7:"
                + " upgrade the older one.";
        byte[] rejection = content(Handshake.encode(new Verdict.Refusal(Verdict.Code.LEVEL, reason)));

        Hello member = new Hello(6, 7, ClusterId.UNKNOWN, null, null, 5, 5, 6, "", Descent.NONE);

        assertThat(Handshake.decodeVerdict(member, rejection)).asString().contains(reason, "through Pando 0.7");
        assertThat(Handshake.decodeVerdict(Hello.client(CLUSTER), rejection))
                .asString()
                .contains(reason, "Use a client of Pando 0.7");
    }

    @Test
    void disjointLevelsAreRejectedWithBothRangesBeforeTheAcceptorRuns() {
        RecordingAcceptor acceptor = new RecordingAcceptor(
                new Verdict.Welcome(0, CLUSTER, MEMBER, 5, 6, 7, 0, Descent.NONE, 5, Optional.empty()));
        assertThat(Handshake.respond(new Hello(8, 9, CLUSTER, MEMBER, null, 5, 5, 6, "", Descent.NONE), acceptor))
                .isEqualTo(
                        new Verdict.Refusal(
                                Verdict.Code.LEVEL,
                                "The member supports protocol levels 6 to 7, but the connecting side supports levels 8 "
                                        + "to 9. Upgrade the member, and raise or unset its maxProtocolLevel (--max-protocol-level)."));
        assertThat(Handshake.respond(new Hello(0, 0, CLUSTER, MEMBER, null, 5, 5, 6, "", Descent.NONE), acceptor))
                .isInstanceOf(Verdict.Refusal.class);
        assertThat(acceptor.hellos()).isEmpty();
    }

    @Test
    void aWelcomeToALevelThatWasNotOfferedIsAnError() {
        byte[] content = content(Handshake.encode(
                new Verdict.Welcome(4, CLUSTER, MEMBER, 5, 6, 7, 0, Descent.NONE, 5, Optional.empty())));
        assertThatThrownBy(() -> Handshake.decodeVerdict(OFFER, content))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("level 4")
                .hasMessageContaining("levels 1 to 3");
    }

    @Test
    void levelsInTheWrongOrderAreAnError() {
        byte[] content = content(Handshake.encode(new Hello(3, 1, CLUSTER, null, null, 0, 0, 0, "", Descent.NONE)));
        assertThatThrownBy(() -> Handshake.decodeHello(content)).isInstanceOf(WireFormatException.class);
    }

    @Test
    void anEntryBoundAbove64MiBIsAnErrorSinceItWouldRaiseTheFrameBound() {
        byte[] content = content(Handshake.encode(new Verdict.Welcome(
                1, CLUSTER, MEMBER, (64 << 20) + 1, 6, 7, 0, Descent.NONE, (64 << 20) + 1, Optional.empty())));
        assertThatThrownBy(() -> Handshake.decodeVerdict(OFFER, content))
                .isInstanceOf(WireFormatException.class)
                .hasMessageContaining("64 MiB");
    }

    @Test
    void theLargestFrameBoundIsAPositiveNumber() {
        assertThat(FrameBound.open(64 << 20)).isEqualTo((72 << 20) + 52);
    }

    @Test
    void aHelloEndsWithTheSendersAddressIfItStatesOne() throws WireFormatException {
        Hello with = new Hello(1, 2, OFFER.cluster(), null, null, 3, 4, 5, "a:1", Descent.NONE);
        byte[] without =
                content(Handshake.encode(new Hello(1, 2, OFFER.cluster(), null, null, 3, 4, 5, "", Descent.NONE)));

        byte[] encoded = content(Handshake.encode(with));

        assertThat(encoded).hasSize(without.length + 5).startsWith(without).endsWith('a', ':', '1');
        assertThat(Handshake.decodeHello(encoded)).isEqualTo(with);
    }
}
