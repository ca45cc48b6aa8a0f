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
import java.util.function.LongFunction;

/**
 * A member of an application whose second release adds a field to a JSON result and declares a version. Arguments: the
 * release (1 or 2), {@code start}, {@code join} or {@code resume}, the data directory, the address to listen on, and
 * for a join a member's address. Prints its address, and then one line for each request on standard input.
 *
 * <p>Every request submits a command. After that, {@code compare} gives the members time to compare their results, and
 * {@code await-version} waits until the second release's version is active.
 */
public final class ReceiptMember {
    /** Members compare results once a second, and nothing tells when they have found no difference. */
    private static final long COMPARISON_MS = 3_000;

    private ReceiptMember() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        boolean isFirstRelease = arguments[0].equals("1");
        if (isFirstRelease) {
            run(new MachineType<>("sum", Codec.longs(), JsonCodec.of(Receipt.class)), Receipt::new, arguments);
        } else {
            MachineType<Long, NewReceipt> type =
                    new MachineType<>("sum", Codec.longs(), JsonCodec.of(NewReceipt.class));
            run(type.withVersion(1), sum -> new NewReceipt(sum, "EUR"), arguments);
        }
    }

    private static <R> void run(MachineType<Long, R> type, LongFunction<R> receipt, String[] arguments)
            throws IOException, InterruptedException {
        RaftOptions options = StoredData.options(Path.of(arguments[2])).machine(type, () -> new Sum<>(receipt));
        try (Member member = open(options, arguments)) {
            System.out.println(member.self().address());
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String request = requests.readLine(); request != null; request = requests.readLine()) {
                member.machine(type).submit(1L, StoredData.TIMEOUT);
                if (request.equals("compare")) {
                    Thread.sleep(COMPARISON_MS);
                } else if (request.equals("await-version")) {
                    StoredData.await("version 1", () -> activeVersion(member) == 1);
                }
                System.out.println("done");
            }
        }
    }

    private static Member open(RaftOptions options, String[] arguments) {
        String action = arguments[1];
        String listen = arguments[3];
        return switch (action) {
            case "start" -> options.start(listen);
            case "join" -> options.join(listen, arguments[4]);
            default -> options.resume(listen);
        };
    }

    private static int activeVersion(Member member) {
        return member.status()
                .machines()
                .orElseThrow()
                .details()
                .get(0)
                .versions()
                .active();
    }
}
