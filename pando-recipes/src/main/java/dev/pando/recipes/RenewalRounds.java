package dev.pando.recipes;

import dev.pando.Machine;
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
 * Groups the renewals of one lock table into rounds, which a {@link RenewalSender} sends together. A renewal joins an
 * existing round if that shortens its delay by at most half, and otherwise starts a round. No renewal is ever postponed.
 *
 * <p>A round has no timer. Each participant sets its own, and the first one to fire sends the round. Thread-safe.
 */
final class RenewalRounds {
    /** By member or client, and by table. The values are weak because they refer to their keys. Guarded by itself. */
    private static final Map<Object, Map<String, WeakReference<RenewalRounds>>> SHARED = new WeakHashMap<>();

    private final RenewalSender sender;

    // Guarded by this.

    /** By due time, on the timers' clock. No round is empty. */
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
            WeakReference<RenewalRounds> known = tables.get(table);
            RenewalRounds shared = known == null ? null : known.get();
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
        long latestNanos = nowNanos + delayNanos;
        Long existing = rounds.ceilingKey(nowNanos + delayNanos / 2);
        long dueNanos = existing != null && existing - latestNanos <= 0 ? existing : latestNanos;
        rounds.computeIfAbsent(dueNanos, key -> new LinkedHashSet<>()).add(renewer);
        dueTimes.put(renewer, dueNanos);
        timer.promptlyAfter(dueNanos - nowNanos, () -> send(dueNanos, timer.nanoTime()));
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
