package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Consistency;
import dev.pando.client.ThreadlessClient;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The workload of a {@link FleetSimulation}. It reads and writes random groups in the three ways that an application
 * can: through a long-lived client, through a new client, and through {@link dev.pando.Host#member}. Each response goes
 * to {@link ResponseChecks}.
 *
 * <p>Calls may fail during a disaster. The future of a call therefore never fails, but says whether the call has
 * succeeded in time.
 */
final class FleetTraffic {
    private static final long MAX_INTERVAL_NANOS = SECOND / 2;
    private static final long TIMEOUT_NANOS = 3 * SECOND;
    private static final int LONG_LIVED_CLIENTS = 2;
    private static final int VIA_ALL_HOSTS_PER_MILLE = 300;

    private final FleetSite site;
    private final ResponseChecks checks;
    private final SeededRandom random;
    private final List<ClientProcess> longLived = new ArrayList<>();
    private int callsLeft;
    private long lastWrite;
    private long completed;

    enum Access {
        READ,
        WRITE
    }

    FleetTraffic(FleetSite site, ResponseChecks checks) {
        this.site = site;
        this.checks = checks;
        this.random = site.world.newRandom("traffic");
    }

    void begin(int maxCalls) {
        callsLeft = maxCalls;
        for (int i = 0; i < LONG_LIVED_CLIENTS; i++) {
            List<String> via = randomAddresses();
            longLived.add(new ClientProcess(site, via));
        }
        callAtRandom();
    }

    void stop() {
        callsLeft = 0;
    }

    long completed() {
        return completed;
    }

    /** Calls a member as soon as it runs. A member that should not run may stop again before a random call finds it. */
    void useNewMember(OperatedHost host, String group) {
        if (callsLeft > 0) {
            callsLeft--;
            site.schedule(0, () -> {
                Access access = randomAccess();
                callMember(host, group, access);
            });
        }
    }

    private void callAtRandom() {
        if (callsLeft == 0) {
            return;
        }
        callsLeft--;
        String group = random.oneOf(site.groups);
        Access access = randomAccess();
        CompletableFuture<Boolean> unused = callByRandomRoute(group, access);
        long intervalNanos = random.nextLong(MAX_INTERVAL_NANOS);
        site.schedule(intervalNanos, this::callAtRandom);
    }

    /** Of five calls, one uses a new client, two a long-lived client, and two a member. */
    private CompletableFuture<Boolean> callByRandomRoute(String group, Access access) {
        int route = random.nextInt(5);
        return switch (route) {
            case 0 -> {
                List<String> via = randomAddresses();
                yield callAsNewClient(via, group, access);
            }
            case 1, 2 -> {
                ClientProcess process = random.oneOf(longLived);
                yield call(process, group, access);
            }
            default -> {
                OperatedHost host = random.oneOf(site.hosts());
                yield callMember(host, group, access);
            }
        };
    }

    private Access randomAccess() {
        boolean writes = random.nextBoolean();
        return writes ? Access.WRITE : Access.READ;
    }

    /** Returns the addresses of all hosts, or of one. */
    private List<String> randomAddresses() {
        List<String> all = FleetSite.addresses(site.hosts());
        boolean isViaAllHosts = random.happens(VIA_ALL_HOSTS_PER_MILLE);
        if (isViaAllHosts) {
            return all;
        }
        String address = random.oneOf(all);
        return List.of(address);
    }

    /** Returns whether the call has succeeded in time. */
    CompletableFuture<Boolean> callAsNewClient(List<String> via, String group, Access access) {
        ClientProcess process = new ClientProcess(site, via);
        CompletableFuture<Boolean> outcome = call(process, group, access);
        site.after(outcome, process::exit);
        return outcome;
    }

    /** After a failure the application opens the group again, so the client may find another cluster. */
    private CompletableFuture<Boolean> call(ClientProcess process, String group, Access access) {
        ThreadlessClient client = process.group(group);
        ResponseChecks.Call call = checks.begin(process.toString(), process.seen, group);
        CompletableFuture<WriteSet.Response> response = send(client, access);
        CompletableFuture<Boolean> outcome = observe(call, response);
        site.after(outcome, () -> {
            if (!outcome.join()) {
                process.closeGroup(group, client);
            }
        });
        return outcome;
    }

    CompletableFuture<Boolean> callMember(OperatedHost host, String group, Access access) {
        LocalMember member = host.member(group).orElse(null);
        if (member == null) {
            return completedFuture(false);
        }
        ResponseChecks.Call call = checks.begin("Host.member on " + host, host.directory.seen, group);
        CompletableFuture<WriteSet.Response> response = Async.start(() -> send(member, access));
        return observe(call, response);
    }

    private CompletableFuture<WriteSet.Response> send(ThreadlessClient client, Access access) {
        if (access == Access.READ) {
            return client.read(WriteSet.TYPE, WriteSet.QUERY, Consistency.LINEARIZABLE);
        }
        lastWrite++;
        return client.submit(WriteSet.TYPE, lastWrite);
    }

    private CompletableFuture<WriteSet.Response> send(LocalMember member, Access access) {
        var writeSet = member.machine(WriteSet.TYPE);
        if (access == Access.READ) {
            return writeSet.readAsync(WriteSet.QUERY, Consistency.LINEARIZABLE);
        }
        lastWrite++;
        return writeSet.submitAsync(lastWrite);
    }

    /** Checks the response when it arrives, even after the timeout. Returns whether the call has succeeded in time. */
    private CompletableFuture<Boolean> observe(
            ResponseChecks.Call call, CompletableFuture<WriteSet.Response> response) {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        site.schedule(TIMEOUT_NANOS, () -> outcome.complete(false));
        site.after(response, () -> {
            Throwable failure = response.handle((result, thrown) -> thrown).join();
            if (failure == null) {
                completed++;
                checks.end(call, response.join());
            } else {
                site.log(null, call.caller() + " fails on " + call.group() + ": " + Failures.messageOf(failure));
            }
            outcome.complete(failure == null);
        });
        return outcome;
    }
}
