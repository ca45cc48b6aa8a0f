package dev.pando.compare;

import static dev.pando.compare.Results.THROUGHPUT;
import static dev.pando.compare.Table.format;
import static dev.pando.compare.Table.micros;
import static dev.pando.compare.Table.percent;
import static dev.pando.compare.Table.ratio;
import static dev.pando.compare.Table.whole;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables for the documentation: medians of the valid results. */
final class Summary {
    private final Results results;
    private final Results loops;
    private final Results pando;
    private final Results limits;
    private final Results machine;
    private final List<String> peers;

    Summary(Results results) {
        this.results = results;
        loops = results.comparable();
        pando = loops.peer(Peers.PANDO);
        limits = results.mode("limit");
        machine = results.mode("machine");
        peers = withPando(loops);
    }

    String text() {
        return Stream.of(throughput(), ratios(), inFlight(), latency(), disk(), failover(), other(), invalid())
                .map(Table::text)
                .collect(Collectors.joining());
    }

    private Table throughput() {
        List<String> columns = perPeerColumns("In flight");
        columns.add("No library");
        Table table = new Table("Entries per second", columns);
        for (Setting setting : Setting.RATES) {
            List<String> cells = perPeer(setting, runs -> whole(runs.median(THROUGHPUT)));
            cells.add(whole(limits.at(setting).median(THROUGHPUT)));
            table.row(label(setting), cells);
        }
        return table;
    }

    private Table ratios() {
        Table table = new Table(
                "Pando's throughput in proportion",
                "In flight",
                "Against the best other library",
                "Share of the rate with no library",
                "Payload as a share of the disk's synced bandwidth");
        for (Setting setting : Setting.RATES) {
            double rate = pando.at(setting).median(THROUGHPUT);
            Results runs = loops.at(setting);
            String best = runs.otherPeers().stream()
                    .max(Comparator.comparingDouble(peer -> runs.peer(peer).median(THROUGHPUT)))
                    .filter(peer -> !Double.isNaN(rate))
                    .map(peer -> ratio(rate / runs.peer(peer).median(THROUGHPUT)) + " × " + Peers.displayName(peer))
                    .orElse("");
            double megabytes = rate * setting.payload() * setting.members() / 1e6;
            table.row(
                    label(setting),
                    best,
                    percent(rate / limits.at(setting).median(THROUGHPUT)),
                    percent(megabytes / machine.median("synced_mb_per_s")));
        }
        return table;
    }

    private Table inFlight() {
        Table table = new Table("Appends in flight actually reached", perPeerColumns("Requested"));
        for (Setting setting : Setting.RATES) {
            table.row(label(setting), perPeer(setting, runs -> whole(runs.median("inflight_reached"))));
        }
        return table;
    }

    private Table latency() {
        List<String> columns = perPeerColumns("Latency and CPU");
        columns.add("No library");
        Table table = new Table("Latency and CPU", columns);
        latencyRow(table, "p50, 1 in flight", Setting.of(1), "p50_us");
        latencyRow(table, "p50, 16 in flight", Setting.of(16), "p50_us");
        latencyRow(table, "p99, 16 in flight", Setting.of(16), "p99_us");
        latencyRow(table, "CPU per entry, 16 in flight", Setting.of(16), "cpu_us_per_entry");
        return table;
    }

    private void latencyRow(Table table, String label, Setting setting, String field) {
        List<String> cells = perPeer(setting, runs -> micros(runs.median(field)));
        cells.add(micros(limits.at(setting).median(field)));
        table.row(label, cells);
    }

    private Table disk() {
        Results runs = results.mode("disk");
        Table table = new Table("Disk bytes per payload byte", "Library", "256-byte entries", "64-byte entries");
        for (String peer : withPando(runs)) {
            table.row(
                    Peers.displayName(peer),
                    ratio(runs.peer(peer).where("payload", 256).median("disk_bytes_per_payload_byte")),
                    ratio(runs.peer(peer).where("payload", 64).median("disk_bytes_per_payload_byte")));
        }
        return table;
    }

    private Table failover() {
        Results runs = results.mode("failover").where("election_ms", 0);
        Table table = new Table("Failover with default options", "Event", "Median", "Maximum", "Runs");
        for (String peer : withPando(runs)) {
            for (Signaller.Signal signal : Signaller.Signal.values()) {
                Results at = runs.peer(peer).where("signal", signal);
                String label = Peers.displayName(peer) + ", SIG" + signal;
                failoverRow(table, label, at, "failover", signal);
                failoverRow(table, label + ", seen by a client", at, "client", signal);
            }
        }
        return table;
    }

    private static void failoverRow(Table table, String label, Results runs, String name, Signaller.Signal signal) {
        String timeouts = signal == Signaller.Signal.STOP ? " (%.2f election timeouts)" : "";
        int count = runs.values(name + "_ms").length;
        if (count > 0) {
            table.row(
                    label,
                    format("%,.0f ms", runs.median(name + "_ms")) + format(timeouts, runs.median(name + "_timeouts")),
                    format("%,.0f ms", runs.max(name + "_ms")) + format(timeouts, runs.max(name + "_timeouts")),
                    whole(count));
        }
    }

    private Table other() {
        Table table = new Table("Other measurements", "Measurement", "Result")
                .row("Host: fsync of 4 KiB, p50", micros(machine.median("sync_p50_us")))
                .row("Host: loopback round trip, p50", micros(machine.median("round_trip_p50_us")))
                .row("Host: synced bandwidth, three writers", format("%,.0f MB/s", machine.median("synced_mb_per_s")))
                .row(
                        "CPU per entry, 4,096 in flight",
                        format("%.1f µs", pando.at(Setting.of(4096)).median("cpu_us_per_entry")));
        addMemory(table, results.peer(Peers.PANDO));
        Results verified = results.peer(Peers.PANDO).mode("verify");
        double delayedMicros = verified.median("p50_us_when_a_sync_takes_20_ms");
        table.row("Append p50 with every fsync delayed by 20 ms", micros(delayedMicros));
        return table;
    }

    private static void addMemory(Table table, Results runs) {
        table.row("Heap of an idle member", format("%.1f MB", runs.mode("idle").median("heap_bytes_per_member") / 1e6));
        for (Setting setting : Setting.RATES) {
            table.row(
                    "Peak resident memory of three members with `-Xmx256m`, " + label(setting) + " in flight",
                    format(
                            "%,.0f MiB",
                            runs.mode("run")
                                    .where("label", "small-heap")
                                    .at(setting)
                                    .median("peak_rss_mb")));
        }
    }

    /** Lists what the other tables leave out. */
    private Table invalid() {
        Table table = new Table("Failed or invalid runs", "Run", "Problem");
        for (var result : results.where(each -> !Results.isValid(each)).all()) {
            String problem = result.path("failed").asLong() > 0
                    ? result.path("failed") + " appends failed: "
                            + result.path("last_failure").asText()
                    : result.path("error").asText("The members applied different entries.");
            String setting = result.has("inflight") ? " " + result.path("inflight") + "x" + result.path("payload") : "";
            table.row(
                    result.path("mode").asText() + " " + result.path("peer").asText() + setting,
                    problem.replaceAll("[|\\s]+", " "));
        }
        return table;
    }

    private static List<String> withPando(Results runs) {
        return Stream.concat(Stream.of(Peers.PANDO), runs.otherPeers().stream()).toList();
    }

    private List<String> perPeerColumns(String first) {
        List<String> columns = new ArrayList<>(List.of(first));
        peers.forEach(peer -> columns.add(Peers.displayName(peer)));
        return columns;
    }

    private List<String> perPeer(Setting setting, Function<Results, String> cell) {
        List<String> cells = new ArrayList<>();
        peers.forEach(peer -> cells.add(cell.apply(loops.peer(peer).at(setting))));
        return cells;
    }

    private static String label(Setting setting) {
        return whole(setting.inFlight());
    }
}
