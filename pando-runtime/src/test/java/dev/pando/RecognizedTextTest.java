package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.host.fleet.metadata.Remedy;
import dev.pando.host.fleet.protocol.HostInfo;
import org.junit.jupiter.api.Test;

/**
 * Pins the texts that a client recognizes in a host's responses. Both sides share a constant, so a rewording would break
 * only a client and a host of different releases.
 */
final class RecognizedTextTest {
    @Test
    void enteringHostKeepsItsText() {
        assertThat(HostInfo.ENTERING).isEqualTo("The host is entering its fleet.");
    }

    @Test
    void remediesKeepTheirTexts() {
        assertThat(Remedy.values())
                .extracting(Remedy::text)
                .containsExactly(
                        "call ensure()",
                        "removeHost() (pando groups remove-host)",
                        "call rebuildFleet() (pando groups rebuild-fleet)",
                        "Follow or cancel it.");
    }
}
