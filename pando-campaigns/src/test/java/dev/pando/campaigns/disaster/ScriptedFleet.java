package dev.pando.campaigns.disaster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.offline.HostRecovery;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * A fleet of simulated hosts on virtual time, for tests that play the operator step by step. The fleet begins with one
 * group, {@link #GROUP}, whose state is a set of numbers (see {@link WriteSet}). The package comment defines the terms.
 */
final class ScriptedFleet {
    static final String GROUP = "g0";

    private static final long TIMEOUT_NANOS = 90 * FleetSite.SECOND;
    private static final long CALL_TIMEOUT_NANOS = 10 * FleetSite.SECOND;

    /** With these, {@link #assertThroughout} covers ten seconds. */
    private static final int SAMPLES = 1_000;

    private static final long SAMPLE_NANOS = FleetSite.SECOND / 100;

    final FleetSite site;
    final Disks disks;
    final LastCopyCheck lastCopies;
    final Oracle oracle;

    /** The trace, which a failed assertion prints. */
    private final List<String> events = new ArrayList<>();

    /** Starts a first host and others that join it, and writes the number 1 to a new group. */
    ScriptedFleet(int hosts, int replicas) {
        FleetListener recorder = new FleetListener() {
            @Override
            public void machineAdded(SimulatedMachine machine) {}

            @Override
            public void happened(SimulatedMachine machine, String event) {
                events.add(machine + " " + event);
            }
        };
        site = new FleetSite(
                new World(/* seed= */ 1), /* groupCount= */ 1, new SituationCounter(situation -> {}), recorder);
        oracle = new Oracle(site);
        lastCopies = new LastCopyCheck(site, oracle);
        disks = new Disks(site, oracle, lastCopies);
        site.addHost().start();
        addHosts(hosts - 1);
        assertSucceeds(via(host(0)).ensure(List.of(GROUP), replicas));
        write(host(0), 1);
    }

    OperatedHost host(int number) {
        return site.hosts().get(number);
    }

    /** Returns a host that runs a replica of the group. */
    OperatedHost holder() {
        return site.hosts(host -> host.member(GROUP).isPresent()).get(0);
    }

    void addHosts(int count) {
        for (int i = 0; i < count; i++) {
            OperatedHost added = site.addHost();
            added.setJoin(host(0));
            added.start();
        }
        passSeconds(8);
    }

    /** Returns a new machine with a copy of the host's disk, without starting it. */
    OperatedHost copyOf(OperatedHost host) {
        OperatedHost copy = site.addHost();
        disks.install(disks.snapshot(host), copy);
        return copy;
    }

    /** Cuts the link between two hosts in both directions. */
    void disconnect(OperatedHost one, OperatedHost other) {
        site.world.network().cutBoth(one.machine.host(), other.machine.host());
    }

    void connect(OperatedHost one, OperatedHost other) {
        site.world.network().heal(one.machine.host(), other.machine.host());
        site.world.network().heal(other.machine.host(), one.machine.host());
    }

    /** Throws unless the remedies end in a healthy fleet. */
    void followRemedies(OperatedHost entry) {
        Tools tools = new Tools(site, via(entry), disks, new Backups(), List.of());
        new FleetWayOut(tools, new FleetTraffic(site, new ResponseChecks(site, oracle)), entry).follow();
    }

    /** Returns the operator's commands, sent through the host. */
    FleetCommands via(OperatedHost host) {
        return viaAll(host);
    }

    FleetCommands viaAll(OperatedHost... hosts) {
        return new FleetCommands(site, oracle, FleetSite.addresses(List.of(hosts)));
    }

    /** Lets time pass until the command ends, and asserts that it has succeeded. */
    void assertSucceeds(CompletableFuture<Boolean> command) {
        assertThat(site.await(command)).as(() -> String.join("\n", events)).isTrue();
    }

    /** Lets time pass until the command ends, and asserts that it has failed. */
    void assertFails(CompletableFuture<Boolean> command) {
        assertThat(site.await(command)).as(() -> String.join("\n", events)).isFalse();
    }

    GroupListing list(OperatedHost host) {
        return site.await(via(host).list()).orElseThrow();
    }

    /** Returns the kinds of problems that a listing through the host reports. */
    List<Trouble.Kind> troubles(OperatedHost host) {
        return list(host).troubles().stream().map(Trouble::kind).toList();
    }

    /** Runs {@code recover --lost} on a host, and starts it. */
    void recover(OperatedHost survivor, OperatedHost... lost) {
        disks.recover(
                survivor,
                new HostRecovery.Request(
                        FleetSite.addresses(List.of(lost)), /* except= */ Set.of(), /* includesShared= */ false));
        survivor.start();
        passSeconds(5);
    }

    /** Adds a number through a new client of the host. Returns the cluster that has served the write. */
    ClusterId write(OperatedHost host, long number) {
        return call(host, client -> client.submit(WriteSet.TYPE, number))
                .orElseThrow()
                .cluster();
    }

    /** Returns the numbers that a new client reads, such as "{1, 2}", or "an error". */
    String read(OperatedHost host) {
        return call(host, client -> client.read(WriteSet.TYPE, WriteSet.QUERY, Consistency.LINEARIZABLE))
                .map(response -> response.writes().toString())
                .orElse("an error");
    }

    /** Returns the message with which the read of a new client of several hosts fails; empty if it succeeds. */
    String failureOfRead(OperatedHost... hosts) {
        ClientProcess process = new ClientProcess(site, FleetSite.addresses(List.of(hosts)));
        String message = site.await(process.group(GROUP)
                .read(WriteSet.TYPE, WriteSet.QUERY, Consistency.LINEARIZABLE)
                .handle((response, failure) -> failure == null ? "" : failure.getMessage()));
        process.exit();
        return message;
    }

    private Optional<WriteSet.Response> call(
            OperatedHost host, Function<ThreadlessClient, CompletableFuture<WriteSet.Response>> request) {
        ClientProcess process = new ClientProcess(site, List.of(host.address()));
        CompletableFuture<Optional<WriteSet.Response>> outcome =
                request.apply(process.group(GROUP)).handle((response, failure) -> Optional.ofNullable(response));
        site.schedule(CALL_TIMEOUT_NANOS, () -> outcome.complete(Optional.empty()));
        Optional<WriteSet.Response> response = site.await(outcome);
        process.exit();
        return response;
    }

    void passSeconds(int seconds) {
        site.pass(seconds * FleetSite.SECOND);
    }

    void passUntil(BooleanSupplier condition) {
        passUntil(condition, FleetSite.SECOND / 2);
    }

    /** @param stepNanos how often the condition is checked */
    void passUntil(BooleanSupplier condition, long stepNanos) {
        long endNanos = site.now() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean()) {
            assertThat(site.now()).as(() -> String.join("\n", events)).isLessThan(endNanos);
            site.pass(stepNanos);
        }
    }

    /** Starts hosts, and checks that none of them runs a member of the group at any time in the next seconds. */
    void startAndAssertNotServing(OperatedHost... hosts) {
        List.of(hosts).forEach(OperatedHost::start);
        assertThroughout(
                () -> assertThat(hosts).noneMatch(host -> host.member(GROUP).isPresent()));
    }

    /** Lets time pass in short steps, and runs the assertion after each step. */
    void assertThroughout(Runnable assertion) {
        for (int sample = 0; sample < SAMPLES; sample++) {
            site.pass(SAMPLE_NANOS);
            assertion.run();
        }
    }
}
