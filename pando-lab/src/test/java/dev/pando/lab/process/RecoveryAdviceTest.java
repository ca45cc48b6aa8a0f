package dev.pando.lab.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Host;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.Trouble;
import dev.pando.cli.Cli;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ShardedMap;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A fleet loses two of its three hosts. Runs the commands that Pando then prints, unchanged and without waiting between
 * them. The lost hosts are replaced at new addresses, or return with empty disks at their own.
 */
@Tag("slow")
@Tag("real-clock")
final class RecoveryAdviceTest {
    /** A rebuild waits for election timeouts to pass. Nothing here depends on which host leads. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private static final Pattern QUOTED_COMMAND = Pattern.compile("`(pando [^`]+)`");

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path folder;

    private final Cli cli = new Cli(PandoFacade.PANDO);
    private final Map<String, Host> hosts = new HashMap<>();
    private final Map<String, Path> directories = new HashMap<>();
    private List<String> peers;
    private List<String> lost;
    private String survivor;
    private int disks;

    @AfterEach
    void stopHosts() {
        hosts.values().forEach(Host::close);
    }

    @Test
    void lostHostsAreReplacedAtNewAddresses() throws Exception {
        loseTwoHosts();
        List<String> commands = recoverSurvivor();

        startEmpty(ports.address());
        startEmpty(ports.address());
        run(commands.get(0)); // no host can join before this rebuild
        awaitHealthyHosts(3);
        commands.forEach(this::run);

        assertFleetIsWhole();
        assertThat(hosts.keySet()).doesNotContainAnyElementsOf(lost);
    }

    @Test
    void aFailoverContinuesAtTheSurvivorsNewAddress() throws Exception {
        loseTwoHosts();
        hosts.remove(survivor).close();
        Path data = directories.get(survivor);
        String advice = run("pando recover --yes --give-up-old --data " + data + " --lost " + String.join(",", lost));
        assertThat(advice)
                .contains("`pando groups adopt` overrules", "in place of ADDRESS")
                .contains("rebuild-fleet --if-needed --give-up-old --via ADDRESS")
                .doesNotContain("--via " + survivor);

        peers = Stream.generate(ports::address).limit(3).toList();
        survivor = peers.get(0);
        directories.put(survivor, data);
        start(survivor);
        List<String> commands = commandsIn(advice.replace("ADDRESS", survivor));
        run(commands.get(0));
        peers.subList(1, 3).forEach(this::startEmpty);
        awaitHealthyHosts(3);
        commands.forEach(this::run);

        assertFleetIsWhole();
    }

    @Test
    void wipedHostsReturnBeforeTheRebuildAndTheRecovery() throws Exception {
        loseTwoHosts();
        lost.forEach(this::startEmpty);
        run("pando groups rebuild-fleet --via " + survivor);
        awaitHealthyHosts(3);

        recoverSurvivor().forEach(this::run);

        assertFleetIsWhole();
    }

    @Test
    void wipedHostsReturnAfterTheRecovery() throws Exception {
        loseTwoHosts();
        List<String> commands = recoverSurvivor();
        lost.forEach(this::startEmpty);

        commands.forEach(this::run);

        assertFleetIsWhole();
    }

    @Test
    void aWipedHostThatReturnsAfterItsDrainServesAgain() throws Exception {
        loseTwoHosts();
        List<String> commands = recoverSurvivor();
        run(commands.get(0));
        run("pando groups drain " + lost.get(0) + " --via " + survivor);
        lost.forEach(this::startEmpty);

        commands.forEach(this::run);

        assertFleetIsWhole();
    }

    @Test
    void aWipedHostGetsBackItsReplicaOfAGroupThatKeptItsMajority() throws Exception {
        formFleet();
        hosts.remove(lost.get(0)).close();
        startEmpty(lost.get(0));
        await(listing -> troubles(listing, Trouble.Kind.REPLICA_MISSING).count() == 1);

        run("pando groups replace-hosts " + lost.get(0) + " --via " + survivor);

        assertFleetIsWhole();
    }

    @Test
    void theRemediesOfTheListingRecoverAGroupWhoseHostsWereWiped() throws Exception {
        loseTwoHosts();
        lost.forEach(this::startEmpty);
        cli.variable("PANDO_VIA", survivor);
        run(awaitRemedy(Trouble.Kind.NO_METADATA_QUORUM));
        String remedy = awaitRemedy(Trouble.Kind.GROUP_DOWN);
        assertThat(remedy).startsWith("stop host " + survivor).contains("repeat it with --yes");

        hosts.remove(survivor).close();
        String recover =
                quotedCommand(remedy).replace("DIR", directories.get(survivor).toString());
        String advice = run(recover + " --yes");
        start(survivor);
        run(quotedCommand(advice.substring(advice.indexOf("start the host"))));

        assertFleetIsWhole();
    }

    private void formFleet() throws Exception {
        peers = Stream.generate(ports::address).limit(3).sorted().toList();
        lost = peers.subList(0, 2);
        survivor = peers.get(2);
        peers.forEach(this::startEmpty);
        await(listing -> hostsOf(listing).filter(Fleet.HostState::isVoter).count() == 3);
        run("pando groups create g --via " + survivor);
        run("pando put k v --group g --via " + survivor);
        run("pando get k --group g --via " + survivor); // the survivor has the write
    }

    private void loseTwoHosts() throws Exception {
        formFleet();
        lost.forEach(address -> hosts.remove(address).close());
    }

    /** Returns the commands that {@code recover} prints. */
    private List<String> recoverSurvivor() {
        hosts.remove(survivor).close();
        String advice =
                run("pando recover --yes --data " + directories.get(survivor) + " --lost " + String.join(",", lost));
        assertThat(advice).contains("new address in place of " + survivor);
        start(survivor);
        return commandsIn(advice);
    }

    private static List<String> commandsIn(String advice) {
        return advice.lines()
                .filter(line -> line.startsWith("  pando "))
                .map(String::strip)
                .toList();
    }

    private void startEmpty(String address) {
        directories.put(address, folder.resolve("disk" + disks++));
        start(address);
    }

    private void start(String address) {
        Host host = Raft.options()
                .peers(peers)
                .advertise(address)
                .dataDir(directories.get(address))
                .electionTimeout(ELECTION_TIMEOUT)
                .host(address, group -> ShardedMap.register(Raft.options(), "data"));
        hosts.put(address, host);
    }

    private String run(String command) {
        String[] arguments = command.substring("pando ".length()).split(" ");
        assertThat(cli.run(arguments))
                .as(() -> command + ": " + cli.out() + cli.err())
                .isZero();
        return cli.out();
    }

    private static String quotedCommand(String text) {
        Matcher command = QUOTED_COMMAND.matcher(text);
        assertThat(command.find()).as(text).isTrue();
        return command.group(1);
    }

    private String awaitRemedy(Trouble.Kind kind) throws Exception {
        await(listing -> remedies(listing, kind).findAny().isPresent());
        return remedies(list(), kind).findFirst().orElseThrow().command();
    }

    private static Stream<Trouble.Remedy> remedies(GroupListing listing, Trouble.Kind kind) {
        return troubles(listing, kind).flatMap(trouble -> trouble.remedies().stream());
    }

    private static Stream<Trouble> troubles(GroupListing listing, Trouble.Kind kind) {
        return listing.troubles().stream().filter(trouble -> trouble.kind() == kind);
    }

    private void assertFleetIsWhole() throws Exception {
        assertThat(list().groups().get(0).replicas())
                .map(GroupListing.Replica::host)
                .containsExactlyInAnyOrderElementsOf(hosts.keySet());
        await(listing -> listing.troubles().isEmpty());
        assertThat(hostsOf(list())).hasSize(3).noneMatch(Fleet.HostState::isDrained);
        assertThat(run("pando get k --group g --via " + survivor).strip()).isEqualTo("v");
    }

    private void awaitHealthyHosts(int count) throws Exception {
        await(listing ->
                hostsOf(listing).filter(host -> host.condition().equals("ok")).count() == count);
    }

    private static Stream<Fleet.HostState> hostsOf(GroupListing listing) {
        return listing.fleet().stream().flatMap(fleet -> fleet.hosts().stream());
    }

    private void await(Predicate<GroupListing> condition) throws Exception {
        Await.until(() -> "the listing changes: " + list(), RealClock.TIMEOUT, () -> condition.test(list()));
    }

    private GroupListing list() {
        try (PandoClient client = PandoClient.connect(survivor)) {
            return client.groups().list();
        }
    }
}
