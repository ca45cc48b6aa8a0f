package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.Site.SECOND;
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

/** Reads and writes through long-lived clients, new clients and {@link dev.pando.Host#member}, on any hosts. */
final class Traffic {
    private static final long MAX_INTERVAL_NANOS = SECOND / 2;
    private static final long TIMEOUT_NANOS = 3 * SECOND;
    private static final int LONG_LIVED_CLIENTS = 2;

    private final Site site;
    private final ResponseChecks checks;
    private final SeededRandom random;
    private final List<ClientProcess> longLived = new ArrayList<>();
    private int callsLeft;
    private int lastWrite;
    private long completed;

    Traffic(Site site, ResponseChecks checks) {
        this.site = site;
        this.checks = checks;
        this.random = site.world.newRandom("traffic");
    }

    void begin(int maxCalls) {
        callsLeft = maxCalls;
        for (int i = 0; i < LONG_LIVED_CLIENTS; i++) {
            longLived.add(new ClientProcess(site, someAddresses()));
        }
        callAtRandom();
    }

    void stop() {
        callsLeft = 0;
    }

    long completed() {
        return completed;
    }

    /** Uses a member as soon as it runs, as a service on its host would. A wrong member may not run for long. */
    void useNewMember(OperatedHost host, String group) {
        if (callsLeft > 0) {
            callsLeft--;
            site.schedule(0, () -> callMember(host, group, random.nextBoolean()));
        }
    }

    private void callAtRandom() {
        if (callsLeft == 0) {
            return;
        }
        callsLeft--;
        String group = random.oneOf(site.groups);
        boolean isWrite = random.nextBoolean();
        CompletableFuture<Boolean> unused =
                switch (random.nextInt(5)) {
                    case 0 -> callAsNewClient(someAddresses(), group, isWrite);
                    case 1, 2 -> call(random.oneOf(longLived), group, isWrite);
                    default -> callMember(random.oneOf(site.hosts()), group, isWrite);
                };
        site.schedule(random.nextLong(MAX_INTERVAL_NANOS), this::callAtRandom);
    }

    private List<String> someAddresses() {
        List<String> all = Site.addresses(site.hosts());
        return random.happens(300) ? all : List.of(random.oneOf(all));
    }

    /** Returns whether the call has succeeded in time. */
    CompletableFuture<Boolean> callAsNewClient(List<String> via, String group, boolean isWrite) {
        ClientProcess process = new ClientProcess(site, via);
        CompletableFuture<Boolean> outcome = call(process, group, isWrite);
        site.after(outcome, process::exit);
        return outcome;
    }

    /** After a failure the application opens the group again, so the client may find another cluster. */
    private CompletableFuture<Boolean> call(ClientProcess process, String group, boolean isWrite) {
        ThreadlessClient client = process.group(group);
        ResponseChecks.Call call = checks.begin(process.toString(), process.seen, group);
        CompletableFuture<Boolean> outcome = observe(
                call,
                isWrite
                        ? client.submit(WriteSet.TYPE, nextWrite())
                        : client.read(WriteSet.TYPE, 0L, Consistency.LINEARIZABLE));
        site.after(outcome, () -> {
            if (!outcome.join()) {
                process.closeGroup(group, client);
            }
        });
        return outcome;
    }

    CompletableFuture<Boolean> callMember(OperatedHost host, String group, boolean isWrite) {
        LocalMember member = host.member(group).orElse(null);
        if (member == null) {
            return completedFuture(false);
        }
        ResponseChecks.Call call = checks.begin("Host.member on " + host, host.directory.seen, group);
        return observe(
                call,
                Async.start(() -> isWrite
                        ? member.machine(WriteSet.TYPE).submitAsync(nextWrite())
                        : member.machine(WriteSet.TYPE).readAsync(0L, Consistency.LINEARIZABLE)));
    }

    private long nextWrite() {
        lastWrite++;
        return lastWrite;
    }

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
