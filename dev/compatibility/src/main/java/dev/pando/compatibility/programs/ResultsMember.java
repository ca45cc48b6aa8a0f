package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.compatibility.programs.Sum.NewReceipt;
import dev.pando.compatibility.programs.Sum.Receipt;
import dev.pando.json.JsonCodec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;

/**
 * A member with a state machine for each kind of result. The application's second release has the same states as the
 * first, but encodes some results differently. Arguments: the release (1 or 2), the data directory, and to join a
 * cluster a member's address. Prints its address, and then for each request on standard input the number of
 * diverged state machines:
 *
 * <ul>
 *   <li>{@code write} submits commands to every state machine.
 *   <li>{@code compare} gives the members time to compare their results.
 *   <li>{@code count} does nothing else.
 *   <li>{@code go-wrong} changes this member's later longs, and {@code write-long} submits a command that returns one.
 *   <li>{@code await-report} waits until this member has found a divergence, and {@code await-halt} until it has
 *       halted.
 * </ul>
 */
public final class ResultsMember {
    /** Members compare results once a second, and nothing tells when they have found no difference. */
    private static final long COMPARISON_MS = 4_000;

    private static final int COMMANDS_PER_WRITE = 5;

    /** What this member adds to the results of {@link #LONGS}. */
    private static volatile long error;

    private static final Results<Long> LONGS = new Results<>("longs", Codec.longs(), sum -> sum + error);

    private ResultsMember() {}

    /** A state machine that adds up its commands, and how it presents the sum. */
    private record Results<R>(String name, Codec<R> codec, LongFunction<R> ofSum) {
        MachineType<Long, R> type() {
            return new MachineType<>(name, Codec.longs(), codec);
        }

        RaftOptions register(RaftOptions options) {
            return options.machine(type(), () -> new Sum<>(ofSum));
        }

        void submit(Member member) {
            member.machine(type()).submit(1L, StoredData.TIMEOUT);
        }
    }

    private static List<Results<?>> firstRelease() {
        return List.of(
                LONGS,
                new Results<>("strings", Codec.strings(), sum -> "sum " + sum),
                new Results<>("own-json", Codec.strings(), sum -> "{\"ok\":true,\"sum\":" + sum + "}"),
                new Results<>("same-json", JsonCodec.of(Receipt.class), Receipt::new),
                new Results<>("wider-json", JsonCodec.of(Receipt.class), Receipt::new),
                new Results<>("to-longs", Codec.strings(), Long::toString),
                new Results<>("from-longs", Codec.longs(), sum -> sum));
    }

    private static List<Results<?>> secondRelease() {
        return List.of(
                LONGS,
                new Results<>("strings", Codec.strings(), sum -> "sum " + sum),
                new Results<>("own-json", Codec.strings(), sum -> "{\"sum\":" + sum + ",\"ok\":true}"),
                new Results<>("same-json", JsonCodec.of(Receipt.class), Receipt::new),
                new Results<>("wider-json", JsonCodec.of(NewReceipt.class), sum -> new NewReceipt(sum, "EUR")),
                new Results<>("to-longs", Codec.longs(), sum -> sum),
                new Results<>("from-longs", Codec.strings(), Long::toString));
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<Results<?>> machines = arguments[0].equals("1") ? firstRelease() : secondRelease();
        RaftOptions options = StoredData.options(Path.of(arguments[1]));
        for (Results<?> machine : machines) {
            options = machine.register(options);
        }
        String listen = "127.0.0.1:0";
        try (Member member = arguments.length > 2 ? options.join(listen, arguments[2]) : options.start(listen)) {
            System.out.println(member.self().address());
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String request = requests.readLine(); request != null; request = requests.readLine()) {
                handle(request, member, machines);
                System.out.println(divergedMachines(member));
            }
        }
    }

    private static void handle(String request, Member member, List<Results<?>> machines) throws InterruptedException {
        switch (request) {
            case "write" -> {
                for (int i = 0; i < COMMANDS_PER_WRITE; i++) {
                    machines.forEach(machine -> machine.submit(member));
                }
            }
            case "compare" -> Thread.sleep(COMPARISON_MS);
            case "count" -> {}
            case "go-wrong" -> error = 1;
            case "write-long" -> LONGS.submit(member);
            case "await-report" -> StoredData.await("a divergence", () -> divergedMachines(member) > 0);
            case "await-halt" -> StoredData.await("a halt", () -> hasHalted(member));
            default -> throw new IllegalArgumentException("Unknown request: " + request);
        }
    }

    private static long divergedMachines(Member member) {
        return member.status().vitals().divergedMachines();
    }

    /** Reads the events, because an older version ends the halt by itself. */
    private static boolean hasHalted(Member member) {
        return member.status().events().stream()
                .anyMatch(event -> event.detail().contains("is halted"));
    }
}
