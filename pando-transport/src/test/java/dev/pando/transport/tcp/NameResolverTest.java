package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The resolver over a model of the JVM's cache, in virtual time. {@link RealDnsCacheTest} uses the real cache. */
@Tag("extended")
final class NameResolverTest {
    private static final List<InetAddress> OLD = HostsFile.find("x", List.of("127.0.0.2 x"));
    private static final List<InetAddress> NEW = HostsFile.find("x", List.of("127.0.0.3 x"));

    private record Cached(List<InetAddress> addresses, long expiryMs) {}

    private final Map<String, Cached> cache = new HashMap<>();
    private final List<String> queries = new ArrayList<>();
    private List<InetAddress> inDns = OLD;
    private List<InetAddress> inHostsFile = List.of();
    private long nowMs;
    private final NameResolver resolver = new NameResolver(this::lookUp, host -> inHostsFile, () -> nowMs * 1_000_000);

    private List<InetAddress> lookUp(String spelling) throws UnknownHostException {
        Cached cached = cache.get(spelling);
        if (cached == null || cached.expiryMs() < nowMs) {
            queries.add(spelling);
            cached = new Cached(inDns, nowMs + (inDns.isEmpty() ? 10_000 : 30_000));
            cache.put(spelling, cached);
        }
        if (cached.addresses().isEmpty()) {
            throw new UnknownHostException(spelling);
        }
        return cached.addresses();
    }

    @ParameterizedTest
    @CsvSource({"pando-0.pando, 110", "Node-1.db, 480", "db-1.x, 4290"})
    void everyChangeIsSeenInBoundedTimeHoweverLongLookupsContinue(String host, long boundMs) {
        for (int change = 0; nowMs < 120_000; change++) {
            inDns = List.of(OLD, List.<InetAddress>of(), NEW).get(change % 3);
            for (long end = nowMs + boundMs; nowMs < end; nowMs += 10) {
                resolver.resolve(host);
            }
            assertThat(resolver.resolve(host).fresh()).as("at %d ms", nowMs).isEqualTo(inDns);
        }
        assertThat(queries).allMatch(host::equalsIgnoreCase);
    }

    /** The other election timeout is for the longest back-off before the next dial. */
    @ParameterizedTest
    @CsvSource({"pando-0.pando", "member-1", "pando-0"})
    void aWatchSeesAMoveWithinTheDefaultElectionTimeoutIfTheNameHasFiveLetters(String host) {
        Duration electionTimeout = Duration.ofSeconds(1);
        long checkMs = NameWatch.checkInterval(electionTimeout).toMillis();
        for (int move = 0; nowMs < 120_000; move++) {
            inDns = move % 2 == 0 ? NEW : OLD; // just after a lookup, which is the worst case
            long movedMs = nowMs;
            do {
                nowMs += checkMs;
                assertThat(nowMs - movedMs).isLessThanOrEqualTo(electionTimeout.toMillis());
            } while (!resolver.resolve(host).current().equals(inDns));
        }
    }

    @Test
    void theFirstLookupIsOneOrdinaryQuery() {
        assertThat(resolver.resolve("db.test")).isEqualTo(new NameResolver.Answer(OLD, OLD, null));
        assertThat(queries).containsExactly("db.test");
    }

    @Test
    void theCacheAnswersWhileDnsFails() {
        resolver.resolve("db.test");
        inDns = List.of();
        assertThat(resolver.resolve("db.test").current()).isEqualTo(OLD);
    }

    @ParameterizedTest
    @CsvSource({"localhost", "127.0.0.2", "fe80::a", "listed.test"})
    void addressesAndNamesFromTheHostsFileAreNeverRespelled(String host) {
        inHostsFile = host.equals("listed.test") ? NEW : List.of();
        for (; nowMs < 5_000; nowMs += 1_000) {
            assertThat(resolver.resolve(host).fresh()).isEqualTo(inHostsFile);
        }
        assertThat(queries).containsExactly(host);
    }

    @Test
    void aHostsFileHasCommentsAliasesAndInvalidLines() throws UnknownHostException {
        List<String> lines = List.of(
                "# 127.0.0.9 db",
                "",
                "  127.0.0.2\tother DB # the first",
                "127.0.0.8 db2 # db",
                "nonsense db",
                "::1 db",
                "127.0.0.2 db");
        assertThat(HostsFile.find("db", lines))
                .containsExactly(InetAddress.getByName("127.0.0.2"), InetAddress.getAllByName("::1")[0]);
    }
}
