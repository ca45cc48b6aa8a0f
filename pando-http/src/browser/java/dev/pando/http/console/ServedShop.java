package dev.pando.http.console;

import com.example.Shop;
import com.example.SqlShop;
import com.example.TableShop;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.http.HttpServer;
import dev.pando.service.Handlers;
import dev.pando.service.ServiceClient;
import java.util.concurrent.CountDownLatch;

/** A member that serves the shop of {@code examples/shop}. Its emails stay in the outbox until it closes. */
final class ServedShop implements AutoCloseable {
    @SuppressWarnings("ImmutableEnumChecker") // handlers are immutable
    enum Storage {
        TABLES(TableShop.HANDLERS),
        SQLITE(SqlShop.HANDLERS);

        private final Handlers<?, ?> handlers;

        Storage(Handlers<?, ?> handlers) {
            this.handlers = handlers;
        }

        RaftOptions register(RaftOptions options, CountDownLatch mayDeliver) {
            return handlers.onOutbox(Shop.EMAILS, (id, email) -> mayDeliver.await())
                    .register(options);
        }
    }

    private final CountDownLatch closing = new CountDownLatch(1);

    final Member member;
    final HttpServer server;
    final ServiceClient shop;

    ServedShop(Storage storage) {
        this(storage, Raft.options().ephemeral());
    }

    ServedShop(Storage storage, RaftOptions options) {
        member = storage.register(options, closing).start(":0");
        server = HttpServer.start(member, ":0", Shop.SERVICE);
        shop = Shop.SERVICE.of(member);
    }

    String url() {
        return server.uri().toString();
    }

    void restock(String item, int count) {
        shop.submit(new Shop.Restock(item, count));
    }

    /** Orders one tea for each of the customers {@code user1@example.com} and onward, which leaves three in stock. */
    void placeOrders(int count) {
        restock("tea", count + 3);
        for (int i = 1; i <= count; i++) {
            shop.submit(new Shop.Place("tea", 1, "user" + i + "@example.com"));
        }
    }

    long stockOf(String item) {
        return shop.read(new Shop.FindStock(item)).available();
    }

    @Override
    public void close() {
        closing.countDown();
        server.close();
        member.close();
    }
}
