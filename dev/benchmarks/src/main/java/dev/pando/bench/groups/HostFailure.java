package dev.pando.bench.groups;

import static dev.pando.bench.groups.Children.ask;
import static dev.pando.bench.groups.Children.readLine;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.CommandContext;
import dev.pando.Host;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Kills a host that has its own JVM, and measures the time until the groups that it led have applied a command, and the
 * time that its restart takes. It restarts in a new JVM, and after a second kill in the JVM of the other hosts, whose
 * code is compiled already. The groups are idle before each event, and each has a command that the restarted host
 * lacks. Arguments: an empty directory, the number of groups, how many of them that host leads, and optionally the
 * directory of a release's jars. The new JVMs then alternate between this build and the release.
 */
public final class HostFailure {
    private static final int IDLE_MS = 5_000;
    private static final int ROUNDS_AGAINST_RELEASE = 3;
    /** One before the first kill and one after it. A restarted replica applies all of its group's commands. */
    private static final int COMMANDS_PER_GROUP = 2;

    private HostFailure() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path directory = Path.of(arguments[0]);
        int groups = Integer.parseInt(arguments[1]);
        int led = Integer.parseInt(arguments[2]);
        List<Host> survivors = List.of(
                Hosts.start(directory.resolve("host-1"), Hosts.LOOPBACK),
                Hosts.start(directory.resolve("host-2"), Hosts.LOOPBACK));
        Process victim = launch(Children.CLASS_PATH, directory, Hosts.LOOPBACK);
        try {
            String address = readLine(victim);
            createGroups(survivors, victim, address, groups, led);
            Thread.sleep(IDLE_MS);
            failOver(survivors, victim, address, groups);
            int commands = COMMANDS_PER_GROUP * groups;
            for (int round = 0; round < (arguments.length > 3 ? 2 * ROUNDS_AGAINST_RELEASE : 1); round++) {
                boolean isRelease = round % 2 == 1;
                ActiveGroups.awaitQuiescence(survivors);
                Thread.sleep(IDLE_MS);
                long startNanos = System.nanoTime();
                victim = launch(
                        isRelease ? Children.classPathOf(Path.of(arguments[3])) : Children.CLASS_PATH,
                        directory,
                        address);
                readLine(victim);
                System.out.printf(
                        "Restarted %s, including the JVM: resumed after %.2f s%n",
                        isRelease ? "the release" : "this build", Hosts.secondsSince(startNanos));
                ask(victim, "await-applied " + commands);
                System.out.printf(
                        "All %d replicas had caught up after %.2f s%n", groups, Hosts.secondsSince(startNanos));

                Thread.sleep(IDLE_MS);
                victim.destroyForcibly().waitFor();
                Hosts.forEach(groups, group -> Hosts.submit(Hosts.seedOf(survivors, group), group));
                commands += groups;
            }
            Thread.sleep(IDLE_MS);
            restartHere(directory, address, groups, commands);
        } finally {
            victim.destroyForcibly().waitFor();
        }
        survivors.forEach(Host::close);
    }

    private static void createGroups(List<Host> survivors, Process victim, String address, int groups, int led)
            throws IOException {
        long startNanos = System.nanoTime();
        ask(victim, "start " + led);
        Hosts.forEach(
                groups, group -> group < led ? Hosts.join(survivors, group, address) : Hosts.create(survivors, group));
        ask(victim, "join " + groups + " " + survivors.get(0).address());
        Hosts.forEach(groups, group -> Hosts.submit(Hosts.seedOf(survivors, group), group));
        System.out.printf("%d groups created in %.1f s%n", groups, Hosts.secondsSince(startNanos));
    }

    /** The groups that keep their leader and their quorum are written after the others. */
    private static void failOver(List<Host> survivors, Process victim, String address, int groups) {
        Map<Boolean, List<Integer>> byIsLed = IntStream.range(0, groups)
                .boxed()
                .collect(Collectors.partitioningBy(group -> Hosts.member(survivors.get(0), group)
                        .term()
                        .leader()
                        .filter(leader -> leader.address().equals(address))
                        .isPresent()));
        List<Integer> led = byIsLed.getOrDefault(true, List.of());
        List<Integer> others = byIsLed.getOrDefault(false, List.of());

        long startNanos = System.nanoTime();
        victim.destroyForcibly().onExit().join();
        submitToAll(survivors, led);
        double ledSeconds = Hosts.secondsSince(startNanos);
        submitToAll(survivors, others);
        System.out.printf(
                "Killed: its %d groups were written after %.2f s, and then the other %d after %.2f s%n",
                led.size(), ledSeconds, others.size(), Hosts.secondsSince(startNanos));
    }

    private static void restartHere(Path directory, String address, int groups, int commands)
            throws InterruptedException {
        Semaphore applied = new Semaphore(0);
        long startNanos = System.nanoTime();
        Host host = Hosts.start(directory.resolve("host-0"), address, counting(applied));
        System.out.printf("Restarted in this JVM: resumed after %.2f s%n", Hosts.secondsSince(startNanos));
        applied.acquire(commands);
        System.out.printf("All %d replicas had caught up after %.2f s%n", groups, Hosts.secondsSince(startNanos));
        host.close();
    }

    /** Returns options whose state machines release a permit for each command. */
    private static RaftOptions counting(Semaphore applied) {
        return Raft.options().machine(Hosts.TYPE, () -> new Hosts.ByteCount() {
            @Override
            public Long apply(CommandContext context, ByteBuffer command) {
                applied.release();
                return super.apply(context, command);
            }
        });
    }

    private static void submitToAll(List<Host> hosts, List<Integer> groups) {
        CompletableFuture.allOf(groups.stream()
                        .map(group -> Hosts.submit(Hosts.seedOf(hosts, group), group))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private static Process launch(String classPath, Path directory, String listen) throws IOException {
        return Children.launch(
                classPath, Victim.class, directory.resolve("host-0").toString(), listen);
    }

    /** The host that is killed. Prints its address, then a line after each request. Ends with its parent. */
    public static final class Victim {
        private Victim() {}

        public static void main(String[] arguments) throws IOException {
            Semaphore applied = new Semaphore(0);
            Host host = Hosts.start(Path.of(arguments[0]), arguments[1], counting(applied));
            System.out.println(host.address());
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                String[] words = line.split(" ", -1);
                int count = Integer.parseInt(words[1]);
                switch (words[0]) {
                    case "start" -> Hosts.forEach(count, group -> host.startAsync(Hosts.name(group)));
                    case "join" -> {
                        int first = host.groups().size();
                        Hosts.forEach(count - first, i -> Hosts.join(List.of(host), first + i, words[2]));
                    }
                    default -> applied.acquireUninterruptibly(count);
                }
                System.out.println("done");
            }
            host.close();
        }
    }
}
