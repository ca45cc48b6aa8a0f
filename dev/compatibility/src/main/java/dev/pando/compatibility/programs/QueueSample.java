package dev.pando.compatibility.programs;

import static dev.pando.compatibility.programs.StoredData.digest;
import static dev.pando.compatibility.programs.StoredData.payload;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.QueueItem;
import dev.pando.recipes.ReplicatedQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Items that are waiting, leased, given back and done. Reading returns the leased items and then takes all items. */
final class QueueSample implements RecipeSample {
    private static final String NAME = "queue";
    private static final int ITEMS_PER_ROUND = 15;

    /** Passes the tokens of the leased items from the writer to the reader. */
    private final Path tokenFile;

    private final List<String> tokens = new ArrayList<>();

    /** By item id: the line that the reader must print when it takes the item. */
    private final Map<Long, String> items = new TreeMap<>();

    QueueSample(Path tokenFile) {
        this.tokenFile = tokenFile;
    }

    @Override
    public RaftOptions register(RaftOptions options) {
        return ReplicatedQueue.register(options, NAME);
    }

    @Override
    public void write(Member member, int round) throws IOException {
        ReplicatedQueue queue = ReplicatedQueue.of(member, NAME);
        for (int i = 0; i < ITEMS_PER_ROUND; i++) {
            byte[] item = payload(round * ITEMS_PER_ROUND + i);
            long id = queue.offer(item);
            items.put(id, line(id, 1, item));
        }
        QueueItem done = take(queue);
        queue.done(done.token());
        items.remove(done.id());
        QueueItem leased = take(queue);
        queue.renew(leased.token(), 2 * HOUR_MS);
        tokens.add(Long.toString(leased.token()));
        Files.write(tokenFile, tokens);
        queue.giveBack(take(queue).token());
    }

    private QueueItem take(ReplicatedQueue queue) {
        QueueItem item = queue.take(HOUR_MS).orElseThrow();
        items.put(item.id(), line(item.id(), item.takes() + 1, item.bytes()));
        return item;
    }

    @Override
    public List<String> acknowledged() {
        List<String> lines = new ArrayList<>();
        tokens.forEach(token -> lines.add(leaseLine(token, true)));
        lines.addAll(items.values());
        return lines;
    }

    @Override
    public List<String> read(Member member) throws IOException {
        ReplicatedQueue queue = ReplicatedQueue.of(member, NAME);
        List<String> lines = new ArrayList<>();
        for (String token : Files.readAllLines(tokenFile)) {
            lines.add(leaseLine(token, queue.giveBack(Long.parseLong(token))));
        }
        for (Optional<QueueItem> item = queue.take(HOUR_MS); item.isPresent(); item = queue.take(HOUR_MS)) {
            lines.add(line(item.get().id(), item.get().takes(), item.get().bytes()));
        }
        return lines;
    }

    private static String leaseLine(String token, boolean isHeld) {
        return "queue lease " + token + (isHeld ? " is held" : " is lost");
    }

    private static String line(long id, long takes, byte[] item) {
        return "queue item " + id + ": take " + takes + ", " + digest(item);
    }
}
