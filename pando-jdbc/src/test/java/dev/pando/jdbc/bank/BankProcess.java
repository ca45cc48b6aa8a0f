package dev.pando.jdbc.bank;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.sql.SQLException;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** One instance of the {@link Bank}. It takes its requests from standard input, and never retries a transfer. */
final class BankProcess {
    private final Bank bank;
    private final JdbcTemplate jdbc;
    private final TransactionTemplate transaction;
    private final ExecutorService callers = Executors.newFixedThreadPool(4);
    private final Semaphore mayCommit = new Semaphore(0);

    private BankProcess(ConfigurableApplicationContext application) {
        bank = application.getBean(Bank.class);
        jdbc = application.getBean(JdbcTemplate.class);
        transaction = application.getBean(TransactionTemplate.class);
    }

    /** @param args the URL, and Flyway's locations */
    public static void main(String[] args) throws IOException {
        try (ConfigurableApplicationContext application = Bank.start(args[0], "--spring.flyway.locations=" + args[1])) {
            BankProcess process = new BankProcess(application);
            System.out.println("> ready");
            new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(process::handle);
        }
        System.exit(0);
    }

    private void handle(String request) {
        switch (request) {
            case "transfer" -> callers.execute(() -> transfer(() -> {}));
            case "hold" -> callers.execute(() -> transfer(this::holdLock));
            case "commit" -> mayCommit.release();
            default -> System.out.println("> rows " + String.join(",", jdbc.queryForList(request, String.class)));
        }
    }

    private void holdLock() {
        System.out.println("> holding");
        mayCommit.acquireUninterruptibly();
    }

    private void transfer(Runnable beforeCommit) {
        String id = UUID.randomUUID().toString();
        int cents = ThreadLocalRandom.current().nextInt(1, 50);
        AtomicBoolean isCommitting = new AtomicBoolean();
        try {
            transaction.executeWithoutResult(status -> {
                bank.transfer("ann", "bo", cents);
                jdbc.update("INSERT INTO receipt VALUES (?, ?)", id, cents);
                beforeCommit.run();
                isCommitting.set(true);
            });
            System.out.println("> ended " + id + " committed");
        } catch (RuntimeException e) {
            System.out.println("> ended " + id + " " + stateOf(e, isCommitting.get()));
        }
    }

    /**
     * After an error of class 08, HikariCP closes its connection. Spring's rollback then fails, and its exception replaces
     * the driver's. Only the step that has failed still shows whether the transfer may be committed.
     */
    private static String stateOf(Throwable failure, boolean wasCommitting) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException error && error.getSQLState() != null) {
                return error.getSQLState();
            }
        }
        if (failure.toString().contains("Unable to rollback")) {
            return wasCommitting ? "08007" : "08006";
        }
        return failure.toString();
    }
}
