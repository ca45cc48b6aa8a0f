package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.QuotaExceededException;
import dev.pando.Usage;
import dev.pando.recipes.call.Calls;
import dev.pando.testkit.world.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Quotas and waiters while members crash, leaders change, logs are compacted and clients die. For more seeds, set the
 * system property {@code pando.seeds}.
 */
@Tag("slow")
final class ResourceSeedsTest {
    private static final String RECIPE = "r";
    private static final int MEMBERS = 3;
    private static final int OPERATIONS = 150;
    private static final long QUOTA_BYTES = 6_000;
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration HOUR = Duration.ofHours(1);

    private static final int PREFIXES = 3;
    private static final int KEYS_PER_PREFIX = 8;
    private static final int LOCKS = 3;
    private static final int WORKERS_PER_CLIENT = 4;
    private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** What a key of three characters counts against the quota, apart from its value. */
    private static final int KEY_BYTES = 166;

    private static final int REMOVAL_PER_MILLE = 200;
    private static final int SHORT_TTL_PER_MILLE = 300;
    private static final int CANCELLATION_PER_MILLE = 100;
    private static final int CLIENT_LOSS_PER_MILLE = 40;
    private static final int KILL_PER_MILLE = 500;

    private final List<Long> versionsSeen = new ArrayList<>();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("pando.seeds", 3));
    }

    /** Runs operations around a crash of the leader, and checks the quota before each. Returns the final size. */
    private static <C, R> long run(
            ThreeMembers<C, R> members, Quota quota, BiFunction<Member, SeededRandom, CompletableFuture<?>> operation) {
        members.await(quota.setAsync(QUOTA_BYTES));
        AtomicInteger count = new AtomicInteger();
        AtomicInteger rejections = new AtomicInteger();
        members.<Integer, Object>run(OPERATIONS, (member, random) -> {
            assertThat(member.usage().values()).allMatch(usage -> usage.bytes() <= QUOTA_BYTES);
            CompletableFuture<?> call = operation.apply(member, random);
            call.whenComplete((result, failure) -> {
                if (failure != null && Calls.cause(failure) instanceof QuotaExceededException) {
                    rejections.incrementAndGet();
                }
            });
            int submitted = count.incrementAndGet();
            if (submitted == OPERATIONS / 2) {
                members.crashLeader();
            }
            return new ThreeMembers.Submitted<>(/* key= */ 0, call);
        });
        assertThat(rejections).hasPositiveValue();
        Usage usage = members.sameOnAll().usage().orElseThrow();
        assertThat(IntStream.range(0, MEMBERS)
                        .mapToObj(number -> members.member(number).usage().get(RECIPE)))
                .containsOnly(new Usage(usage.bytes(), QUOTA_BYTES, /* isDefaultQuota= */ false));
        return usage.bytes();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void watchesRebuildExactlyTheMapThatItsQuotaAllowed(long seed) {
        var members = new ThreeMembers<>(seed, ReplicatedMap.type(RECIPE), number -> DirectMap.newMachine());
        Map<String, MapValue> seen = new TreeMap<>();
        List<Throwable> failures = new ArrayList<>();
        for (int i = 0; i < PREFIXES; i++) {
            MapSubscription<MapValue> watch =
                    new ReplicatedMap(members.handle(Route.CLIENT, i)).watchPrefix(i + "/", 0);
            follow(watch, seen, failures);
        }
        members.runFor(1_000);
        Set<Long> acknowledged = new TreeSet<>();

        long bytes = run(members, ReplicatedMap.of(members.member(0), RECIPE).quota(), (member, random) -> {
            ReplicatedMap map = ReplicatedMap.of(member, RECIPE);
            String key = random.nextInt(PREFIXES) + "/" + random.nextInt(KEYS_PER_PREFIX);
            boolean isRemoval = random.happens(REMOVAL_PER_MILLE);
            if (isRemoval) {
                return map.removeAsync(key);
            }
            byte[] value = new byte[random.nextInt(1_500)];
            boolean expiresSoon = random.happens(SHORT_TTL_PER_MILLE);
            return map.putAsync(key, value, expiresSoon ? LEASE : HOUR).thenAccept(acknowledged::add);
        });

        assertThat(failures).isEmpty();
        assertThat(versionsSeen).doesNotHaveDuplicates().containsAll(acknowledged);
        assertThat(members.await(ReplicatedMap.of(members.member(0), RECIPE).listAsync("", /* limit= */ 99))
                        .entries())
                .isEqualTo(seen);
        assertThat(bytes)
                .isEqualTo(seen.values().stream()
                        .mapToLong(value -> KEY_BYTES + value.length())
                        .sum());
    }

    /** Applies each event of a watch to {@code seen}, and records the version of each value. */
    private void follow(MapSubscription<MapValue> watch, Map<String, MapValue> seen, List<Throwable> failures) {
        watch.nextAsync().whenComplete((event, failure) -> {
            if (failure != null) {
                failures.add(failure);
                return;
            }
            for (MapEvent.Change<MapValue> change : event.changes()) {
                seen.compute(change.key(), (key, old) -> change.value().orElse(null));
                change.value().ifPresent(value -> versionsSeen.add(value.version()));
            }
            follow(watch, seen, failures);
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void locksStayExclusiveAndNoPlaceOutlivesItsProcess(long seed) {
        var members = new ThreeMembers<>(seed, ReplicatedLock.type(RECIPE), number -> new LockMachine());
        ReplicatedLock survivor = new ReplicatedLock(members.handle(Route.CLIENT, 0));
        // The client that was started last. It is ended and replaced from time to time.
        AtomicReference<ReplicatedLock> doomed =
                new AtomicReference<>(new ReplicatedLock(members.handle(Route.CLIENT, 1)));
        Map<String, LockHandle> latestHolders = new TreeMap<>();
        List<String> violations = new ArrayList<>();
        List<CompletableFuture<?>> survivorCalls = new ArrayList<>();

        long bytes = run(members, ReplicatedLock.of(members.member(0), RECIPE).quota(), (member, random) -> {
            boolean losesClient = random.happens(CLIENT_LOSS_PER_MILLE);
            if (losesClient) {
                endLastClient(members, random);
                int firstMember = random.nextInt(MEMBERS);
                doomed.set(new ReplicatedLock(members.handle(Route.CLIENT, firstMember)));
            }
            ReplicatedLock locks = random.oneOf(List.of(survivor, doomed.get(), ReplicatedLock.of(member, RECIPE)));
            String name = "lock " + random.nextInt(LOCKS);
            long holdNanos = TimeUnit.MILLISECONDS.toNanos(random.nextInt(600));
            String owner = "o".repeat(100); // long, so that a few waiters exhaust the quota
            var call = locks.acquisition(name, owner, LEASE, HOUR, members.newTimer())
                    .result();
            call.thenAccept(result -> {
                LockHandle handle = result.orElseThrow();
                LockHandle before = latestHolders.put(name, handle);
                if (before != null && (before.isHeld() || before.token() >= handle.token())) {
                    violations.add(handle + " follows " + before);
                }
                members.after(holdNanos, handle::closeAsync);
            });
            boolean isCancelled = random.happens(CANCELLATION_PER_MILLE);
            if (isCancelled) {
                members.after(holdNanos, () -> call.cancel(false));
            }
            if (locks == survivor) {
                survivorCalls.add(call);
            }
            return call;
        });

        assertThat(violations).isEmpty();
        assertThat(latestHolders).isNotEmpty();
        assertThat(survivorCalls).allMatch(CompletableFuture::isDone);
        assertThat(bytes).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyAcceptedItemReachesAWaitingWorker(long seed) {
        var members = new ThreeMembers<>(seed, ReplicatedQueue.type(RECIPE), number -> new QueueMachine());
        Set<Long> offered = new TreeSet<>();
        Set<Long> taken = new TreeSet<>();
        IntConsumer startWorkers = member -> {
            ReplicatedQueue queue = new ReplicatedQueue(members.handle(Route.CLIENT, member), members::newTimer);
            IntStream.range(0, WORKERS_PER_CLIENT).forEach(worker -> work(members, queue, taken));
        };
        List.of(0, 1).forEach(startWorkers::accept);

        long bytes = run(members, ReplicatedQueue.of(members.member(0), RECIPE).quota(), (member, random) -> {
            boolean losesClient = random.happens(CLIENT_LOSS_PER_MILLE);
            if (losesClient) {
                endLastClient(members, random);
                startWorkers.accept(random.nextInt(MEMBERS));
            }
            return ReplicatedQueue.of(member, RECIPE)
                    .offerAsync(new byte[random.nextInt(2_500)])
                    .thenAccept(offered::add);
        });

        assertThat(taken).isNotEmpty().containsAll(offered);
        assertThat(bytes).isZero();
    }

    /** Runs one worker, which takes an item, finishes it after a while, and starts over. */
    private static void work(ThreeMembers<?, ?> members, ReplicatedQueue queue, Set<Long> taken) {
        queue.takeAsync(LEASE, HOUR)
                .thenApply(Optional::orElseThrow)
                .thenAccept(item -> members.after(WORK_NANOS, () -> {
                    taken.add(item.id());
                    queue.doneAsync(item.token());
                    work(members, queue, taken);
                }));
    }

    /** A killed process closes its connections, and a crashed host does not. */
    private static void endLastClient(ThreeMembers<?, ?> members, SeededRandom random) {
        boolean isKilled = random.happens(KILL_PER_MILLE);
        if (isKilled) {
            members.lastClient().kill();
        } else {
            members.lastClient().crash();
        }
    }
}
