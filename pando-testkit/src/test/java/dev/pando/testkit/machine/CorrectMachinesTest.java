package dev.pando.testkit.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.SimulationResult;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Correct state machines pass, however unusual their snapshots, results and fields are. */
@Tag("slow")
final class CorrectMachinesTest {

    @Test
    void defaultsRunThreeSeedsWithFaults() {
        List<SimulationResult> results = MachineSimulation.of(Ledger.TYPE, Ledger::new, Ledger::command)
                .queries(Ledger::account)
                .run();
        assertThat(results).extracting(SimulationResult::seed).containsExactly(1L, 2L, 3L);
        assertThat(results).allSatisfy(result -> {
            assertThat(result.violation()).isNull();
            assertThat(result.operations()).isGreaterThan(100);
            assertThat(result.faults()).isNotEmpty();
        });
        assertThat(results).anyMatch(result -> result.reached().containsKey("SNAPSHOT_INSTALLED"));
    }

    /** Writes its snapshots in an order of their own and with the time, and has fields that are not state. */
    private static final class Untidy extends Ledger {
        private static final AtomicInteger APPLIED = new AtomicInteger();

        private final UUID instanceId = UUID.randomUUID();
        private final Map<String, String> cache = new HashMap<>();

        @Override
        public String apply(CommandContext context, String command) {
            APPLIED.incrementAndGet();
            cache.clear();
            cache.put("last", command);
            return super.apply(context, command);
        }

        @Override
        public String query(String account) {
            return cache.computeIfAbsent(account, super::query);
        }

        @Override
        public void snapshot(OutputStream out) {
            throw new UnsupportedOperationException(instanceId + " has views.");
        }

        @Override
        public Optional<View> view() {
            Map<String, Long> copy = new HashMap<>(16 << (instanceId.hashCode() & 3));
            copy.putAll(balances);
            return Optional.of(out -> {
                write(copy, out);
                new DataOutputStream(out).writeLong(System.nanoTime());
            });
        }
    }

    @Test
    void hashOrderAndDatesInSnapshotsCachesAndMetricsAreNoDefects() {
        assertThat(Ledger.simulation(Untidy::new).run()).hasSize(1);
        assertThat(Ledger.simulation(Untidy::new).queries(Ledger::account).run())
                .hasSize(1);
    }

    @Test
    void commandsThatAreNoValidQueriesAreNoDefect() {
        assertThat(Ledger.simulation(() -> new Ledger() {
                            @Override
                            public String query(String command) {
                                balances.clear();
                                throw new IllegalArgumentException("Not a query: " + this);
                            }
                        })
                        .run())
                .hasSize(1);
    }

    /** Has no equals. */
    private static final class Receipt {
        final byte[] bytes;

        Receipt(byte[] bytes) {
            this.bytes = bytes;
        }
    }

    /** Returns its previous command. */
    private static final class Echo implements StateMachine<byte[], Receipt> {
        private byte[] previous = {};

        @Override
        public Receipt apply(CommandContext context, byte[] command) {
            Receipt receipt = new Receipt(previous);
            previous = command;
            return receipt;
        }

        @Override
        public Receipt query(byte[] query) {
            return new Receipt(previous);
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(previous);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            previous = in.readAllBytes();
        }
    }

    /** Ends each encoding with another byte. */
    private static class Salted implements Codec<Receipt> {
        private final AtomicInteger salt = new AtomicInteger();

        @Override
        public byte[] encode(Receipt receipt) {
            byte[] bytes = Arrays.copyOf(receipt.bytes, receipt.bytes.length + 1);
            bytes[receipt.bytes.length] = (byte) salt.incrementAndGet();
            return bytes;
        }

        @Override
        public Receipt decode(byte[] bytes) {
            return new Receipt(Arrays.copyOf(bytes, bytes.length - 1));
        }
    }

    private static MachineSimulation<byte[], Receipt> echo(Codec<Receipt> results) {
        return MachineSimulation.of(
                        new MachineType<>("echo", Codec.bytes(), results),
                        Echo::new,
                        random -> "x".repeat(random.nextInt(2_000)).getBytes(UTF_8))
                .queries(random -> new byte[0])
                .options(Ledger.SHORT)
                .seed(3);
    }

    @Test
    void valuesWithoutEqualsAndCodecsWhoseBytesVaryAreNoDefects() {
        Codec<Receipt> results = new Salted() {
            @Override
            public long resultChecksum(byte[] encoded) {
                return Arrays.hashCode(decode(encoded).bytes);
            }
        };
        assertThat(echo(results).run()).hasSize(1);
    }

    @Test
    void jsonWhoseKeyOrderVariesNeedsNoChecksum() {
        Codec<Receipt> results = new Codec<>() {
            private boolean isReversed;

            @Override
            public byte[] encode(Receipt value) {
                isReversed = !isReversed;
                String format = isReversed ? "{\"ok\":true,\"text\":\"%s\"}" : "{\"text\":\"%s\",\"ok\":true}";
                return format.formatted(new String(value.bytes, UTF_8)).getBytes(UTF_8);
            }

            @Override
            public Receipt decode(byte[] bytes) {
                String text = new String(bytes, UTF_8).replaceAll(".*\"text\":\"(x*)\".*", "$1");
                return new Receipt(text.getBytes(UTF_8));
            }
        };
        assertThat(echo(results).run()).hasSize(1);
    }

    @Test
    void bytesThatVaryNeedAChecksumThatDoesNot() {
        assertThatThrownBy(echo(new Salted())::run)
                .hasMessageStartingWith("CodecFailed: ")
                .hasMessageContaining("has different checksums on two members, which would report a divergence.\n"
                        + "Override Codec.resultChecksum");
    }

    @Test
    void aRepeatingTimerLetsTheRunEndAndReplaysSeeTheContextOfMembers() {
        Map<Long, Set<String>> contexts = new HashMap<>();
        Ledger.simulation(() -> new Ledger.WithNumber() {
                    @Override
                    public long nextDeadlineMs() {
                        return number;
                    }

                    @Override
                    public void onDeadline(CommandContext context) {
                        number = context.timeMs() + 10;
                        contexts.computeIfAbsent(context.index(), index -> new HashSet<>())
                                .add(context.timeMs() + " " + context.random().nextLong());
                    }
                })
                .run();
        assertThat(contexts.values()).hasSizeGreaterThan(100).allMatch(seen -> seen.size() == 1);
    }

    @Test
    void atLeastOneSeedIsNeeded() {
        assertThatThrownBy(() -> Ledger.simulation(Ledger::new).seeds(0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("The number of seeds must be at least 1, but was 0.");
    }
}
