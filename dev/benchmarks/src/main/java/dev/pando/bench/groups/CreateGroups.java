package dev.pando.bench.groups;

import dev.pando.Host;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Measures one call that creates many groups on three new hosts. Arguments: an empty directory and their number. */
public final class CreateGroups {
    private CreateGroups() {}

    public static void main(String[] arguments) {
        List<Host> hosts = Hosts.startThree(Path.of(arguments[0]));
        try {
            System.out.println(measure(hosts, Integer.parseInt(arguments[1])));
        } finally {
            hosts.forEach(Host::close);
        }
    }

    private static String measure(List<Host> hosts, int groups) {
        double cpuSeconds = Hosts.cpuSeconds();
        long startNanos = System.nanoTime();
        Hosts.createThroughClient(hosts, groups);
        return String.format(
                Locale.ROOT,
                "%d groups created in %.1f s, with %.1f s of CPU",
                groups,
                Hosts.secondsSince(startNanos),
                Hosts.cpuSeconds() - cpuSeconds);
    }
}
