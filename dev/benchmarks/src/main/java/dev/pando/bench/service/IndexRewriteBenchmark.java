package dev.pando.bench.service;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.service.Command;
import dev.pando.service.Index;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the time of a rewrite of a table on one member, with an index and without. The rewrite changes the index key
 * of every row. The argument is a scratch directory; the script {@code tables} passes it.
 */
public final class IndexRewriteBenchmark {
    private static final int ROWS = 20_000;
    private static final int ROWS_PER_COMMAND = 500;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = Integer.getInteger("rounds", 7);

    private static final Table<Integer, User> USERS = Table.of("users", Integer.class, User.class);
    private static final Index<Integer, User> BY_NAME = USERS.index("by-name", String.class, User::name);
    private static final Index<Integer, User> BY_CITY =
            USERS.index("by-city", String.class, user -> user.city().orElseThrow());
    private static final Service SERVICE =
            Service.named("users").command("load", Load.class).command("rewrite", Rewrite.class);

    private static final Tables PLAIN = Tables.onHeap(USERS);
    private static final List<Variant> VARIANTS = List.of(
            new Variant("An index", PLAIN.indexes(BY_NAME), PLAIN.indexes(BY_NAME)),
            new Variant("A unique index", PLAIN.indexes(BY_NAME.unique()), PLAIN.indexes(BY_NAME.unique())),
            new Variant("A new index whose function throws on half of the old rows", PLAIN, PLAIN.indexes(BY_CITY)));

    record User(String name, Optional<String> city) {}

    record Load(int first) implements Command<Void> {}

    record Rewrite(int first) implements Command<Void> {}

    /** One release loads the rows, and another rewrites them. */
    private record Variant(String name, Tables loading, Tables rewriting) {}

    private IndexRewriteBenchmark() {}

    public static void main(String[] args) throws IOException {
        Path root = Path.of(args[0]);
        double[][] ratios = new double[VARIANTS.size()][ROUNDS];
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            double plainNanos = timeRewrite(root, PLAIN, PLAIN);
            for (int i = 0; i < VARIANTS.size(); i++) {
                Variant variant = VARIANTS.get(i);
                ratios[i][Math.max(0, round)] = timeRewrite(root, variant.loading, variant.rewriting) / plainNanos;
            }
        }
        for (int i = 0; i < VARIANTS.size(); i++) {
            Arrays.sort(ratios[i]);
            System.out.printf(
                    Locale.ROOT,
                    "%s: a rewrite of %,d rows takes %.2f times as long as without (%.2f to %.2f).%n",
                    VARIANTS.get(i).name,
                    ROWS,
                    ratios[i][ROUNDS / 2],
                    ratios[i][0],
                    ratios[i][ROUNDS - 1]);
        }
    }

    private static long timeRewrite(Path root, Tables loading, Tables rewriting) throws IOException {
        Path directory = Files.createTempDirectory(root, "rewrite");
        try (Member member = start(directory, loading)) {
            for (int first = 0; first < ROWS; first += ROWS_PER_COMMAND) {
                SERVICE.of(member).submit(new Load(first));
            }
        }
        try (Member member = start(directory, rewriting)) {
            ServiceClient users = SERVICE.of(member);
            long startNanos = System.nanoTime();
            for (int first = 0; first < ROWS; first += ROWS_PER_COMMAND) {
                users.submit(new Rewrite(first));
            }
            return System.nanoTime() - startNanos;
        }
    }

    private static Member start(Path directory, Tables tables) {
        Member member = SERVICE.transactional(tables)
                .onVoidCommand(Load.class, (tx, load) -> {
                    for (int id = load.first(); id < load.first() + ROWS_PER_COMMAND; id++) {
                        Optional<String> city = id % 2 == 0 ? Optional.of("Oslo") : Optional.empty();
                        tx.put(USERS, id, new User("user-" + id, city));
                    }
                })
                .onVoidCommand(Rewrite.class, (tx, rewrite) -> {
                    for (Map.Entry<Integer, User> row :
                            tx.scan(USERS).from(rewrite.first()).limit(ROWS_PER_COMMAND)) {
                        String name = row.getValue().name().toUpperCase(Locale.ROOT);
                        tx.put(USERS, row.getKey(), new User(name, Optional.of("Bergen")));
                    }
                })
                .register(Raft.options())
                .dataDir(directory)
                .start("127.0.0.1:0");
        member.awaitReady(Duration.ofMinutes(1));
        return member;
    }
}
