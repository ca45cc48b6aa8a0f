package dev.pando.cli.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.GroupListing.Group;
import dev.pando.GroupListing.Replica;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What host {@code a} must wait for before it stops. */
final class StopBlockersTest {
    /** @param replicas each as host, role, state, commit index and any problem, separated by semicolons */
    private static Group group(String name, String replicas) {
        List<Replica> parsed = Stream.of(replicas.split("; ", -1))
                .map(replica -> replica.split(" ", -1))
                .map(word -> new Replica(
                        word[0],
                        Optional.empty(),
                        word[1],
                        word[2],
                        word.length > 4 && !word[4].equals("replaying") ? word[4] : "",
                        Long.parseLong(word[3]),
                        word.length > 4 && !word[4].equals("stuck") ? word[4] : ""))
                .toList();
        long commitIndex = parsed.stream().mapToLong(Replica::commitIndex).max().orElseThrow();
        return new Group(
                name,
                Optional.of(new ClusterId(1, name.hashCode())),
                Optional.empty(),
                1,
                commitIndex,
                parsed,
                "",
                /* isOrphan= */ false);
    }

    private static GroupListing listing(Group... groups) {
        return new GroupListing(List.of(groups), List.of(), Optional.empty(), List.of(), /* isFiltered= */ false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a leader running 9; b voter running 9; c voter running 9                          | ''
        a leader running 9                                                                | ''
        a voter running 2; b leader running 9; c voter running 9                          | ''
        a leader running 9; b voter running 9; c voter unreachable 0                      | c (unreachable in g)
        a voter running 9; b leader running 9; c voter missing 0                          | c (missing in g)
        a voter running 9; b voter running 9; c voter starting 0                          | c (starting in g)
        a leader running 9; b voter running 9; c voter running 8                          | c (catching up in g)
        a leader running 9; b voter running 9; c learner running 9                        | c (catching up in g)
        a leader running 9; b voter running 9; c voter running 9; d replica unreachable 0 | ''
        a voter running 9; b voter failed 0; c voter unreachable 0                        | ''
        a leader running 9; b voter running 9; c voter running 9 halted                   | c (unhealthy in g)
            a voter running 9 halted; b leader running 9; c voter running 9 halted            | ''
            a leader running 9 halted; b learner unreachable 0                                | ''
            a voter failed 0; b leader running 9; c voter running 1                           | ''
        a replica running 9; b leader running 9; c voter running 9; d voter failed 0      | ''
        b leader running 9; c voter running 9; d voter failed 0                           | ''
        """)
    void aHostWaitsOnlyForGroupsThatNeedItsVote(String replicas, String expected) {
        GroupListing listing = listing(group("g", replicas));

        assertThat(StopBlockers.find("a", listing, listing).description()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a ok; b ok; c full                 | ''
        a ok                               | ''
        a full; b ok; c unreachable        | c (unreachable in the metadata group)
        a ok; b unreachable; c unreachable | ''
        a ok; b ok; c unhealthy            | c (unhealthy in the metadata group)
        a unhealthy; b ok; c unhealthy     | ''
        b ok; c ok; d unreachable          | ''
        """)
    void aVoterOfTheMetadataGroupWaitsForTheOtherVoters(String voters, String expected) {
        List<Fleet.HostState> hosts = Stream.of((voters + "; spare unreachable").split("; ", -1))
                .map(host -> host.split(" ", -1))
                .map(word -> new Fleet.HostState(word[0], "", false, !word[0].equals("spare"), word[1]))
                .toList();
        Fleet fleet = new Fleet(Optional.empty(), Optional.empty(), "", hosts, List.of());
        GroupListing listing =
                new GroupListing(List.of(), List.of(), Optional.of(fleet), List.of(), /* isFiltered= */ false);

        assertThat(StopBlockers.find("a", listing, listing).description()).isEqualTo(expected);
    }

    @Test
    void anOrphanBlocksNothing() {
        Group g = group("g", "a leader running 9; b voter running 9; c voter unreachable 0");
        GroupListing listing = listing(new Group("g", g.cluster(), g.leader(), 1, 9, g.replicas(), "", true));

        assertThat(StopBlockers.find("a", listing, listing).description()).isEmpty();
    }

    @Test
    void underLoadAFollowerOnlyNeedsWhatWasCommittedAtThePreviousPoll() {
        GroupListing earlier = listing(
                group("fast", "a leader running 100; b voter running 98"),
                group("slow", "a leader running 150; b voter running 10"));
        GroupListing now = listing(
                group("fast", "a leader running 200; b voter running 100"),
                group("slow", "a leader running 200; b voter running 149"));

        assertThat(StopBlockers.find("a", earlier, now).description()).isEqualTo("b (catching up in slow)");
    }

    @Test
    void aGroupWithoutAQuorumHidesNoOtherAndEachCauseIsListedOnce() {
        GroupListing listing = listing(
                group("dead", "a voter running 9; b voter failed 0; c voter unreachable 0"),
                group("g1", "a leader running 9; b voter running 1; c voter unreachable 0"),
                group("g2", "a leader running 9; b voter running 9; c voter unreachable 0"),
                group("g3", "a leader running 9; b voter running 9; c voter unreachable 0"));

        assertThat(StopBlockers.find("a", listing, listing).description())
                .isEqualTo("b (catching up in g1), c (unreachable in g1 and 2 more)");
    }

    @Test
    void aFullDiskIsNamed() {
        List<Replica> replicas = List.of(
                new Replica("a", Optional.empty(), "leader", "running", "", 9, /* memberState= */ ""),
                new Replica(
                        "b",
                        Optional.empty(),
                        "voter",
                        "running",
                        "This member's disk is full. Free some space.",
                        9,
                        /* memberState= */ ""));
        GroupListing listing =
                listing(new Group("g", Optional.empty(), Optional.of("a"), 1, 9, replicas, "", /* isOrphan= */ false));

        assertThat(StopBlockers.find("a", listing, listing))
                .isEqualTo(new StopBlockers.Found("b (disk full in g)", true, List.of()));
    }

    /** A replica's fifth word is its problem or its state as a member; "halted" is both. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                         | a leader running 9; b voter running 9 replaying; c voter running 9 | b (replaying in g)
                         | a leader running 9 replaying; b voter running 9; c voter running 9 | ''
                         | a leader running 9 stuck; b voter running 9 replaying              | ''
        RESULTS_DISPUTED | a leader running 9; b voter running 9                              | an operator (alarm in g)
        RESULTS_DISPUTED | a leader running 9 stuck; b voter running 9                        | an operator (alarm in g)
        RESULTS_DISPUTED | a voter running 9; b voter unreachable 0                           | an operator (alarm in g)
        RESULTS_DISPUTED | a voter running 9 halted; b leader running 9; c voter running 9    | ''
        RESULTS_DISPUTED | b leader running 9; c voter running 9                              | ''
        REPLICA_OUTVOTED | a voter running 9 halted; b leader running 9; c voter running 9    | ''
        REPLICA_OUTVOTED | a leader running 9; b replica running 9 halted                     | an operator (alarm in g)
        REPLICA_OUTVOTED | a leader running 9; b replica running 9 halted; c voter running 9  | ''
        """)
    void aHostWaitsWhileItMayHoldTheOnlyRightState(Trouble.@Nullable Kind alarm, String replicas, String expected) {
        Group group = group("g", replicas);
        List<Trouble> troubles = Stream.ofNullable(alarm)
                .map(kind -> new Trouble(kind, "g", group.cluster(), "", "Results differ.", List.of()))
                .toList();
        GroupListing listing =
                new GroupListing(List.of(group), List.of(), Optional.empty(), troubles, /* isFiltered= */ false);

        assertThat(StopBlockers.find("a", listing, listing).description()).isEqualTo(expected);
    }
}
