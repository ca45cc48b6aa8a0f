package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Retries a command with its {@code Idempotency-Key} after the application was rolled back to a release that lacks the
 * command, or some of its fields. The retry must get the first result, although a new request would be rejected.
 */
@Tag("extended")
@Tag("real-clock")
final class KeyedRetryRoutesTest {
    private static final Table<String, Long> PAID = Table.of("paid", String.class, Long.class);
    private static final String RENT = "{\"cents\": 100, \"note\": \"rent\", \"reference\": null}";

    @TempDir
    Path directory;

    record OldPay(long cents) implements Command<Long> {}

    record NewPay(long cents, Optional<String> note, Optional<String> reference) implements Command<Long> {}

    private <C extends Command<Long>> RaftOptions options(Service release, Class<C> type) {
        // The handler returns how often it has run, so a result of 1 shows that a retry did not run it again.
        return release.transactional(Tables.onHeap(PAID))
                .onCommand(type, (tx, command) -> tx.update(PAID, "count", 0L, count -> count + 1))
                .register(Raft.options().dataDir(directory).segmentBytes(1 << 20));
    }

    private static Client.Response pay(HttpServer server, String json, String key) {
        return new Client(server).postJson("/services/bank/commands/pay", json, "Idempotency-Key", key);
    }

    @Test
    void retryGetsTheFirstResultAndOtherRequestsKeepTheirStatus() {
        Service upgraded = Service.named("bank").command("pay", NewPay.class);
        try (Member member = options(upgraded, NewPay.class).start("127.0.0.1:0");
                HttpServer server = HttpServer.start(member, "127.0.0.1:0", upgraded)) {
            assertThat(pay(server, RENT, "k").text()).isEqualTo("1");
        }

        assertRetryAt(Service.named("bank").command("pay", OldPay.class), /* statusOfNewKey= */ 400);
        assertRetryAt(Service.named("bank").command("other", OldPay.class), /* statusOfNewKey= */ 404);
    }

    private void assertRetryAt(Service release, int statusOfNewKey) {
        try (Member member = options(release, OldPay.class).resume("127.0.0.1:0");
                HttpServer server = HttpServer.start(member, "127.0.0.1:0", release)) {
            assertThat(pay(server, RENT, "k").text()).isEqualTo("1");
            assertThat(pay(server, RENT, "new").status()).isEqualTo(statusOfNewKey);
            assertThat(pay(server, RENT.replace("100", "200"), "k")
                            .json()
                            .path("mayHaveTakenEffect")
                            .asBoolean())
                    .isTrue();
        }
    }
}
