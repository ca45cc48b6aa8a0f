package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Trouble;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FleetJsonTest {
    @ParameterizedTest
    @CsvSource({
        "unknown, ok, ok",
        "ok, full, full",
        "unreachable, ok, unreachable",
        "enrolling, unreachable, unreachable"
    })
    void aHostIsListedOnceWithTheTroubleThatEitherSourceReports(String local, String listed, String expected) {
        GroupListing listing =
                new GroupListing(List.of(), List.of(new GroupListing.HostLoad("a:1", 0, 0, "")), fleet(listed));

        assertThat(json(fleet(local), listing).findValuesAsText("condition")).containsExactly(expected);
    }

    @Test
    void allUnavailableGroupsExceptOrphansAreCountedAndTheFirstHundredAreNamed() {
        List<GroupListing.Group> groups = IntStream.range(0, 150)
                .mapToObj(i -> new GroupListing.Group(
                        "g" + i, Optional.empty(), Optional.empty(), 0, 0, List.of(), "", i == 0))
                .toList();

        JsonNode listing =
                json(Optional.empty(), new GroupListing(groups, List.of())).path("listing");

        assertThat(listing.path("unavailable").asInt()).isEqualTo(149);
        assertThat(listing.findValuesAsText("name")).hasSize(100).startsWith("g1");
    }

    @Test
    void manyTroublesOfOneKindAreCountedAndDoNotHideAnotherKind() {
        List<Trouble> troubles = IntStream.range(0, 151)
                .mapToObj(i -> i < 150 ? Trouble.Kind.GROUP_DOWN : Trouble.Kind.TRASH)
                .map(kind -> new Trouble(kind, "g", Optional.empty(), "", "", List.of()))
                .toList();

        JsonNode fleet = json(Optional.empty(), new GroupListing(List.of(), List.of(), Optional.empty(), troubles));

        assertThat(fleet.at("/listing/troubleCounts")).hasToString("{\"group-down\":150,\"trash\":1}");
        assertThat(fleet.findValuesAsText("kind")).hasSize(21).endsWith("trash");
    }

    private static JsonNode json(Optional<Fleet> local, GroupListing listing) {
        return FleetJson.of(local, new ListingCache.Result(listing, "", 0), 0, group -> true, group -> true);
    }

    private static Optional<Fleet> fleet(String condition) {
        Fleet.HostState host = new Fleet.HostState("a:1", "", false, true, condition);
        return Optional.of(new Fleet(Optional.empty(), Optional.empty(), "", List.of(host), List.of()));
    }
}
