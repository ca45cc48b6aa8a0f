package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.recipes.ThreeMembers.Submitted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Blocking takes, delays and dead letters, on members and clients in virtual time. */
@Tag("slow")
final class QueueSimulationTest {
    private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private ThreeMembers<QueueCommand, QueueCommand.Result> members = cluster(1);

    private static ThreeMembers<QueueCommand, QueueCommand.Result> cluster(long seed) {
        return new ThreeMembers<>(seed, ReplicatedQueue.type("q"), number -> new QueueMachine());
    }

    private ReplicatedQueue queue(Route route, int member) {
        return new ReplicatedQueue(members.handle(route, member), members::newTimer);
    }

    private long offer(ReplicatedQueue queue) {
        return members.await(queue.offerAsync(new byte[1]));
    }

    private static List<Long> takenIds(List<CompletableFuture<Optional<QueueItem>>> takers) {
        return takers.stream()
                .filter(CompletableFuture::isDone)
                .map(taker -> taker.join().orElseThrow().id())
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void waitingWritesNothingAndEachOfferCostsOneTake(Route route) {
        ReplicatedQueue queue = queue(route, 1);
        members.await(queue.takeAsync(SECOND)); // opens the session
        members.runFor(200);
        long lastIndex = members.lastIndex();
        List<CompletableFuture<Optional<QueueItem>>> takers = Stream.generate(() -> queue.takeAsync(FOREVER, FOREVER))
                .limit(20)
                .toList();
        CompletableFuture<Optional<QueueItem>> timed = queue.takeAsync(FOREVER, SECOND);
        members.runFor(990);
        assertThat(timed).isNotDone();
        members.runFor(10_000);
        assertThat(timed).isCompletedWithValue(Optional.empty());
        assertThat(members.lastIndex()).isEqualTo(lastIndex);

        List<Long> ids = new ArrayList<>();
        for (int burst : new int[] {1, 1, 5, 13}) {
            for (int i = 0; i < burst; i++) {
                CompletableFuture<?> unused = queue.offerAsync(new byte[1]).thenAccept(ids::add);
            }
            members.runFor(300);
            assertThat(takenIds(takers)).containsExactlyInAnyOrderElementsOf(ids);
            assertThat(members.lastIndex()).isEqualTo(lastIndex + 2L * ids.size());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTakerThatLosesAnItemToAnotherKeepsWaiting(Route route) {
        List<CompletableFuture<Optional<QueueItem>>> takers = Stream.of(0, 1, 2)
                .map(member -> queue(route, member).takeAsync(FOREVER, FOREVER))
                .toList();
        ReplicatedQueue queue = queue(route, 0);
        List<Long> ids = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            members.runFor(300);
            ids.add(offer(queue));
            members.runFor(300);
            assertThat(takenIds(takers)).containsExactlyInAnyOrderElementsOf(ids);
        }
    }

    @ParameterizedTest
    @EnumSource
    void anExpiredLeaseADelayAndARequeueEachWakeATakerInAnIdleCluster(Route route) {
        ReplicatedQueue queue = queue(route, 1);
        members.await(queue.limitDeliveriesAsync(3));
        long id = offer(queue);
        assertThat(members.await(queue.takeAsync(SECOND, Duration.ZERO))).isPresent();
        QueueItem second = takeAfterASecond(queue);
        members.await(queue.giveBackAsync(second.token(), SECOND));
        assertThat(takeAfterASecond(queue).takes()).isEqualTo(3);

        CompletableFuture<Optional<QueueItem>> waiting = queue.takeAsync(FOREVER, FOREVER);
        members.runFor(3_000);
        assertThat(waiting).isNotDone();
        assertThat(members.await(queue.deadLettersAsync(0, 10)))
                .extracting(QueueItem::id)
                .containsExactly(id);
        assertThat(members.await(queue.requeueAsync(id))).isTrue();
        assertThat(members.await(waiting).map(QueueItem::takes)).contains(1L);
    }

    private QueueItem takeAfterASecond(ReplicatedQueue queue) {
        CompletableFuture<Optional<QueueItem>> waiting = queue.takeAsync(SECOND, FOREVER);
        members.runFor(850);
        assertThat(waiting).isNotDone();
        long beginNanos = members.nowNanos();
        QueueItem item = members.await(waiting).orElseThrow();
        assertThat(Duration.ofNanos(members.nowNanos() - beginNanos)).isLessThan(Duration.ofMillis(400));
        return item;
    }

    @ParameterizedTest
    @EnumSource
    void anItemTakenForACancelledCallGoesToTheNextTakerUncounted(Route route) {
        ReplicatedQueue queue = queue(route, 1);
        members.await(queue.limitDeliveriesAsync(1));
        long id = offer(queue);
        CompletableFuture<Optional<QueueItem>> cancelled = queue.takeAsync(FOREVER, FOREVER);
        members.runUntil(() -> members.lastIndex() > id, "the take is in the log");
        assertThat(cancelled.cancel(false)).isTrue();
        assertThat(members.await(queue.takeAsync(FOREVER, FOREVER)).map(QueueItem::takes))
                .contains(1L);
    }

    @ParameterizedTest
    @MethodSource("dev.pando.recipes.ThreeMembers#seeds")
    void noItemIsLostOrDeliveredTooOftenWhileMembersCrash(long seed) {
        members = cluster(seed);
        ReplicatedQueue client = queue(Route.CLIENT, 0);
        members.await(client.limitDeliveriesAsync(2));
        List<QueueItem> delivered = new ArrayList<>();
        List<Long> offered = new ArrayList<>();
        Set<Long> finished = new TreeSet<>();
        members.run(500, (member, random) -> {
            ReplicatedQueue queue = random.nextBoolean()
                    ? client
                    : new ReplicatedQueue(member.machine(ReplicatedQueue.type("q")), members::newTimer);
            if (random.nextInt(3) == 0) {
                return new Submitted<>(0, queue.offerAsync(new byte[20]).thenApply(offered::add));
            }
            int fate = random.nextInt(3);
            Duration delay = Duration.ofMillis(random.nextInt(500));
            return new Submitted<>(
                    0, queue.takeAsync(SECOND, Duration.ofSeconds(5)).thenApply(taken -> {
                        taken.ifPresent(item -> {
                            delivered.add(item);
                            if (fate == 0) {
                                finished.add(item.id());
                                CompletableFuture<?> unused = queue.doneAsync(item.token());
                            } else if (fate == 1) {
                                CompletableFuture<?> unused = queue.giveBackAsync(item.token(), delay);
                            }
                        });
                        return taken.isPresent();
                    }));
        });
        assertThat(delivered).hasSizeGreaterThan(100).allMatch(item -> item.takes() <= 2);
        assertThat(delivered).extracting(item -> item.id() + " " + item.takes()).doesNotHaveDuplicates();
        members.sameOnAll();

        List<QueueItem> dead = members.await(client.deadLettersAsync(0, 1_000));
        assertThat(dead).isNotEmpty().allMatch(item -> item.takes() == 2);
        Set<Long> accounted = new TreeSet<>(finished);
        dead.forEach(item -> accounted.add(item.id()));
        for (Optional<QueueItem> left = members.await(client.takeAsync(FOREVER));
                left.isPresent();
                left = members.await(client.takeAsync(FOREVER))) {
            accounted.add(left.get().id());
        }
        assertThat(accounted).containsAll(offered);
    }
}
