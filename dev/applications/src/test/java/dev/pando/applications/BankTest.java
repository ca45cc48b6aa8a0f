package dev.pando.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pando.CommandRejectedException;
import dev.pando.PandoClient;
import dev.pando.applications.Bank.Receipt;
import dev.pando.applications.Bank.Release;
import dev.pando.applications.Bank.Transfer;
import dev.pando.service.ServiceClient;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Kills the processes of the {@link Bank} during transfers. {@code -Dpando.kills} sets the number of plain kills. */
@Tag("real-clock")
@Timeout(3_600) // allows for many kills; each wait has a timeout of its own
final class BankTest {
    private static final int KILLS = Integer.getInteger("pando.kills", Form.CURRENT.kills());
    private static final int TRANSFERS_PER_KILL = 200;

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path directory;

    private final List<MemberProcess> members = new ArrayList<>();
    private final ExecutorService callers = Executors.newFixedThreadPool(16);
    private final Map<Receipt, Transfer> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger failures = new AtomicInteger();
    private final Random random = new Random(1);
    private int rounds;

    @AfterEach
    void stop() {
        callers.shutdownNow();
        members.forEach(MemberProcess::kill);
    }

    @Test
    void killsAWipedDiskAndAChangedHandlerLeaveEachTransferOnceInEqualDatabases() throws Exception {
        assumeTrue(KILLS > 1, "The short form has no time for this test.");
        List<String> peers = List.of(ports.address(), ports.address(), ports.address());
        start(peers);
        try (PandoClient client = PandoClient.connect(peers, RealClock.TIMEOUT)) {
            ServiceClient bank = Bank.SERVICE.of(client);
            for (int kill = 0; kill < KILLS; kill++) {
                if (kill == KILLS / 2) {
                    killUnderLoad(bank, members.get(leader(client, peers)), /* wipes= */ true);
                    rollOut(bank);
                }
                int victim = (leader(client, peers) + kill % 2) % members.size();
                killUnderLoad(bank, members.get(victim), /* wipes= */ false);
            }
        }
        for (MemberProcess member : members) {
            member.catchUp();
        }
        members.forEach(MemberProcess::kill);

        List<String> dump = members.get(0).dump();
        checkRows(dump);
        for (MemberProcess other : members.subList(1, members.size())) {
            assertThat(other.dump()).isEqualTo(dump);
        }
        for (MemberProcess member : members) {
            assertThat(member.log()).noneMatch(line -> line.contains(" ERROR ") || line.contains("halted"));
        }
        assertThat(failures).hasPositiveValue();
        assertThat(acknowledged.keySet()).map(Receipt::fee).contains(0L, 3L);
        System.out.println(rounds + " kills, " + acknowledged.size() + " transfers, " + failures + " failed handlers");
    }

    private void start(List<String> peers) throws IOException {
        for (String address : peers) {
            MemberProcess member =
                    new MemberProcess(Bank.class, directory.resolve("bank-" + members.size()), peers, address);
            members.add(member);
            member.install(Release.FREE);
            member.start();
        }
        for (MemberProcess member : members) {
            member.awaitReady();
        }
    }

    private static int leader(PandoClient client, List<String> peers) {
        return client.status().members().stream()
                .filter(member -> member.role().equals("leader"))
                .mapToInt(member -> peers.indexOf(member.address()))
                .findAny()
                .orElse(0);
    }

    private void rollOut(ServiceClient bank) throws IOException {
        for (MemberProcess member : members) {
            member.install(Release.WITH_FEE);
            killUnderLoad(bank, member, /* wipes= */ false);
        }
    }

    private void killUnderLoad(ServiceClient bank, MemberProcess victim, boolean wipes) throws IOException {
        rounds++;
        List<Future<?>> load = new ArrayList<>();
        for (int i = 0; i < TRANSFERS_PER_KILL; i++) {
            Transfer transfer = new Transfer(random.nextInt(Bank.ACCOUNTS), random.nextInt(Bank.ACCOUNTS), i);
            load.add(callers.submit(() -> transfer(bank, transfer)));
        }
        Await.result("transfers before the kill", load.get(TRANSFERS_PER_KILL / 3));
        victim.kill();
        if (wipes) {
            victim.wipe();
        }
        victim.start();
        load.forEach(caller -> Await.result("a transfer", caller));
        victim.awaitReady();
        assertThat(bank.read(new Bank.Total())).isEqualTo(Bank.ACCOUNTS * Bank.OPENING_CENTS);
    }

    private void transfer(ServiceClient bank, Transfer transfer) {
        try {
            acknowledged.put(bank.submit(transfer, RealClock.TIMEOUT), transfer);
        } catch (CommandRejectedException e) {
            assertThat(e).hasMessageContaining(Bank.BUG);
            failures.incrementAndGet();
        }
    }

    /** The tables must hold exactly what the callers' receipts say. */
    private void checkRows(List<String> dump) {
        long[] cents = new long[Bank.ACCOUNTS];
        List<String> expected = new ArrayList<>();
        acknowledged.forEach((receipt, transfer) -> {
            cents[transfer.from()] -= transfer.cents() + receipt.fee();
            cents[transfer.to()] += transfer.cents();
            expected.add("transfers|" + receipt.id() + "|" + receipt.time() + "|" + receipt.fee());
        });
        for (int id = 0; id < cents.length; id++) {
            expected.add("accounts|" + id + "|" + (Bank.OPENING_CENTS + cents[id]));
        }
        String defaults = "\\|20\\d\\d-\\d\\d-\\d\\d [\\d:]{8}\\|\\p{XDigit}{16}$";
        List<String> rows = dump.stream()
                .filter(row -> row.startsWith("transfers|") || row.startsWith("accounts|"))
                .map(row -> row.replaceFirst(defaults, ""))
                .sorted()
                .toList();
        assertThat(rows).isEqualTo(expected.stream().sorted().toList());
    }
}
