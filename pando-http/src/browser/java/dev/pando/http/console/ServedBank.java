package dev.pando.http.console;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.http.Bank;
import dev.pando.http.HttpServer;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;

/** A member that serves a {@link Bank}, whose handlers have already returned, reported an error, and failed. */
final class ServedBank implements AutoCloseable {
    private static final Service BANK = Bank.named("bank");

    private final Member member =
            Bank.handlersOf(BANK).register(Raft.options()).ephemeral().start(":0");

    final HttpServer server = HttpServer.start(member, ":0", BANK);
    final ServiceClient bank = BANK.of(member);

    ServedBank() {
        bank.submit(new Bank.Deposit("ann", 120));
        bank.submit(new Bank.Deposit("bob", 75));
        bank.submit(new Bank.Withdraw("ann", 20));
        bank.read(new Bank.Balance("ann"));
        expect(Bank.Overdrawn.class, new Bank.Withdraw("bob", 100));
        expect(RaftException.class, new Bank.Withdraw("bug", 1));
    }

    private void expect(Class<? extends RuntimeException> error, Bank.Withdraw command) {
        assertThatThrownBy(() -> bank.submit(command)).isInstanceOf(error);
    }

    @Override
    public void close() {
        server.close();
        member.close();
    }
}
