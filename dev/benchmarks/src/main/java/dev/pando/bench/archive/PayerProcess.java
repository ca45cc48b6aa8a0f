package dev.pando.bench.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import dev.pando.bench.sql.Payments;
import dev.pando.jdbc.PandoDriver;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.sql.SQLException;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * The application: a process that makes payments from one thread, as a {@link Payer} requests. Every process chooses
 * the same sequence of accounts. It exits at the end of its input.
 */
public final class PayerProcess {
    private final Payments payments;
    private final SplittableRandom random = new SplittableRandom(1);

    private PayerProcess(Payments payments) {
        this.payments = payments;
    }

    /** Serves requests on the JDBC URL that is the only argument. */
    public static void main(String[] arguments) throws IOException, SQLException {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (HikariDataSource pool = Pools.open(arguments[0])) {
            PayerProcess process = new PayerProcess(new Payments(pool));
            System.out.println("ready");
            for (String request = requests.readLine(); request != null; request = requests.readLine()) {
                System.out.println(process.serve(request.split(" ", -1)));
            }
        }
        if (arguments[0].startsWith("jdbc:pando:")) {
            PandoDriver.stop(arguments[0]);
        }
    }

    /** Returns the number of payments made. */
    private long serve(String[] request) throws SQLException {
        long maxCount = Long.parseLong(request[0]);
        long maxNanos = Long.parseLong(request[1]);
        long spacingNanos = Long.parseLong(request[2]);
        int accounts = Integer.parseInt(request[3]);
        long startNanos = System.nanoTime();
        long count = 0;
        while (count < maxCount && System.nanoTime() - startNanos < maxNanos) {
            LockSupport.parkNanos(startNanos + count * spacingNanos - System.nanoTime());
            payments.pay(random.nextInt(accounts));
            count++;
        }
        return count;
    }
}
