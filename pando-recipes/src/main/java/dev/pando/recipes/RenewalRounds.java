package dev.pando.recipes;

import dev.pando.Machine;
import dev.pando.recipes.thread.LeaseTimer;
import java.lang.ref.WeakReference;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;

/**
 * A process that holds many locks would need a command for each renewal of each lease. This class groups the renewals
 * of one lock table into <i>rounds</i>, which a {@link RenewalSender} sends together.
 *
 * <p>Each lock's {@link LeaseRenewer} calls {@link #join} with the delay until its next renewal. It joins an existing
 * round that is due in the second half of that delay, and otherwise starts a round. No renewal is ever postponed.
 *
 * <p>A round has no timer. Each renewer sets its own, and the first timer to fire sends the round. Thread-safe.
 */
final class RenewalRounds {
    /**
     * The instances by member or client, and then by table. An instance refers to its member or client, so a strong
     * value would keep the weak key alive. Guarded by itself.
     */
    private static final Map<Object, Map<String, WeakReference<RenewalRounds>>> SHARED = new WeakHashMap<>();

    private final RenewalSender sender;

    // Guarded by this.

    /**
     * The rounds by due time. Times are compared by their difference, as nanosecond clocks require. No round is empty.
     */
    private final NavigableMap<Long, Set<LeaseRenewer>> rounds = new TreeMap<>((a, b) -> Long.signum(a - b));

    private final Map<LeaseRenewer, Long> dueTimes = new LinkedHashMap<>();

    RenewalRounds(Machine<LockCommand, LockCommand.Result> machine) {
        this.sender = new RenewalSender(machine);
    }

    /** Returns the rounds that all handles of a member or client share for a table. */
    static RenewalRounds sharedBy(Object memberOrClient, Machine<LockCommand, LockCommand.Result> machine) {
        String table = machine.type().name();
        synchronized (SHARED) {
            Map<String, WeakReference<RenewalRounds>> tables =
                    SHARED.computeIfAbsent(memberOrClient, key -> new TreeMap<>());
            WeakReference<RenewalRounds> reference = tables.get(table);
            RenewalRounds shared = reference == null ? null : reference.get();
            if (shared == null) {
                shared = new RenewalRounds(machine);
                tables.put(table, new WeakReference<>(shared));
            }
            return shared;
        }
    }

    /** Schedules a renewer's next renewal, after this delay at the latest. */
    synchronized void join(LeaseRenewer renewer, long delayNanos, LeaseTimer timer) {
        long nowNanos = timer.nanoTime();
        long dueNanos = chooseDueTime(nowNanos, delayNanos);
        rounds.computeIfAbsent(dueNanos, key -> new LinkedHashSet<>()).add(renewer);
        dueTimes.put(renewer, dueNanos);
        timer.promptlyAfter(dueNanos - nowNanos, () -> send(dueNanos, timer.nanoTime()));
    }

    private long chooseDueTime(long nowNanos, long delayNanos) {
        long earliestNanos = nowNanos + delayNanos / 2;
        long latestNanos = nowNanos + delayNanos;
        Long nextRoundNanos = rounds.ceilingKey(earliestNanos);
        if (nextRoundNanos != null && nextRoundNanos - latestNanos <= 0) {
            return nextRoundNanos;
        }
        return latestNanos;
    }

    synchronized void leave(LeaseRenewer renewer) {
        Long dueNanos = dueTimes.remove(renewer);
        Set<LeaseRenewer> round = dueNanos == null ? null : rounds.get(dueNanos);
        if (round == null) {
            return;
        }
        round.remove(renewer);
        if (round.isEmpty()) {
            rounds.remove(dueNanos);
        }
    }

    /** Removes a round and returns its renewers. Returns none if another timer has already taken the round. */
    private synchronized List<LeaseRenewer> take(long dueNanos) {
        List<LeaseRenewer> round = List.copyOf(rounds.getOrDefault(dueNanos, Set.of()));
        round.forEach(this::leave);
        return round;
    }

    private void send(long dueNanos, long nowNanos) {
        List<LeaseRenewer> round = take(dueNanos);
        if (round.isEmpty()) {
            return;
        }
        List<CompletableFuture<Boolean>> responses =
                sender.send(round.stream().map(LeaseRenewer::renewal).toList(), nowNanos);
        for (int i = 0; i < round.size(); i++) {
            round.get(i).onSent(nowNanos, responses.get(i));
        }
    }
}
