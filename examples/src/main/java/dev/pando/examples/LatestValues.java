package dev.pando.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.Entry;
import dev.pando.Member;
import dev.pando.Replay;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the latest value of each key from a log of {@code key=value} entries. It periodically passes its whole state to
 * the member as a snapshot. The member can then compact the log, and a new or restarted process starts from the
 * snapshot.
 */
public final class LatestValues implements Runnable {
    private final Member member;
    private final int compactEvery;
    private volatile Map<String, String> values = Map.of();

    /**
     * Creates an empty view; {@link #run} fills it.
     *
     * @param compactEvery the number of entries between snapshots
     */
    public LatestValues(Member member, int compactEvery) {
        this.member = member;
        this.compactEvery = compactEvery;
    }

    /** Returns the latest value. Linearizable after {@code member.sync().await(member.sync().barrier())}. */
    public Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key));
    }

    /** Follows the log until the member is closed. */
    @Override
    public void run() {
        boolean isOpen = true;
        while (isOpen) {
            isOpen = follow();
        }
    }

    /** Returns true if the log was compacted past this reader, which must start again; false if the member closed. */
    private boolean follow() {
        try (Replay replay = member.log().listenFromSnapshot()) {
            Map<String, String> restored = new ConcurrentHashMap<>();
            replay.snapshot().ifPresent(snapshot -> snapshot.forEach(event -> put(event, restored)));
            values = restored; // readers never see a partly restored map
            replay.snapshot().ifPresent(snapshot -> member.sync().ack(snapshot.index()));
            for (Entry entry : replay.entries()) {
                apply(entry);
            }
            return false;
        } catch (CompactedException tooSlow) {
            return true;
        } catch (ClosedException closed) {
            return false;
        }
    }

    private void apply(Entry entry) {
        if (entry.kind() == Entry.Kind.DATA) {
            put(entry.payload(), values);
        }
        member.sync().ack(entry.index());
        if (entry.index() % compactEvery == 0) {
            member.log().compact(entry.index(), everything());
        }
    }

    private static void put(byte[] event, Map<String, String> to) {
        String text = new String(event, UTF_8);
        int equals = text.indexOf('=');
        to.put(text.substring(0, equals), text.substring(equals + 1));
    }

    private List<byte[]> everything() {
        List<byte[]> events = new ArrayList<>();
        values.forEach((key, value) -> events.add((key + "=" + value).getBytes(UTF_8)));
        return events;
    }
}
