package dev.pando.bench.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.pando.bench.load.ClosedLoop;
import dev.pando.bench.load.Latencies;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.DriverManager;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/**
 * One instance of an application, whose argument is its JDBC URL. With Pando's URL of a directory, it also runs a member. It prints where its
 * driver comes from, responds to each line of its input with one line, and exits when the input ends.
 */
public final class PaymentsProcess {
    private static final int POOL_SIZE = 12;
    private static final int HOT_ACCOUNT = 0;

    private final boolean isPando;
    private final Payments payments;

    /** Uses Pando's local reads. On PostgreSQL, it is the same as {@link #payments}. */
    private final Payments local;

    /** Likewise for reads under the lease of the leader. */
    private final Payments leased;

    private PaymentsProcess(String url) {
        isPando = url.startsWith("jdbc:pando:");
        payments = new Payments(newPool(url));
        local = isPando ? new Payments(newPool(url + "&consistency=local")) : payments;
        leased = isPando ? new Payments(newPool(url + "&consistency=lease")) : payments;
    }

    private static DataSource newPool(String url) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setMaximumPoolSize(POOL_SIZE);
        return new HikariDataSource(config);
    }

    public static void main(String[] args) throws Exception {
        PaymentsProcess process = new PaymentsProcess(args[0]);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        Class<?> driver = DriverManager.getDriver(args[0]).getClass();
        System.out.println(driver.getProtectionDomain().getCodeSource().getLocation());
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            System.out.println(process.handle(line.split(" ", -1)));
        }
        Runtime.getRuntime().halt(0);
    }

    private String handle(String[] request) throws Exception {
        switch (request[0]) {
            case "create" -> payments.createTables(isPando ? "INTEGER" : "BIGSERIAL");
            case "fill" -> payments.fillLedger();
            case "check" -> payments.requireTotal(Long.parseLong(request[1]));
            default -> {
                return measure(
                        request[0],
                        Integer.parseInt(request[1]),
                        Integer.parseInt(request[2]),
                        Double.parseDouble(request[3]));
            }
        }
        return "done";
    }

    /**
     * Returns the rate and the latencies. Each caller has its own account, so PostgreSQL's callers never wait. Only
     * {@code pay-hot} shares an account, whose row PostgreSQL must lock at the read, or it would lose payments.
     */
    private String measure(String workload, int firstAccount, int callers, double seconds) throws Exception {
        AtomicInteger nextAccount = new AtomicInteger(firstAccount);
        ThreadLocal<Integer> account = ThreadLocal.withInitial(nextAccount::getAndIncrement);
        Callable<Long> call = switch (workload) {
            case "pay" -> () -> payments.pay(account.get());
            case "pay-hot" -> () -> payments.pay(HOT_ACCOUNT, isPando ? "" : " FOR UPDATE");
            case "read" -> () -> payments.read(account.get());
            case "read-local" -> () -> local.read(account.get());
            case "read-lease" -> () -> leased.read(account.get());
            case "scan" -> payments::scanLedger;
            default -> throw new IllegalArgumentException("There is no workload '" + workload + "'.");
        };
        Latencies latencies = new Latencies();
        double rate = ClosedLoop.onThreads(callers, seconds, () -> {
            long startNanos = System.nanoTime();
            long result = call.call();
            latencies.add(System.nanoTime() - startNanos);
            return result;
        });
        return rate + " " + latencies.encode();
    }
}
