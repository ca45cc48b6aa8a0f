package dev.pando.compare;

import static dev.pando.compare.Samples.limit;
import static dev.pando.compare.Samples.result;
import static dev.pando.compare.Samples.results;
import static dev.pando.compare.Samples.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class SummaryTest {
    @Test
    void showsThroughputBesideTheLimitAndListsInvalidRuns() {
        Results results = results(
                Json.object().put("mode", "machine").put("synced_mb_per_s", 300),
                limit(256, 100_000),
                run("pando", 256, 60_000).put("inflight_reached", 63.2),
                run("ratis", 256, 20_000).put("inflight_reached", 19.8),
                run("aeron", 256, 90_000).put("consistent", false));

        assertThat(new Summary(results).text()).isEqualTo("""
                        ## Entries per second

                        | In flight | Pando | Ratis | No library |
                        | --- | --- | --- | --- |
                        | 256 | 60,000 | 20,000 | 100,000 |

                        ## Pando's throughput in proportion

                        | In flight | Against the best other library | Share of the rate with no library \
                        | Payload as a share of the disk's synced bandwidth |
                        | --- | --- | --- | --- |
                        | 256 | 3.00 × Ratis | 60% | 15% |

                        ## Appends in flight actually reached

                        | Requested | Pando | Ratis |
                        | --- | --- | --- |
                        | 256 | 63 | 20 |

                        ## Other measurements

                        | Measurement | Result |
                        | --- | --- |
                        | Host: synced bandwidth, three writers | 300 MB/s |

                        ## Failed or invalid runs

                        | Run | Problem |
                        | --- | --- |
                        | run aeron 256x256 | The members applied different entries. |

                        """);
    }

    @Test
    void showsFailoversWithDefaultOptionsOnly() {
        Results results = results(
                failover("KILL", 20).put("client_ms", 25),
                failover("KILL", 40).put("client_ms", 55),
                failover("KILL", 999).put("election_ms", 300),
                failover("STOP", 1100).put("failover_timeouts", 1.1));

        assertThat(new Summary(results).text()).isEqualTo("""
                        ## Failover with default options

                        | Event | Median | Maximum | Runs |
                        | --- | --- | --- | --- |
                        | Pando, SIGKILL | 30 ms | 40 ms | 2 |
                        | Pando, SIGKILL, seen by a client | 40 ms | 55 ms | 2 |
                        | Pando, SIGSTOP | 1,100 ms (1.10 election timeouts) | 1,100 ms (1.10 election timeouts) | 1 |

                        """);
    }

    private static ObjectNode failover(String signal, double ms) {
        return result("failover", "pando")
                .put("election_ms", 0)
                .put("signal", signal)
                .put("failover_ms", ms);
    }
}
