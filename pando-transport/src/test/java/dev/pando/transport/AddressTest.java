package dev.pando.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing and resolution of addresses. */
final class AddressTest {

    @ParameterizedTest
    @CsvSource({
        "localhost:10240, localhost, 10240",
        ":10240, '', 10240",
        "10.0.0.1:0, 10.0.0.1, 0",
        "[::1]:1, ::1, 1",
        "[fe80::1%eth0]:65535, fe80::1%eth0, 65535",
        "[::ffff:10.0.0.1]:7, ::ffff:10.0.0.1, 7",
        "a-b_c.example.:00080, a-b_c.example., 80",
    })
    void anAddressIsAHostAndAPort(String text, String host, int port) {
        assertThat(Address.parse(text)).isEqualTo(new Address(host, port));
        assertThat(Address.parse(Address.parse(text).toString())).isEqualTo(new Address(host, port));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "host",
                "host:",
                "host:x",
                "host:-1",
                "host:+1",
                "host:65536",
                "host:99999999999",
                "host:١",
                "::1:80",
                "::1",
                "[::1]",
                "[host]:1",
                "[]:1",
                "ho st:1",
                "host:1/path",
                "a,b:1",
                "-a:1",
                "ä:1"
            })
    void invalidAddressIsRejectedWithAnExample(String text) {
        assertThatThrownBy(() -> Address.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("The address '" + text + "' has ")
                .hasMessageEndingWith(": write HOST:PORT, for example localhost:10240.");
    }

    @ParameterizedTest
    @CsvSource({
        "http://host:80, http://host:80, host:80",
        "HTTPS://[::1]:8080/status?token=secret, HTTPS://[::1]:8080/status, [::1]:8080",
        "tcp://user:secret@host:1/, tcp://host:1/, host:1",
        "https://host, https://host, localhost:10240"
    })
    void urlIsRejectedWithoutRevealingItsSecrets(String url, String shown, String example) {
        assertThatThrownBy(() -> Address.parse(url))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("The address '" + shown + "' is a URL: write HOST:PORT without a scheme or path, for"
                        + " example " + example + ".");
    }

    @Test
    void spacesAroundAddressesAreIgnored() {
        assertThat(Address.parse(" host:1\r\n")).isEqualTo(new Address("host", 1));
        assertThat(Address.split(List.of("a:1, b:2,", " ", "\t[::1]:3 "))).containsExactly("a:1", "b:2", "[::1]:3");
    }

    @Test
    void longAddressIsTruncatedInTheError() {
        assertThatThrownBy(() -> Address.parse("a".repeat(100_000) + ":1"))
                .isInstanceOf(IllegalArgumentException.class)
                .message()
                .hasSizeLessThan(300);
    }

    @ParameterizedTest
    @CsvSource({
        ":1, true",
        "localhost:1, true",
        "127.0.0.1:1, true",
        "127.9.9.9:1, true",
        "[::1]:1, true",
        "0.0.0.0:1, false",
        "10.0.0.1:1, false",
        "[::]:1, false",
    })
    void onlyEmptyAndLoopbackHostsAreLoopback(String text, boolean loopback) throws UnknownHostException {
        assertThat(Address.parse(text).isLoopback()).isEqualTo(loopback);
    }

    @Test
    void unresolvableHostIsNamedInTheError() {
        assertThatThrownBy(() -> Address.parse("nohost.invalid:1").resolve())
                .isInstanceOf(UnknownHostException.class)
                .hasMessage("The host 'nohost.invalid' does not resolve to an address: check its spelling and your "
                        + "DNS settings.");
    }

    @Test
    void thePortCanBeReplaced() {
        assertThat(Address.parse("[::1]:0").withPort(7)).hasToString("[::1]:7");
    }
}
