package dev.pando.bench.groups;

import dev.pando.Host;
import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.bench.load.ClosedLoop;
import dev.pando.bench.load.Medians;
import dev.pando.bench.load.SteadyLoad;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.stream.Stream;

/**
 * Measures 16 callers on each route to the leader, a lone caller and a steady arrival rate. The settings alternate in
 * one JVM. Arguments: an empty directory, the seconds per measurement, and the number of rounds, which follow a warm-up.
 */
public final class Callers {
    private static final int CALLERS = 16;
    private static final ByteBuffer COMMAND = ByteBuffer.allocate(256);

    private Callers() {}

    public static void main(String[] arguments) throws InterruptedException {
        Path directory = Path.of(arguments[0]);
        double seconds = Double.parseDouble(arguments[1]);
        List<Member> members = Hosts.startPlainMembers(directory);
        List<Host> hosts = Hosts.startThree(directory);
        Hosts.createGroups(hosts, 1);
        List<String> leaderAddress = List.of(members.get(0).self().address());
        List<PandoClient> clients = Stream.generate(() -> PandoClient.connect(leaderAddress))
                .limit(CALLERS)
                .toList();

        Machine<ByteBuffer, Long> leader = members.get(0).machine(Hosts.TYPE);
        Map<String, List<Machine<ByteBuffer, Long>>> routes = new LinkedHashMap<>();
        routes.put("at the leader", List.of(leader));
        routes.put("at a follower", List.of(members.get(1).machine(Hosts.TYPE)));
        routes.put("on one client", List.of(clients.get(0).machine(Hosts.TYPE)));
        routes.put(
                "on a client each",
                clients.stream().map(client -> client.machine(Hosts.TYPE)).toList());
        routes.put("at a host", List.of(Hosts.member(hosts.get(0), 0).machine(Hosts.TYPE)));
        routes.values().forEach(route -> rate(route, CALLERS, 8)); // warms up

        Medians results = new Medians();
        for (int round = 0; round < Integer.parseInt(arguments[2]); round++) {
            routes.forEach(
                    (name, route) -> results.add("16 callers " + name + ", per s", rate(route, CALLERS, seconds)));
            results.add("1 caller at the leader, per s", rate(List.of(leader), 1, seconds));
            SteadyLoad steady = new SteadyLoad(Duration.ofMillis(1), () -> leader.submitAsync(COMMAND.duplicate()));
            Thread.sleep((long) (1_000 * seconds));
            SteadyLoad.Latency latency = steady.stop();
            results.add("p50 at 1,000 per s, ms", latency.p50Ms());
            results.add("p99 at 1,000 per s, ms", latency.p99Ms());
        }
        results.printAll("all rounds");
        clients.forEach(PandoClient::close);
        hosts.forEach(Host::close);
        members.forEach(Member::close);
    }

    /** Spreads the callers over the handles. Each caller keeps its handle. */
    private static double rate(List<Machine<ByteBuffer, Long>> handles, int callers, double seconds) {
        Queue<Machine<ByteBuffer, Long>> idle = new ArrayBlockingQueue<>(callers);
        for (int i = 0; i < callers; i++) {
            idle.add(handles.get(i % handles.size()));
        }
        return ClosedLoop.forSeconds(callers, seconds, call -> {
            Machine<ByteBuffer, Long> handle = idle.remove();
            return handle.submitAsync(COMMAND.duplicate()).whenComplete((result, failure) -> idle.add(handle));
        });
    }
}
