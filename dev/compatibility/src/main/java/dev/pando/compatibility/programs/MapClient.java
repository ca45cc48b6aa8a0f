package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.CompactedException;
import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.recipes.ReplicatedMap;
import java.time.Duration;
import java.util.List;

/**
 * Puts one key into the map of {@link Load}, reads it back, and prints "version value". Arguments: a member's address
 * and the key. The program first makes mistakes that must fail only themselves, and tails the log past a timer's entry.
 */
public final class MapClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_ROUNDS = 10;

    private MapClient() {}

    public static void main(String[] args) {
        List<String> via = List.of(args[0]);
        String key = args[1];
        byte[] value = key.getBytes(UTF_8);
        try (PandoClient client = PandoClient.connect(via, TIMEOUT)) {
            ReplicatedMap map = ReplicatedMap.of(client, Load.MAP_NAME);
            // The members compact under load, and may pass the start of the tail.
            for (int round = 1; !tailsPastTimer(client, key); round++) {
                if (round == MAX_ROUNDS) {
                    throw new IllegalStateException("The tail ended early in each of " + round + " rounds.");
                }
            }
            long version = map.put(key, value);
            System.out.println(
                    version + " " + new String(map.get(key).orElseThrow().bytes(), UTF_8));
        }
    }

    private static boolean tailsPastTimer(PandoClient client, String key) {
        byte[] value = key.getBytes(UTF_8);
        long from = client.status().commitIndex();
        expectFailure(
                "no state machine", () -> ReplicatedMap.of(client, "unknown").put(key, value));
        expectFailure("belongs to its state machines", () -> client.append(value));
        ReplicatedMap.of(client, Load.MAP_NAME).put("expiring", value, 1);
        try {
            awaitTimer(client, from);
            return true;
        } catch (CompactedException e) {
            System.err.println("The tail ended: " + e);
            return false;
        }
    }

    private static void expectFailure(String expected, Runnable mistake) {
        try {
            mistake.run();
        } catch (RaftException | IllegalArgumentException e) {
            if (!String.valueOf(e.getMessage()).contains(expected)) {
                throw new IllegalStateException("A call failed without mentioning '" + expected + "': " + e, e);
            }
            System.err.println("As expected: " + e);
            return;
        }
        throw new IllegalStateException("A call succeeded, but should have failed with '" + expected + "'.");
    }

    private static void awaitTimer(PandoClient client, long from) {
        try (Listener tail = client.tail(from, true)) {
            Entry entry = tail.next();
            while (entry.kind() != Entry.Kind.NOOP || entry.machine() == 0) {
                entry = tail.next();
            }
        }
    }
}
