package dev.pando.http.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Trouble;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the response to {@code GET /fleet} merges its two sources, and limits its long lists. */
final class FleetJsonTest {
    private static final int MANY = 150;
    private static final int MAX_NAMED_GROUPS = 100;
    private static final int MAX_TROUBLES_PER_KIND = 20;

    /** Each row has a host's condition in the local view, in the listing of all hosts, and in the response. */
    @ParameterizedTest
    @CsvSource({
        "unknown, ok, ok",
        "ok, full, full",
        "unreachable, ok, unreachable",
        "enrolling, unreachable, unreachable"
    })
    void aHostIsListedOnceWithTheTroubleThatEitherSourceReports(String local, String listed, String expected) {
        GroupListing listing = new GroupListing(
                List.of(),
                List.of(new GroupListing.HostLoad("a:1", 0, 0, "", Optional.empty())),
                fleet(listed),
                List.of(),
                /* isFiltered= */ false);

        assertThat(json(fleet(local), listing).findValuesAsText("condition")).containsExactly(expected);
    }

    @Test
    void allUnavailableGroupsExceptOrphansAreCountedAndTheFirstHundredAreNamed() {
        List<GroupListing.Group> groups = new ArrayList<>();
        groups.add(leaderlessGroup("g0", /* isOrphan= */ true));
        for (int i = 1; i < MANY; i++) {
            groups.add(leaderlessGroup("g" + i, /* isOrphan= */ false));
        }

        JsonNode listing = json(
                        Optional.empty(),
                        new GroupListing(groups, List.of(), Optional.empty(), List.of(), /* isFiltered= */ false))
                .path("listing");

        assertThat(listing.path("unavailable").asInt()).isEqualTo(MANY - 1);
        assertThat(listing.findValuesAsText("name")).hasSize(MAX_NAMED_GROUPS).startsWith("g1");
    }

    @Test
    void manyTroublesOfOneKindAreCountedAndDoNotHideAnotherKind() {
        List<Trouble> troubles = new ArrayList<>(Collections.nCopies(MANY, trouble(Trouble.Kind.GROUP_DOWN)));
        troubles.add(trouble(Trouble.Kind.TRASH));

        JsonNode fleet = json(
                Optional.empty(),
                new GroupListing(List.of(), List.of(), Optional.empty(), troubles, /* isFiltered= */ false));

        assertThat(fleet.at("/listing/troubleCounts")).hasToString("{\"group-down\":" + MANY + ",\"trash\":1}");
        assertThat(fleet.findValuesAsText("kind"))
                .hasSize(MAX_TROUBLES_PER_KIND + 1)
                .endsWith("trash");
    }

    private static JsonNode json(Optional<Fleet> local, GroupListing listing) {
        return FleetJson.of(local, new ListingCache.Result(listing, "", 0), 0, group -> true, group -> true);
    }

    private static Optional<Fleet> fleet(String condition) {
        Fleet.HostState host = new Fleet.HostState("a:1", "", false, true, condition);
        return Optional.of(new Fleet(Optional.empty(), Optional.empty(), "", List.of(host), List.of()));
    }

    private static GroupListing.Group leaderlessGroup(String name, boolean isOrphan) {
        return new GroupListing.Group(name, Optional.empty(), Optional.empty(), 0, 0, List.of(), "", isOrphan);
    }

    private static Trouble trouble(Trouble.Kind kind) {
        return new Trouble(kind, "g", Optional.empty(), "", "", List.of());
    }
}
