package dev.pando.core.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Format 4, which adds the catalog of state machines. {@link ConfigurationTest} covers the earlier formats. */
class ConfigurationCodecTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final Configuration RAW =
            Configuration.of(new Server(new MemberId(1, 0xa), "a:1")).atLevel(2);
    private static final Configuration WITH_CATALOG =
            RAW.withMachines(List.of(new CatalogEntry("é", "", true), new CatalogEntry("m", "map", false)));

    private static final String SERVERS =
            "0001" + "0000000000000001" + "000000000000000a" + "0003" + "613a31" + "0000" + "0000" + "0000";
    private static final String MAP = "0001" + "6d" + "0003" + "6d6170" + "00";
    private static final String RETIRED = "0002" + "c3a9" + "0000" + "01";

    /** These bytes are in logs: no change may break them. */
    private static final String GOLDEN = "04" + "0002" + SERVERS + "0002" + MAP + RETIRED;

    @Test
    void theEncodingIsTheGoldenOne() {
        assertThat(HEX.formatHex(WITH_CATALOG.encode())).isEqualTo(GOLDEN);
        assertThat(Configuration.decode(HEX.parseHex(GOLDEN))).isEqualTo(WITH_CATALOG);
    }

    @Test
    void versionAndSeedFollowTheKindFromLevel4() {
        Configuration versioned = RAW.atLevel(4).withMachines(List.of(new CatalogEntry("m", "map", false, 2, -1)));
        String suffix = "00" + "30".repeat(7) + "32" + "66".repeat(16);
        String golden = "04" + "0004" + SERVERS + "0001" + "00016d" + "001c" + "6d6170" + suffix + "00";

        assertThat(HEX.formatHex(versioned.encode())).isEqualTo(golden);
        assertThat(Configuration.decode(HEX.parseHex(golden))).isEqualTo(versioned);
    }

    @Test
    void kindThatEndsLikeAVersionIsKept() {
        for (int level = 3; level <= 4; level++) {
            Configuration odd =
                    RAW.atLevel(level).withMachines(List.of(new CatalogEntry("m", '\0' + "1".repeat(24), false)));

            assertThat(Configuration.decode(odd.encode())).isEqualTo(odd);
        }
    }

    @Test
    void anEmptyCatalogUsesTheThirdFormat() {
        assertThat(HEX.formatHex(WITH_CATALOG.withMachines(List.of()).encode())).isEqualTo("03" + "0002" + SERVERS);
    }

    @Test
    void everyTruncationIsRejected() {
        for (int bytes = 0; bytes < GOLDEN.length() / 2; bytes++) {
            assertRejected(
                    GOLDEN.substring(0, 2 * bytes),
                    "The encoded cluster configuration is truncated after " + bytes + " bytes.");
        }
    }

    @Test
    void trailingBytesAreRejected() {
        assertRejected(GOLDEN + "0000", "The encoded cluster configuration has 2 trailing bytes.");
    }

    @Test
    void anUnsortedOrEmptyCatalogOrAFlagAbove1IsNotCanonical() {
        for (String catalog : List.of("0002" + RETIRED + MAP, "0000", "0001" + "00016d" + "0000" + "02")) {
            assertRejected(
                    "04" + "0002" + SERVERS + catalog,
                    "The encoded cluster configuration is not canonical; for example, its servers are not sorted.");
        }
    }

    @Test
    void namesAndKindsMustBeUtf8() {
        String start = "04" + "0002" + SERVERS + "0001";
        assertRejected(
                start + "0001ff" + "0000" + "00",
                "The encoded cluster configuration has a state machine name that is not valid UTF-8.");
        assertRejected(
                start + "00016d" + "0001ff" + "00",
                "The encoded cluster configuration has a state machine kind that is not valid UTF-8.");
    }

    @Test
    void thereIsNoCatalogBelowLevel2() {
        String message = "A cluster configuration at protocol level 1 cannot list state machines.";
        assertRejected("04" + "0001" + SERVERS + "0001" + MAP, message);
        assertThatThrownBy(() -> WITH_CATALOG.atLevel(1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    private static void assertRejected(String hex, String message) {
        assertThatThrownBy(() -> Configuration.decode(HEX.parseHex(hex)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }
}
