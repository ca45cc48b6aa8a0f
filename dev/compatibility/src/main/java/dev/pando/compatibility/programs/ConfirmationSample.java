package dev.pando.compatibility.programs;

import dev.pando.ClientSession;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.LockHolder;
import dev.pando.recipes.NumberedRequest;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Stores the commands that end a numbered wait for a lock or a queue's item. The reader retries each request in the
 * writer's session, and must get the same result.
 */
final class ConfirmationSample implements RecipeSample {
    private static final String TABLE = "confirmed-locks";
    private static final String QUEUE = "confirmed-items";
    private static final String LOCK = "printer";
    private static final String OWNER = "ann";

    /** Longer than the lease before the confirmation. */
    private static final Duration LEASE = Duration.ofMillis(2 * HOUR_MS);

    /** Holds the session's id, the lock's token and the item's token, one a line. */
    private final Path file;

    private final List<String> results = new ArrayList<>();

    ConfirmationSample(Path file) {
        this.file = file;
    }

    @Override
    public RaftOptions register(RaftOptions options) {
        return ReplicatedQueue.register(ReplicatedLock.register(options, TABLE), QUEUE);
    }

    @Override
    public void write(Member member, int round) throws IOException {
        if (round < RecipeData.LAST_ROUND) {
            return; // a request can be retried only until its entry is compacted
        }
        ClientSession session = member.openClientSession(Duration.ofMinutes(10)).join();
        ReplicatedLock locks = ReplicatedLock.of(member, TABLE);
        locks.tryLock(LOCK, OWNER, HOUR_MS);
        long lockToken = locks.holder(LOCK).orElseThrow().token();
        ReplicatedQueue queue = ReplicatedQueue.of(member, QUEUE);
        queue.offer(StoredData.payload(1));
        long itemToken = queue.take(HOUR_MS).orElseThrow().token();
        Files.write(file, List.of(session.id(), Long.toString(lockToken), Long.toString(itemToken)));
        results.addAll(read(member));
    }

    @Override
    public List<String> acknowledged() {
        return results;
    }

    @Override
    public List<String> read(Member member) throws IOException {
        List<String> saved = Files.readAllLines(file);
        ClientSession session = member.clientSession(saved.get(0));
        long lockToken = Long.parseLong(saved.get(1));
        long itemToken = Long.parseLong(saved.get(2));
        return List.of(
                "confirmed lock: " + confirmLock(request(session, 1), lockToken),
                "lost lock: " + confirmLock(request(session, 2), lockToken + 1),
                "confirmed item: " + confirmTake(request(session, 3), itemToken),
                "lost item: " + confirmTake(request(session, 4), itemToken + 1),
                "holder: "
                        + describe(ReplicatedLock.of(member, TABLE).holder(LOCK).orElseThrow()));
    }

    private static NumberedRequest request(ClientSession session, long number) {
        return new NumberedRequest(session, number, () -> new IllegalStateException("Request " + number + " differs."));
    }

    private static String confirmLock(NumberedRequest request, long token) {
        return request.confirmLockAsync(TABLE, LOCK, OWNER, LEASE, OptionalLong.of(token))
                .join()
                .map(ConfirmationSample::describe)
                .orElse("none");
    }

    private static String confirmTake(NumberedRequest request, long token) {
        return request.confirmTakeAsync(QUEUE, LEASE, OptionalLong.of(token))
                .join()
                .map(item -> "id " + item.id() + ", token " + item.token() + ", " + StoredData.digest(item.bytes()))
                .orElse("none");
    }

    private static String describe(LockHolder holder) {
        return holder.owner() + ", token " + holder.token() + ", until " + holder.expiresAtMs();
    }
}
