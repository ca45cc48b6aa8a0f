package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedQueue;
import java.util.ArrayList;
import java.util.List;

/** A queue with a delivery limit, whose items have all become dead letters. */
final class DeadLetterSample implements RecipeSample {
    private static final String NAME = "limited";
    private static final int MAX_ITEMS = 100;

    private final List<String> items = new ArrayList<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        return ReplicatedQueue.register(options, NAME);
    }

    @Override
    public void write(Member member, int round) {
        ReplicatedQueue queue = ReplicatedQueue.of(member, NAME);
        if (round == 0) {
            queue.limitDeliveries(1);
        }
        byte[] item = StoredData.payload(round);
        long id = queue.offer(item);
        items.add(line(id, item));

        // Giving the item back after its only permitted delivery makes it a dead letter.
        long token = queue.take(HOUR_MS).orElseThrow().token();
        queue.giveBack(token);
    }

    @Override
    public List<String> acknowledged() {
        return items;
    }

    @Override
    public List<String> read(Member member) {
        return ReplicatedQueue.of(member, NAME).deadLetters(0, MAX_ITEMS).stream()
                .map(item -> line(item.id(), item.bytes()))
                .toList();
    }

    private static String line(long id, byte[] item) {
        return "dead letter " + id + ": " + StoredData.digest(item);
    }
}
