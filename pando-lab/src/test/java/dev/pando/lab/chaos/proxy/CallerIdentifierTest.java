package dev.pando.lab.chaos.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Hello;
import dev.pando.transport.codec.Handshake;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class CallerIdentifierTest {
    private static final MemberId ANN = new MemberId(1, 2);

    /** Returns the handshake of a member, or of a client if {@code sender} is null. */
    static byte[] of(@Nullable MemberId sender) {
        return Handshake.encode(new Hello(
                Hello.LEVEL,
                Hello.LEVEL,
                new ClusterId(7, 8),
                sender,
                new MemberId(3, 4),
                1 << 20,
                1_000,
                42,
                "",
                Descent.NONE));
    }

    @Test
    void memberIsIdentifiedOnlyOnceItsHandshakeIsComplete() {
        byte[] handshake = of(ANN);
        for (int length = 0; length < handshake.length; length++) {
            assertThat(CallerIdentifier.caller(Arrays.copyOf(handshake, length)))
                    .isEmpty();
        }
        assertThat(CallerIdentifier.caller(handshake)).contains(new Caller(ANN));
        assertThat(CallerIdentifier.caller(Arrays.copyOf(handshake, handshake.length + 9)))
                .contains(new Caller(ANN));
    }

    @Test
    void memberCallerIsParsedFromAndNamedByItsId() {
        assertThat(Caller.member(ANN.toString())).isEqualTo(new Caller(ANN)).hasToString("member 00000000");
        assertThat(Caller.CLIENT).hasToString("clients");
    }

    @Test
    void handshakeWithoutAnIdIdentifiesAClient() {
        assertThat(CallerIdentifier.caller(of(null))).contains(Caller.CLIENT);
    }

    @Test
    void otherProtocolIsImmediatelyTreatedAsAClient() {
        assertThat(CallerIdentifier.caller("GET / HTTP/1.1\r\n".getBytes(US_ASCII)))
                .contains(Caller.CLIENT);
        assertThat(CallerIdentifier.caller("P!".getBytes(US_ASCII))).contains(Caller.CLIENT);
    }

    @Test
    void malformedHandshakeIsTreatedAsAClient() {
        int length = Handshake.magic().length;
        assertThat(CallerIdentifier.caller(changed(length, 0x7f))).contains(Caller.CLIENT); // far too long
        assertThat(CallerIdentifier.caller(changed(length + 3, 8))).contains(Caller.CLIENT); // too short for its header
        assertThat(CallerIdentifier.caller(changed(length + 12, 2))).contains(Caller.CLIENT); // another type of frame
    }

    private static byte[] changed(int offset, int value) {
        byte[] handshake = of(ANN);
        handshake[offset] = (byte) value;
        return handshake;
    }
}
