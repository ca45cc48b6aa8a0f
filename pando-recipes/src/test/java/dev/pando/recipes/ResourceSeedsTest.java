package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.QuotaExceededException;
import dev.pando.Usage;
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
import java.util.concurrent.atomic.AtomicInteger;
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
    private static final int OPERATIONS = 150;
    private static final long QUOTA = 6_000;
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<Long> versionsSeen = new ArrayList<>();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("pando.seeds", 3));
    }

    /** Runs operations around a crash of the leader, and checks the quota before each. Returns the final size. */
    private static <C, R> long run(
            ThreeMembers<C, R> members, Quota quota, BiFunction<Member, SeededRandom, CompletableFuture<?>> operation) {
        members.await(quota.setAsync(QUOTA));
        AtomicInteger count = new AtomicInteger();
        AtomicInteger rejections = new AtomicInteger();
        members.<Integer, Object>run(OPERATIONS, (member, random) -> {
            assertThat(member.usage().values()).allMatch(usage -> usage.bytes() <= QUOTA);
            CompletableFuture<?> call = operation.apply(member, random);
            call.whenComplete((result, failure) -> rejections.addAndGet(
                    failure != null && Calls.cause(failure) instanceof QuotaExceededException ? 1 : 0));
            if (count.incrementAndGet() == OPERATIONS / 2) {
                members.crashLeader();
            }
            return new ThreeMembers.Submitted<>(0, call);
        });
        assertThat(rejections).hasPositiveValue();
        Usage usage = members.sameOnAll().usage().orElseThrow();
        assertThat(IntStream.range(0, 3)
                        .mapToObj(number -> members.member(number).usage().get("r")))
                .containsOnly(new Usage(usage.bytes(), QUOTA, false));
        return usage.bytes();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void watchesRebuildExactlyTheMapThatItsQuotaAllowed(long seed) {
        var members = new ThreeMembers<>(seed, ReplicatedMap.type("r"), number -> DirectMap.newMachine());
        Map<String, MapValue> seen = new TreeMap<>();
        List<Throwable> failures = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            follow(new ReplicatedMap(members.handle(Route.CLIENT, i)).watchPrefix(i + "/", 0), seen, failures);
        }
        members.runFor(1_000);
        Set<Long> acknowledged = new TreeSet<>();

        long bytes = run(members, ReplicatedMap.of(members.member(0), "r").quota(), (member, random) -> {
            ReplicatedMap map = ReplicatedMap.of(member, "r");
            String key = random.nextInt(3) + "/" + random.nextInt(8);
            return random.happens(200)
                    ? map.removeAsync(key)
                    : map.putAsync(key, new byte[random.nextInt(1_500)], random.happens(300) ? LEASE : HOUR)
                            .thenAccept(acknowledged::add);
        });

        assertThat(failures).isEmpty();
        assertThat(versionsSeen).doesNotHaveDuplicates().containsAll(acknowledged);
        assertThat(members.await(ReplicatedMap.of(members.member(0), "r").listAsync("", 99))
                        .entries())
                .isEqualTo(seen);
        assertThat(bytes)
                .isEqualTo(seen.values().stream()
                        .mapToLong(value -> 166 + value.length())
                        .sum());
    }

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
        var members = new ThreeMembers<>(seed, ReplicatedLock.type("r"), number -> new LockMachine());
        ReplicatedLock survivor = new ReplicatedLock(members.handle(Route.CLIENT, 0));
        ReplicatedLock[] doomed = {new ReplicatedLock(members.handle(Route.CLIENT, 1))};
        Map<String, LockHandle> latest = new TreeMap<>();
        List<String> violations = new ArrayList<>();
        List<CompletableFuture<?>> surviving = new ArrayList<>();

        long bytes = run(members, ReplicatedLock.of(members.member(0), "r").quota(), (member, random) -> {
            if (random.happens(40)) {
                endLastClient(members, random);
                doomed[0] = new ReplicatedLock(members.handle(Route.CLIENT, random.nextInt(3)));
            }
            ReplicatedLock locks = random.oneOf(List.of(survivor, doomed[0], ReplicatedLock.of(member, "r")));
            String name = "lock " + random.nextInt(3);
            long holdNanos = random.nextInt(600) * 1_000_000L;
            var call = locks.acquisition(name, "o".repeat(100), LEASE, HOUR, members.newTimer())
                    .result();
            call.thenAccept(result -> {
                LockHandle handle = result.orElseThrow();
                LockHandle before = latest.put(name, handle);
                if (before != null && (before.isHeld() || before.token() >= handle.token())) {
                    violations.add(handle + " follows " + before);
                }
                members.after(holdNanos, handle::closeAsync);
            });
            if (random.happens(100)) {
                members.after(holdNanos, () -> call.cancel(false));
            }
            if (locks == survivor) {
                surviving.add(call);
            }
            return call;
        });

        assertThat(violations).isEmpty();
        assertThat(latest).isNotEmpty();
        assertThat(surviving).allMatch(CompletableFuture::isDone);
        assertThat(bytes).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyAcceptedItemReachesAWaitingWorker(long seed) {
        var members = new ThreeMembers<>(seed, ReplicatedQueue.type("r"), number -> new QueueMachine());
        Set<Long> offered = new TreeSet<>();
        Set<Long> taken = new TreeSet<>();
        IntConsumer startWorkers = member -> {
            ReplicatedQueue queue = new ReplicatedQueue(members.handle(Route.CLIENT, member), members::newTimer);
            IntStream.range(0, 4).forEach(worker -> work(members, queue, taken));
        };
        List.of(0, 1).forEach(startWorkers::accept);

        long bytes = run(members, ReplicatedQueue.of(members.member(0), "r").quota(), (member, random) -> {
            if (random.happens(40)) {
                endLastClient(members, random);
                startWorkers.accept(random.nextInt(3));
            }
            return ReplicatedQueue.of(member, "r")
                    .offerAsync(new byte[random.nextInt(2_500)])
                    .thenAccept(offered::add);
        });

        assertThat(taken).isNotEmpty().containsAll(offered);
        assertThat(bytes).isZero();
    }

    private static void work(ThreeMembers<?, ?> members, ReplicatedQueue queue, Set<Long> taken) {
        queue.takeAsync(LEASE, HOUR)
                .thenApply(Optional::orElseThrow)
                .thenAccept(item -> members.after(100_000_000, () -> {
                    taken.add(item.id());
                    queue.doneAsync(item.token());
                    work(members, queue, taken);
                }));
    }

    /** A killed process closes its connections, and a crashed host does not. */
    private static void endLastClient(ThreeMembers<?, ?> members, SeededRandom random) {
        if (random.happens(500)) {
            members.lastClient().kill();
        } else {
            members.lastClient().crash();
        }
    }
}
