package dev.pando.bench.sql;

import dev.pando.bench.load.Children;
import dev.pando.bench.load.Latencies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs the {@link PaymentsProcess}es that share one database in a benchmark. Not thread-safe. */
final class Instances implements AutoCloseable {
    static final int COUNT = 3;

    final String name;

    private final String classPath;
    private final List<Process> processes = new ArrayList<>();
    private long payments;
    private String clientUrl = "";

    /** The result of one call of {@link #measure}. The rate is in calls per second. */
    record Measurement(double rate, double p99Ms) {}

    Instances(String name, String classPath) {
        this.name = name;
        this.classPath = classPath;
    }

    void start(String url) throws IOException {
        Process process = Children.launch(List.of(), classPath, PaymentsProcess.class, url);
        processes.add(process);
        String driver = Children.readLine(process);
        if (processes.size() == 1) {
            System.out.println(name + " uses the driver in " + driver);
        }
    }

    /** @param urlOfClients the URL of a further instance that runs no member */
    void createTables(String urlOfClients) throws IOException {
        clientUrl = urlOfClients;
        Children.ask(processes.get(0), "create");
    }

    /** Starts a further instance without a member, which fills the table for scans. */
    void startClient() throws IOException {
        start(clientUrl);
        Children.ask(processes.getLast(), "fill");
    }

    /** Spreads callers evenly over some instances, given by their positions. */
    Measurement measure(String workload, int callers, List<Integer> instances, double seconds) throws IOException {
        int each = callers / instances.size();
        for (int instance : instances) {
            Children.send(processes.get(instance), workload + " " + instance * each + " " + each + " " + seconds);
        }
        double rate = 0;
        Latencies latencies = new Latencies();
        for (int instance : instances) {
            String[] response = Children.readLine(processes.get(instance)).split(" ", -1);
            rate += Double.parseDouble(response[0]);
            latencies.addAll(response[1]);
        }
        if (workload.startsWith("pay")) {
            payments += latencies.count();
        }
        return new Measurement(rate, latencies.p99Ms());
    }

    /** Checks that every instance sees each acknowledged payment once. */
    void check() throws IOException {
        for (Process process : processes) {
            Children.ask(process, "check " + payments);
        }
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }
}
