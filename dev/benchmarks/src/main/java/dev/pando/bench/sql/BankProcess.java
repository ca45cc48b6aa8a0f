package dev.pando.bench.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.bench.load.ClosedLoop;
import dev.pando.service.Handlers;
import dev.pando.service.ServiceClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Pando's member and client processes. The service's mode precedes the arguments that {@link Cluster} describes. */
public final class BankProcess {
    private static final String TEXT = "x".repeat(100);
    private static final int QUERIED_NOTES = 1_000;
    private static final int ACCOUNTS_PER_COMMAND = 50_000;

    private final ServiceClient bank;
    private final AtomicLong notes = new AtomicLong();
    private final AtomicLong keys = new AtomicLong();
    private int accounts;

    private BankProcess(ServiceClient bank) {
        this.bank = bank;
    }

    public static void main(String[] args) throws Exception {
        if (args[1].equals("member")) {
            Handlers<?, ?> handlers = args[0].equals("onStore") ? Bank.onStore() : Bank.Transactional.handlers();
            serve(handlers.register(Raft.options()).dataDir(Path.of(args[2])).advertise(args[4]), args[3], args[5]);
            return;
        }
        try (PandoClient client = PandoClient.connect(args[2])) {
            BankProcess process = new BankProcess(Bank.SERVICE.of(client));
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            System.out.println("ready");
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                System.out.println(process.handle(line.split(" ", -1)));
            }
        }
    }

    private static void serve(RaftOptions base, String listen, String first) throws IOException {
        RaftOptions options = base.electionTimeout(Duration.ofSeconds(3)); // as in dqlite
        Member member = listen.equals(first) ? options.start(listen) : options.join(listen, first);
        try (member) {
            System.out.println("ready");
            System.in.readAllBytes();
        }
    }

    private double handle(String[] request) throws Exception {
        if (request[0].equals("check")) {
            requireEqual(new Bank.Totals(notes.get(), accounts * Bank.OPENING_BALANCE), bank.read(new Bank.Audit()));
            return 0;
        }
        Callable<?> call = prepare(request[0]);
        return ClosedLoop.onThreads(Integer.parseInt(request[1]), Double.parseDouble(request[2]), call);
    }

    private Callable<?> prepare(String workload) {
        return switch (workload) {
            case "insert" -> () -> insert(bank);
            case "keyed-insert" -> () -> insert(bank.withKey("request-" + keys.incrementAndGet()));
            case "lease-query" -> () -> query(Consistency.LEASE);
            case "linearizable-query" -> () -> query(Consistency.LINEARIZABLE);
            case "transfer" -> {
                openAccounts();
                yield () -> bank.submit(new Bank.Transfer(randomId(accounts), randomId(accounts)));
            }
            default -> throw new IllegalArgumentException("There is no workload '" + workload + "'.");
        };
    }

    private long insert(ServiceClient client) {
        client.submit(new Bank.Insert(TEXT));
        return notes.incrementAndGet();
    }

    private String query(Consistency consistency) {
        int id = randomId((int) Math.min(QUERIED_NOTES, notes.get()));
        String text = bank.read(new Bank.Note(id), consistency);
        requireEqual(TEXT, text);
        return text;
    }

    private void openAccounts() {
        while (accounts < Bank.ACCOUNTS) {
            accounts += bank.submit(new Bank.OpenAccounts(ACCOUNTS_PER_COMMAND));
        }
    }

    private static int randomId(int count) {
        return 1 + ThreadLocalRandom.current().nextInt(count);
    }

    private static void requireEqual(Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new IllegalStateException("The service returned " + found + " instead of " + expected + ".");
        }
    }
}
