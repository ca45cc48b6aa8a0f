package dev.pando.bench.groups;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Host;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares a fleet of three hosts with three hosts of a release. Each build has its own JVM. They take turns under load,
 * and are idle at the same time. Arguments: an empty directory, the directory of the release's jars, the number of
 * groups, the seconds per measurement, the number of rounds, and the JVM flags of the release and of this build.
 * With 0 rounds, it measures only the creation.
 */
public final class AgainstRelease {
    private static final int WARM_UP_ROUNDS = 4;

    /** Lets the journals checkpoint. */
    private static final int SETTLE_MS = 12_000;

    private static final int IDLE_SECONDS = 25;

    private final Process release;
    private final Process current;

    private AgainstRelease(Process release, Process current) {
        this.release = release;
        this.current = current;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        String classPath = Children.classPathOf(Path.of(arguments[1]));
        Process release = Children.launch(flags(arguments[5]), classPath, Side.class, arguments[0] + "/release");
        Process current =
                Children.launch(flags(arguments[6]), Children.CLASS_PATH, Side.class, arguments[0] + "/current");
        try {
            int groups = Integer.parseInt(arguments[2]);
            System.out.println("current: " + Children.ask(current, "create " + groups));
            System.out.println("release: " + Children.ask(release, "create " + groups));
            System.out.println("current: fleet " + Children.ask(current, "fleet"));
            int rounds = Integer.parseInt(arguments[4]);
            if (rounds == 0) {
                return;
            }
            AgainstRelease both = new AgainstRelease(release, current);
            both.compareActive(
                    Arrays.stream(ActiveGroups.GROUPS)
                            .filter(active -> active <= groups)
                            .toArray(),
                    arguments[3],
                    rounds);
            both.compareIdle();
        } finally {
            release.destroyForcibly().waitFor();
            current.destroyForcibly().waitFor();
        }
    }

    private static List<String> flags(String lines) {
        return lines.lines().toList();
    }

    private void compareActive(int[] settings, String seconds, int rounds) throws IOException {
        double[][] ratios = new double[settings.length][rounds];
        for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
            StringBuilder line = new StringBuilder(round < 0 ? "warm-up" : "round " + (round + 1));
            for (int i = 0; i < settings.length; i++) {
                Pair perSecond = askBoth("active " + settings[i] + " " + seconds, round % 2 == 0);
                line.append("; %d groups: %,.0f/s against %,.0f/s"
                        .formatted(settings[i], perSecond.current, perSecond.release));
                if (round >= 0) {
                    ratios[i][round] = perSecond.current / perSecond.release;
                }
            }
            System.out.println(line);
        }
        for (int i = 0; i < settings.length; i++) {
            Arrays.sort(ratios[i]);
            System.out.printf(
                    "%d groups: %.2f of the release's throughput (median; %.2f to %.2f)%n",
                    settings[i], ratios[i][rounds / 2], ratios[i][0], ratios[i][rounds - 1]);
        }
    }

    private void compareIdle() throws IOException, InterruptedException {
        Pair heap = askBoth("heap", true);
        Thread.sleep(SETTLE_MS);
        long startMs = System.currentTimeMillis();
        Pair before = askBoth("cpu", true);
        Thread.sleep(IDLE_SECONDS * 1_000L);
        Pair after = askBoth("cpu", true);
        Pair written = askBoth("written " + startMs, true);
        double percent = 100.0 / IDLE_SECONDS / 3;
        System.out.printf(
                "Idle CPU per host: %.2f%% of a core against %.2f%%%n",
                percent * (after.current - before.current), percent * (after.release - before.release));
        System.out.printf("Idle heap per host: %.1f MiB against %.1f MiB%n", heap.current, heap.release);
        System.out.printf(
                "Files written in %d idle seconds: %.0f against %.0f%n",
                IDLE_SECONDS, written.current, written.release);
    }

    private record Pair(double current, double release) {}

    private Pair askBoth(String request, boolean isCurrentFirst) throws IOException {
        double first = Double.parseDouble(Children.ask(isCurrentFirst ? current : release, request));
        double second = Double.parseDouble(Children.ask(isCurrentFirst ? release : current, request));
        return isCurrentFirst ? new Pair(first, second) : new Pair(second, first);
    }

    /** The three hosts of one build. Prints a line for each request. Ends with its parent, or when a request fails. */
    public static final class Side {
        private Side() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            Path directory = Path.of(arguments[0]);
            List<Host> hosts = Hosts.startThree(directory);
            try (BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
                for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                    System.out.println(respond(hosts, directory, line.split(" ", -1)));
                }
            } finally {
                hosts.forEach(Host::close);
            }
        }

        private static Object respond(List<Host> hosts, Path directory, String[] words)
                throws IOException, InterruptedException {
            return switch (words[0]) {
                case "create" -> CreateGroups.measure(hosts, Integer.parseInt(words[1]));
                case "fleet" -> hosts.get(0).fleet().orElseThrow().id().orElseThrow();
                case "active" ->
                    ActiveGroups.measure(ActiveGroups.leaders(hosts, Integer.parseInt(words[1])), hosts, (long)
                                    (Double.parseDouble(words[2]) * 1e9))
                            .perSecond();
                case "cpu" -> Hosts.cpuSeconds();
                case "heap" -> {
                    ActiveGroups.awaitQuiescence(hosts);
                    yield IdleGroups.retainedBytes() / 1024.0 / 1024 / hosts.size();
                }
                case "written" -> filesWrittenSince(directory, Long.parseLong(words[1]));
                default -> throw new IllegalArgumentException("Unknown request: " + words[0]);
            };
        }

        private static long filesWrittenSince(Path directory, long epochMs) throws IOException {
            try (Stream<Path> paths = Files.walk(directory)) {
                return paths.map(Path::toFile)
                        .filter(file -> file.isFile() && file.lastModified() >= epochMs)
                        .count();
            }
        }
    }
}
