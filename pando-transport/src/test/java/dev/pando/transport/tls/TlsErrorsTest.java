package dev.pando.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsErrorsTest {
    /** The messages are those of several JDKs. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Received fatal alert: certificate_unknown",
                "(certificate_unknown) Received fatal alert: certificate_unknown"
            })
    void anAlertFromThePeerIsExplainedOnEveryJdk(String message) {
        assertThat(TlsErrors.describe(new SSLHandshakeException(message)))
                .isEqualTo("the peer rejected this side's certificate or TLS version (certificate_unknown); see the "
                        + "peer's log for the reason");
    }
}
