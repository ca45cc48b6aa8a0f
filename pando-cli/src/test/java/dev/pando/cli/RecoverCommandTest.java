package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.InvalidDataException;
import org.junit.jupiter.api.Test;

final class RecoverCommandTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    @Test
    void recoverChangesNothingWithoutConfirmation() {
        assertThat(cli.run("recover", "--data", "/d")).isZero();

        assertThat(cluster.calls).containsExactly("recover /d", "close");
        assertThat(cli.out()).isEqualTo("""
                        member 1a2b3c4d000000000000000000000001 of cluster 00000000000000c100000000000000c2 has entries up to 12 of term 3
                        entries up to 10 are known to be committed; later entries may be uncommitted, but the new cluster includes them
                        any entries that the lost members committed after 12 are lost: recover from the member with the highest last term, then the highest last index
                        is the old cluster lost, or is this a rehearsal on a copy?
                          --give-up-old  it is lost: its members stop when they return, even with a quorum
                          --clone        it stays in use: this becomes an unrelated cluster
                          neither        old members that return stop, unless this member also runs among them; then both clusters raise an alarm
                        nothing was changed; add --yes to create a new cluster from this data
                        """);
    }

    @Test
    void confirmedRecoveryPrintsTheResultAndTheNextSteps() {
        assertThat(cli.run("recover", "--data", "/d", "--yes")).isZero();

        assertThat(cluster.calls).containsExactly("recover /d", "run", "close");
        assertThat(cli.out()).endsWith("""
                        move the other members' old directories away, and keep them: they may hold later writes
                        the old data was saved in /d.before-recovery
                        this is now the only member of the new cluster 00000000000000d100000000000000d2: start it with its usual `pando run`, or with `pando resume --data /d --listen [HOST]:PORT` and the cluster's flags, such as --map and --access-file; then join other members with empty data directories
                        """);
    }

    @Test
    void declarationReachesTheRecoveryAndReplacesTheQuestion() {
        assertThat(cli.run("recover", "--data", "/d", "--give-up-old", "--yes")).isZero();
        assertThat(cli.out()).contains("gives up the old cluster").doesNotContain("?");
        assertThat(cli.run("recover", "--data", "/d", "--clone", "--yes")).isZero();
        assertThat(cli.out()).contains("unrelated clone").doesNotContain("?", "usual");
        assertThat(cluster.calls)
                .containsExactly("recover /d", "give up", "run", "close", "recover /d", "clone", "run", "close");
    }

    @Test
    void contradictingDeclarationsChangeNothing() {
        assertThat(cli.run("recover", "--data", "/d", "--give-up-old", "--clone", "--yes"))
                .isEqualTo(2);
        assertThat(cli.err()).contains("either --give-up-old or --clone");
        assertThat(cluster.calls).isEmpty();
    }

    @Test
    void recoveryOfAWitnessWarnsOfMissingWritesAndSaysWhereToStartIt() {
        cluster.recoversWitness = true;

        assertThat(cli.run("recover", "--data", "/d", "--yes")).isZero();

        assertThat(cli.out())
                .contains("writes that the full members acknowledged without it may be missing")
                .contains("move /d to a host of the application and start the application on it, without --witness");
    }

    @Test
    void jsonHasExactlyTheseKeys() {
        String known =
                "{\"member\":\"1a2b3c4d000000000000000000000001\",\"cluster\":\"00000000000000c100000000000000c2\","
                        + "\"lastIndex\":12,\"lastTerm\":3,\"commitIndex\":10,\"givenUp\":[],\"displacedBy\":null,"
                        + "\"diverged\":[],\"witness\":false,\"needAdvance\":[],\"advanceIndexBy\":0,";
        assertThat(cli.run("recover", "--data", "/d", "--json")).isZero();
        assertThat(cli.out()).isEqualTo(known + "\"recovered\":false,\"newCluster\":null,\"aside\":null}\n");

        assertThat(cli.run("recover", "--data", "/d", "--json", "--yes")).isZero();
        assertThat(cli.out())
                .isEqualTo(known + "\"recovered\":true,\"newCluster\":\"00000000000000d100000000000000d2\","
                        + "\"aside\":\"/d.before-recovery\"}\n");
    }

    @Test
    void failedRecoveryPrintsTheReason() {
        cluster.connectFailure = new InvalidDataException("There is no member's data in /d.");

        assertThat(cli.run("recover", "--data", "/d", "--yes")).isEqualTo(1);
        assertThat(cli.err()).isEqualTo("pando recover: There is no member's data in /d.\n");
        assertThat(cli.out()).isEmpty();
    }
}
