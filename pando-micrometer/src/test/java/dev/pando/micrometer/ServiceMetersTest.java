package dev.pando.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.jdbc.PandoDataSource;
import dev.pando.jdbc.PandoDriver;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.testsupport.RealClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
@Tag("extended")
final class ServiceMetersTest {
    record Divide(int by) implements Command<Integer> {}

    record Last() implements Query<Integer> {}

    static final class Negative extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private static final Table<String, Integer> RESULTS = Table.of("results", String.class, Integer.class);
    private static final Service SERVICE = Service.named("sums")
            .command("divide", Divide.class)
            .query("last", Last.class)
            .error("negative", Negative.class);

    static final RaftOptions OPTIONS = SERVICE.transactional(Tables.onHeap(RESULTS))
            .onCommand(Divide.class, (tx, divide) -> tx.update(RESULTS, "last", 0, last -> divide(divide)))
            .onQuery(Last.class, (tx, last) -> tx.get(RESULTS, "last").orElse(0))
            .register(Raft.options());

    private static int divide(Divide divide) {
        if (divide.by() < 0) {
            throw new Negative();
        }
        return 12 / divide.by();
    }

    @Test
    void eachRequestHasItsCallsErrorsAndHandlerTime() {
        try (Member member = OPTIONS.ephemeral().start(":0")) {
            ServiceClient sums = SERVICE.of(member);
            sums.submit(new Divide(3));
            assertThatThrownBy(() -> sums.submit(new Divide(-1))).isInstanceOf(Negative.class);
            assertThatThrownBy(() -> sums.submit(new Divide(0))).isInstanceOf(CommandRejectedException.class);
            sums.read(new Last());
            PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

            new PandoMetrics(member, List.of(), RealClock.TIMEOUT).bindTo(registry);

            List<String> series = registry.scrape()
                    .lines()
                    .filter(line -> line.startsWith("pando_service_") && !line.contains("_sum{"))
                    .map(line -> line.replaceAll("(cluster|group|member)=\"[^\"]*\",", "")
                            .replace("\"", ""))
                    .map(line -> line.replaceFirst("\\.0$", ""))
                    .toList();
            assertThat(series)
                    .hasSize(10)
                    .contains(
                            "pando_service_calls_total{kind=command,machine=sums,request=divide} 3",
                            "pando_service_calls_total{kind=query,machine=sums,request=last} 1",
                            "pando_service_errors_total{kind=command,machine=sums,outcome=declared,request=divide} 1",
                            "pando_service_errors_total{kind=command,machine=sums,outcome=failed,request=divide} 1",
                            "pando_service_errors_total{kind=command,machine=sums,outcome=rejected,request=divide} 0",
                            "pando_service_handler_seconds_count{kind=command,machine=sums,request=divide} 3");
        }
    }

    @Test
    void writeLockHasItsHolderAndItsTime(@TempDir Path dir) throws SQLException {
        try (PandoDataSource source = new PandoDataSource("jdbc:pando:" + dir);
                Member member = PandoDriver.start(source.getUrl(), Raft.options());
                Connection db = source.getConnection()) {
            db.setAutoCommit(false);
            db.createStatement().execute("CREATE TABLE notes (text)");
            PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

            new PandoMetrics(member, List.of(), RealClock.TIMEOUT).bindTo(registry);

            assertThat(registry.get("pando.jdbc.lock.holder").gauge().value()).isEqualTo(1);
            assertThat(registry.get("pando.jdbc.lock.held").timeGauge().value()).isPositive();
            assertThat(registry.get("pando.jdbc.lock.waiting").gauge().value()).isZero();
        }
    }
}
