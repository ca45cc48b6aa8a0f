package dev.pando.applications;

import static java.nio.file.StandardOpenOption.APPEND;

import com.example.Shop;
import com.example.Shop.Email;
import com.example.SqlShop;
import com.example.TableShop;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.http.HttpServer;
import dev.pando.service.Handlers;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.util.List;

/** One instance of {@code examples/shop} in a JVM of its own, through all restarts. The test's thread controls it. */
final class ShopProcess extends MemberProcess {
    private static final String EMAILS = "mail/recipients.txt";

    final String url;

    /** The code that an instance runs. */
    enum Release {
        TABLES,
        SQLITE,
        SQLITE_MIGRATED;

        /** Marks the orders that precede it, so the tables differ unless all members run it at one place in the log. */
        private static final String MIGRATION =
                "ALTER TABLE orders ADD COLUMN token; UPDATE orders SET token = random()";

        Handlers<?, ?> handlers() {
            return switch (this) {
                case TABLES -> TableShop.HANDLERS;
                case SQLITE -> SqlShop.HANDLERS;
                case SQLITE_MIGRATED -> SqlShop.handlers(SqlShop.DATABASE.migration(1, MIGRATION));
            };
        }
    }

    ShopProcess(Path directory, List<String> peers, String address, String url) throws IOException {
        super(Child.class, directory, peers, address, url);
        this.url = url;
        Files.createDirectories(directory.resolve(EMAILS).getParent());
        Files.createFile(directory.resolve(EMAILS));
    }

    /** Returns the recipient of each email that this instance has sent. */
    List<String> recipients() throws IOException {
        return Files.readAllLines(directory.resolve(EMAILS));
    }

    void watchEmails(WatchService changes) throws IOException {
        directory.resolve(EMAILS).getParent().register(changes, StandardWatchEventKinds.ENTRY_MODIFY);
    }

    /** Runs the example's handlers, outbox and routes, with frequent snapshots and a file in place of a mail server. */
    public static final class Child {
        private Child() {}

        public static void main(String[] args) throws IOException {
            PrintStream toTest = System.out;
            RaftOptions options = prepareChild(args).compaction(situation -> situation.entries() >= 40);
            Path directory = Path.of(args[0]);
            Handlers<?, ?> handlers = Release.valueOf(System.getenv("RELEASE")).handlers();
            Member member = handlers.onOutbox(Shop.EMAILS, (id, email) -> send(email, directory.resolve(EMAILS)))
                    .register(options)
                    .attribute("url", args[3])
                    .run(args[2]);
            long snapshotIndex = member.status().vitals().storage().snapshotIndex();
            HttpServer server = HttpServer.start(member, URI.create(args[3]).getAuthority(), Shop.SERVICE);
            serve(member, snapshotIndex, toTest, () -> Shop.SERVICE.of(member).read(new Shop.FindStock("tea")));
            server.close();
            System.exit(1);
        }

        private static void send(Email email, Path file) {
            try {
                Files.writeString(file, email.to() + "\n", APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
