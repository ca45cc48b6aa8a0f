package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClosedException;
import dev.pando.MachinesStatus;
import dev.pando.Status;
import dev.pando.core.membership.MemberId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StatusCommandTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    @Test
    void jsonHasExactlyTheseKeys() {
        assertThat(cli.run("status", "--via", "h:1", "--json")).isZero();

        assertThat(cli.out()).isEqualTo("""
                        {"clusterId":"00000000000000c100000000000000c2","member":"1a2b3c4d000000000000000000000001",
                        "term":1,"leader":"1a2b3c4d000000000000000000000001","commitIndex":2,"appliedIndex":2,
                        "lastIndex":2,"canCommit":true,"obstacle":"","spareVoters":0,"protocolLevel":1,
                        "access":{"mode":"off","hash":"","problem":"","denials":0},"alarms":[],"failures":[],"members":[
                        {"id":"1a2b3c4d000000000000000000000001","address":"127.0.0.1:10240","role":"leader","witness":false,
                        "state":"ok","matchIndex":2,"lag":0,"percent":100,"lastContactMs":0,"roundTripMicros":0,
                        "protocolLevel":1,"access":{"mode":"off","hash":"","problem":"","denials":0}},
                        {"id":"5e6f7a8b000000000000000000000002","address":"127.0.0.1:10241","role":"voter","witness":false,
                        "state":"unreachable","matchIndex":null,"lag":null,"percent":null,"lastContactMs":null,
                        "roundTripMicros":null,"protocolLevel":null,"access":null}],
                        "vitals":{"uptimeMs":65000,
                        "storage":{"firstIndex":1,"durableIndex":2,"logBytes":4000,"snapshotIndex":0,
                        "snapshotBytes":0,"snapshotsTaken":0,"snapshotsReceived":0,
                        "scrubbedBytes":0,"repairs":0},
                        "appends":{"count":0,"bytes":0,"commit":{"count":0,"totalMicros":0,"p50Micros":700,
                        "p90Micros":900,"p99Micros":1200,"p999Micros":2000,"maxMicros":9000}},
                        "writes":{"bytes":300,"sync":{"count":3,"totalMicros":3000,"p50Micros":600,
                        "p90Micros":800,"p99Micros":1000,"p999Micros":1500,"maxMicros":8000}},
                        "elections":{"begun":1,"leaders":1},
                        "network":{"connections":2,"sentBytes":12000000,"receivedBytes":null},
                        "waiting":{"appends":0,"uncommitted":0,"unapplied":0},"divergedMachines":0,
                        "partlyComparedMachines":null,"archive":{"lastIndex":null,"lagMs":null}},
                        "events":[{"number":1,"atMs":4000,"kind":"LEADER","term":1,
                        "about":"1a2b3c4d000000000000000000000001","detail":"Leads in term 1."}]}
                        """.replace("\n", "") + "\n");
    }

    @Test
    void threeVotersWithOneUnreachableHaveNoSpare() {
        cluster.third = new MemberId(1, 3);
        cluster.thirdRole = "voter";

        assertThat(cli.run("status", "--via", "h:1")).isZero();

        assertThat(cli.out()).contains("\ncan lose    no voter: no healthy voter is spare\n");
    }

    @Test
    void threeReachableVotersHaveOneSpare() {
        cluster.otherState = "ok";
        cluster.third = new MemberId(1, 3);
        cluster.thirdRole = "voter";

        assertThat(cli.run("status", "--via", "h:1")).isZero();

        assertThat(cli.out()).contains("\ncan lose    any 1 voter\n");
    }

    @Test
    void memberThatBlocksAProtocolUpgradeIsNamed() {
        cluster.highestLevel = 2;

        assertThat(cli.run("status", "--via", "h:1")).isZero();

        assertThat(cli.out())
                .contains(
                        "\nprotocol    level 1; 2 once all members support it: waiting for 5e6f7a8b (127.0.0.1:10241)\n");
    }

    @Test
    void appliedIndexOfStateMachinesIsShown() {
        cluster.machines = new MachinesStatus(5, 0, "", List.of());
        assertThat(cli.run("status", "--via", "h:1")).isZero();
        assertThat(cli.out()).contains("\nmachines    of 1a2b3c4d: applied up to 5\n");
    }

    @Test
    void jsonIncludesTheIndexAndCauseOfAHalt() {
        cluster.machines = new MachinesStatus(5, 6, "It is too much.", List.of());
        assertThat(cli.run("status", "--via", "h:1", "--json")).isZero();
        assertThat(cli.out())
                .contains("\"machines\":{\"member\":\"1a2b3c4d000000000000000000000001\",\"appliedIndex\":5,"
                        + "\"haltedIndex\":6,\"trouble\":\"It is too much.\",\"details\":[]}");
    }

    @Test
    void ongoingFailureComesFirstAndIsInTheJson() {
        cluster.statusEditor = s -> new Status(
                s.cluster(),
                s.self(),
                s.term(),
                s.leader(),
                s.commitIndex(),
                s.appliedIndex(),
                s.lastIndex(),
                s.canCommit(),
                s.rosterIndex(),
                s.protocolLevel(),
                s.members(),
                s.machines(),
                s.obstacle(),
                s.vitals(),
                s.events(),
                s.spareVoters(),
                s.access(),
                s.peerAccess(),
                s.alarms(),
                List.of(new Status.Failure(Status.Failure.Kind.SNAPSHOT, s.self(), "A bug.")));

        assertThat(cli.run("status", "--via", "h:1")).isZero();
        assertThat(cli.out()).startsWith("FAILURE     snapshot on 1a2b3c4d (127.0.0.1:10240): A bug.\n");

        assertThat(cli.run("status", "--via", "h:1", "--json")).isZero();
        assertThat(cli.out()).contains("""
                "failures":[{"kind":"snapshot","member":"1a2b3c4d000000000000000000000001","message":"A bug."}]""");
    }

    @Test
    void textOutputIsATable() {
        assertThat(cli.run("status", "--via", "h:1")).isZero();

        assertThat(cli.out()).isEqualTo("""
                        cluster     00000000000000c100000000000000c2
                        term        1
                        leader      1a2b3c4d (127.0.0.1:10240)
                        committed   2 of 2
                        can commit  yes
                        can lose    no voter: no healthy voter is spare
                        protocol    level 1
                        access      no policy: every client has all rights

                        member    address          role    state        match  lag  heard  round trip
                        1a2b3c4d  127.0.0.1:10240  leader  ok           2      0    0 ms   0.0 ms
                        5e6f7a8b  127.0.0.1:10241  voter   unreachable  -      -    -      -

                        reported by 1a2b3c4d, uptime 65 s
                        log         4.0 kB from entry 1; no snapshot
                        appends     0, 0 bytes
                        commit      p50 0.7 ms, p99 1.2 ms, max 9.0 ms
                        sync        p50 0.6 ms, p99 1.0 ms, max 8.0 ms
                        network     2 connections, 12.0 MB sent, - received
                        waiting     0 appends; 0 uncommitted entries, 0 unapplied

                              61 s ago  Leads in term 1.
                        """);
    }

    @Test
    void learnerShowsItsCatchUpProgress() {
        cluster.third = new MemberId(1, 3);

        assertThat(cli.run("status", "--via", "h:1")).isZero();

        assertThat(cli.out()).contains("learner  catching-up 50%  1      1    2 ms   0.7 ms\n");
    }

    @Test
    void watchPrintsRatesUntilTheClientCloses() {
        cluster.onStatus = () -> {
            cluster.appends += 250;
            if (cluster.appends > 500) {
                throw new ClosedException("The client is closed.");
            }
        };

        assertThat(cli.run("status", "--via", "h:1", "--watch", "1ms")).isNotZero();

        assertThat(cli.out())
                .containsSubsequence(
                        "\nappends     250, 25.0 kB\n", "\nappends     500, 50.0 kB; 500 per second, 50.0 kB\n");
    }

    @Test
    void watchingOnATerminalMovesTheCursorButEscapesTheMembersText() {
        cluster.otherState = "\u001b[2J\u009b\u001b[31m";
        cluster.onStatus = () -> {
            if (cluster.appends++ > 0) {
                throw new ClosedException("The client is closed.");
            }
        };

        assertThat(cli.onTerminal().run("status", "--via", "h:1", "--watch", "1ms"))
                .isNotZero();

        assertThat(cli.out()).startsWith("\u001b[H").endsWith("\u001b[K\n\u001b[J");
        assertThat(cli.out().replaceAll("\u001b\\[[HKJ]", ""))
                .contains("\\u001b[2J\\u009b\\u001b[31m")
                .doesNotContain("\u001b");
    }
}
