package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.spi.LocationAwareLogger;

/** What a host logs when many of its groups have the same event. */
@Tag("real-clock")
@Tag("slow")
final class HostLoggingTest {
    private static final String LEADER = "This member is the leader.";

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private RaftOptions base = TestOptions.realClock();

    private Host open(String name, String listen) {
        return base.dataDir(dir.resolve(name)).host(listen, group -> Raft.options());
    }

    /** Returns the messages that hosts logged themselves, without the address that ends each. */
    private static List<String> ofHosts(CapturedLog log) {
        return log.lines().stream()
                .filter(line -> line.contains("Host - "))
                .map(line -> line.substring(line.indexOf(" - ") + 3).replaceAll(" host=\\S+", ""))
                .toList();
    }

    @Test
    void aChangedAddressIsReportedOnce() throws Exception {
        String former;
        String current;
        try (Host host = open("a", ports.address());
                Host other = open("b", ports.address())) {
            List.of("x", "y", "z").forEach(host::start);
            former = host.address();
            current = other.address();
        }

        try (CapturedLog log = new CapturedLog()) {
            open("a", former).close();
            assertThat(ofHosts(log)).isEmpty();

            open("a", current).close();
            assertThat(ofHosts(log))
                    .containsExactly("This host's address has changed from " + former + " to " + current + ", and its"
                            + " groups will record the new one. If that is a mistake, restart the host with its former"
                            + " address.");
        }
    }

    @Test
    void replicasThatWereRemovedWhileTheirHostWasDownAreReportedAsTheyAreDeleted() throws Exception {
        List<String> groups = IntStream.range(0, 7).mapToObj(i -> "g" + i).toList();
        base = TestOptions.shortElections(); // the replicas learn of their removal when they time out
        try (LoopbackHosts running = new LoopbackHosts(dir)) {
            running.use(base);
            Host a = running.add();
            Host b = running.add();
            String address;
            try (Host c = open("c", ports.address())) {
                address = c.address();
                for (String group : groups) {
                    a.start(group);
                    b.join(group, a.address());
                    c.join(group, a.address());
                }
            }
            for (String group : groups) {
                Member leader = a.member(group).orElseThrow();
                leader.remove(leader.roster().voters().stream()
                        .filter(peer -> peer.address().equals(address))
                        .findAny()
                        .orElseThrow()
                        .id());
            }

            try (CapturedLog log = new CapturedLog()) {
                try (Host c = open("c", address)) {
                    groups.forEach(group -> c.member(group)
                            .ifPresent(removed -> removed.closed()
                                    .exceptionally(cause -> null)
                                    .join()));
                }
                b.member("g0").orElseThrow().leave();
                b.close();

                String deleted = "This host's replica of group 'G' was removed from the group. Deleting its files.";
                assertThat(ofHosts(log))
                        .filteredOn(line -> line.contains("was removed"))
                        .map(line -> line.replaceAll("'g\\d'", "'G'"))
                        .containsExactly(
                                deleted,
                                deleted,
                                deleted,
                                deleted,
                                deleted,
                                "Similar messages were logged at debug level only: 2 like \"" + deleted + "\".");
            }
        }
    }

    @Test
    void similarMessagesOfManyGroupsAreSummarized() throws Exception {
        List<String> lines;
        try (CapturedLog log = new CapturedLog(LocationAwareLogger.INFO_INT)) {
            try (Host host = TestOptions.realClock().ephemeral().host("127.0.0.1:0", group -> Raft.options())) {
                IntStream.range(0, 12).forEach(group -> host.start("g" + group));
            }
            lines = log.lines();
        }

        assertThat(lines)
                .filteredOn(line -> line.contains(LEADER))
                .map(line -> line.substring(line.indexOf(" - ") + 3).replaceAll(" (member|term|host)=\\S+", ""))
                .containsExactly(
                        LEADER + " group=g0",
                        LEADER + " group=g1",
                        LEADER + " group=g2",
                        LEADER + " group=g3",
                        LEADER + " group=g4",
                        "Similar messages were logged at debug level only: 7 like \"" + LEADER + " group=g5\".");
    }
}
