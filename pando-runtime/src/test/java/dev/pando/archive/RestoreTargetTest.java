package dev.pando.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RestoreTargetTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @CsvSource({
        "2027-01-08T14:03:07Z,            2027-01-08T14:03:07Z",
        "2027-01-08t14:03z,               2027-01-08T14:03:00Z",
        "2027-01-08 14:03:07.412 UTC,     2027-01-08T14:03:07.412Z",
        "2027-01-08T14:03:07+02:00,       2027-01-08T12:03:07Z",
        "2027-01-08 14:03:07 -0500,       2027-01-08T19:03:07Z",
        "2027-01-08 9:03,                 2027-01-08T08:03:00Z",
        "3F2A9C1E@2027-07-08 14:03,       2027-07-08T12:03:00Z"
    })
    void timesAreReadAsPeopleWriteThem(String text, Instant meant) {
        assertThat(RestoreTarget.parse(text, BERLIN).position())
                .isEqualTo(new RestoreTarget.Time(meant.toEpochMilli()));
    }

    @Test
    void clusterPrecedesAnyPosition() {
        assertThat(RestoreTarget.parse(" 3f2a@812 ", null))
                .isEqualTo(new RestoreTarget("3f2a@812", "3f2a", new RestoreTarget.Index(812)));
        assertThat(RestoreTarget.parse("Latest", null).isMoving()).isTrue();
        assertThat(RestoreTarget.parse("3f2a@latest", null).isMoving()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "0, is not a point",
        "-1, is not a point",
        "yesterday, is not a point",
        "2027-01-08, is not a point",
        "99999999999999999999, is not a point",
        "2027-02-30 14:03, is not a valid time",
        "2027-01-08 24:30, is not a valid time",
        "2027-10-31 02:30, were changed then",
        "2027-03-28 02:30, were changed then"
    })
    void invalidOrAmbiguousTextIsRejected(String text, String message) {
        assertThatThrownBy(() -> RestoreTarget.parse(text, BERLIN))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(text, message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2027-01-08 14:03", "14:03Z"})
    void memberAcceptsNoTimeThatDependsOnItsClock(String text) {
        assertThatThrownBy(() -> RestoreTarget.parse(text, null)).hasMessageContaining("needs a date and a zone");
    }
}
