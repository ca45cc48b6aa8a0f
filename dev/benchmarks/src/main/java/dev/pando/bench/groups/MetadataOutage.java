package dev.pando.bench.groups;

import dev.pando.Fleet;
import dev.pando.Host;
import dev.pando.HostedGroup;
import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Stops two of four hosts, both voters of the metadata group, and counts the failed writes to the groups that keep their
 * own quorum. One client has used those groups before; another connects to one host during the outage. Exits with 1 if
 * a write fails. Arguments: an empty directory, the number of groups, and the seconds of writing.
 */
public final class MetadataOutage {
    private static final int HOSTS = 4;
    private static final int METADATA_VOTERS = 3;
    private static final int STOPPED_VOTERS = 2;
    private static final int POLL_MS = 100;
    private static final int COMMAND_BYTES = 256;

    private long writes;
    private long failures;

    private MetadataOutage() {}

    public static void main(String[] arguments) throws InterruptedException {
        List<Host> hosts = Hosts.startMany(Path.of(arguments[0]), HOSTS);
        MetadataOutage outage = new MetadataOutage();
        try {
            Hosts.createThroughClient(hosts, Integer.parseInt(arguments[1]));
            outage.run(hosts, Double.parseDouble(arguments[2]));
        } finally {
            hosts.forEach(Host::close);
        }
        System.exit(outage.failures == 0 && outage.writes > 0 ? 0 : 1);
    }

    private void run(List<Host> hosts, double seconds) throws InterruptedException {
        while (voters(hosts).size() != METADATA_VOTERS) {
            Thread.sleep(POLL_MS);
        }
        List<Host> stopped = voters(hosts).subList(0, STOPPED_VOTERS);
        List<Host> survivors =
                hosts.stream().filter(host -> !stopped.contains(host)).toList();
        List<String> groups = survivors.get(0).groups().stream()
                .map(HostedGroup::name)
                .filter(group -> survivors.get(1).member(group).isPresent())
                .toList();
        try (PandoClient before = Hosts.connect(hosts)) {
            groups.forEach(group -> write(before, group));
            writes = 0;
            stopped.forEach(Host::close);
            try (PandoClient during = Hosts.connect(survivors.subList(0, 1))) {
                long startNanos = System.nanoTime();
                while (Hosts.secondsSince(startNanos) < seconds) {
                    for (String group : groups) {
                        write(before, group);
                        write(during, group);
                    }
                }
                System.out.printf(
                        Locale.ROOT, "%d of %,d writes to %d groups failed%n", failures, writes, groups.size());
                confirmOutage(during);
            }
        }
    }

    private static List<Host> voters(List<Host> hosts) {
        List<String> addresses = hosts.get(0).fleet().orElseThrow().hosts().stream()
                .filter(Fleet.HostState::isVoter)
                .map(Fleet.HostState::address)
                .toList();
        return hosts.stream().filter(host -> addresses.contains(host.address())).toList();
    }

    private void write(PandoClient client, String group) {
        writes++;
        try {
            client.group(group).machine(Hosts.TYPE).submit(ByteBuffer.allocate(COMMAND_BYTES));
        } catch (RaftException e) {
            failures++;
            System.err.println("A write to " + group + " failed: " + e);
        }
    }

    private static void confirmOutage(PandoClient client) {
        try {
            client.groups().create(List.of("probe"), 1);
        } catch (NoLeaderException e) {
            System.out.println("A creation was rejected, as expected: " + e.getMessage());
            return;
        }
        throw new IllegalStateException("A group was created, so the metadata group still had a quorum.");
    }
}
