package dev.pando.testkit.oracle;

import dev.pando.testkit.oracle.Operation.CompareAndSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * A history of random clients on a map that applies one operation at a time. Each call is invoked, applied and
 * completed at separate times. Some calls fail, and some get no response and are applied later or never. With faults, a
 * read may return a wrong value, an applied write may be lost, a failed write may take effect, and a compare-and-set
 * may ignore the current value.
 */
final class RandomHistory {
    /**
     * @param clients the number of clients, each with at most one open call besides its abandoned ones
     * @param percentLost the share of calls that get no response
     * @param percentFaulty the share of calls that misbehave; 0 for a linearizable history
     * @param percentSets the share of calls that are compare-and-sets, at most 50; half of all calls are reads
     */
    record Shape(int calls, int keys, int clients, int percentLost, int percentFaulty, int percentSets) {
        Shape(int calls, int keys, int clients, int percentLost, int percentFaulty) {
            this(calls, keys, clients, percentLost, percentFaulty, 0);
        }
    }

    private enum Phase {
        INVOKED,
        APPLIED
    }

    private static final class Open {
        final long id;
        final int slot;
        final Operation operation;
        Phase phase = Phase.INVOKED;
        Result result = new Result.Found(Operation.ABSENT);

        Open(long id, int slot, Operation operation) {
            this.id = id;
            this.slot = slot;
            this.operation = operation;
        }
    }

    final History history = new History();
    final List<CommittedWrite> log = new ArrayList<>();

    private final Shape shape;
    private final SplittableRandom random;
    private final Map<String, Long> map = new HashMap<>();
    private final List<Open> open = new ArrayList<>();

    /** Calls that their clients have abandoned, but that are still in flight. */
    private final List<Open> lost = new ArrayList<>();

    /** The client in each slot. A new client replaces one that abandons a call. */
    private final int[] clients;

    private final boolean[] busy;
    private int nextClient;
    private long nowNanos;
    private long nextValue = 1;

    RandomHistory(Shape shape, long seed) {
        this.shape = shape;
        random = new SplittableRandom(seed);
        clients = new int[shape.clients()];
        busy = new boolean[shape.clients()];
        for (int slot = 0; slot < clients.length; slot++) {
            clients[slot] = nextClient++;
        }
        while (history.calls().size() < shape.calls() || !open.isEmpty()) {
            step();
        }
    }

    private void step() {
        nowNanos += random.nextInt(2);
        int slot = random.nextInt(clients.length);
        if (!busy[slot] && history.calls().size() < shape.calls()) {
            invoke(slot);
        } else if (!lost.isEmpty() && random.nextInt(8) == 0) {
            apply(lost.remove(random.nextInt(lost.size())));
        } else if (!open.isEmpty()) {
            advance(open.get(random.nextInt(open.size())));
        }
    }

    private void invoke(int slot) {
        Operation operation = operation("k" + random.nextInt(shape.keys()));
        Open call = new Open(history.invoke(clients[slot], operation, nowNanos), slot, operation);
        open.add(call);
        busy[slot] = true;
        if (operation instanceof CompareAndSet && chance(80)) {
            apply(call); // while the key still holds the expected value
        }
    }

    private Operation operation(String key) {
        if (random.nextBoolean()) {
            return new Operation.Read(key);
        }
        if (shape.percentSets() == 0 || random.nextInt(50) >= shape.percentSets()) {
            return new Operation.Write(key, nextValue++);
        }
        long expected = chance(80) ? held(key) : random.nextLong(nextValue);
        return new CompareAndSet(key, expected, nextValue++);
    }

    private long held(String key) {
        return map.getOrDefault(key, Operation.ABSENT);
    }

    private void advance(Open call) {
        if (chance(shape.percentLost() / 2)) {
            abandon(call);
        } else if (call.phase == Phase.APPLIED) {
            respond(call);
            close(call);
        } else if (chance(5)) {
            history.failed(call.id);
            close(call);
            if (isFaulty()) {
                apply(call);
            }
        } else {
            apply(call);
        }
    }

    private void respond(Open call) {
        if (call.operation instanceof CompareAndSet && call.result instanceof Result.Found && chance(20)) {
            history.failed(call.id); // the client does not learn the key's value
        } else {
            history.completed(call.id, nowNanos, call.result);
        }
    }

    private void abandon(Open call) {
        history.unknown(call.id);
        clients[call.slot] = nextClient++;
        close(call);
        if (call.phase == Phase.INVOKED && random.nextBoolean()) {
            lost.add(call);
        }
    }

    private void close(Open call) {
        open.remove(call);
        busy[call.slot] = false;
    }

    private void apply(Open call) {
        call.phase = Phase.APPLIED;
        String key = call.operation.key();
        if (call.operation instanceof Operation.Write write) {
            CommittedWrite entry = new CommittedWrite(2 * log.size() + 1, 1, write.value());
            call.result = new Result.Written(entry.index(), entry.term());
            if (!isFaulty()) {
                log.add(entry);
                map.put(key, write.value());
            }
        } else if (call.operation instanceof CompareAndSet set) {
            apply(call, set);
        } else {
            long value = isFaulty() ? random.nextLong(nextValue + 1) : held(key);
            call.result = new Result.Found(value);
        }
    }

    /** A compare-and-set enters the log whether or not it succeeds. */
    private void apply(Open call, CompareAndSet set) {
        CommittedWrite entry = new CommittedWrite(2 * log.size() + 1, 1, set.value());
        log.add(entry);
        if ((held(set.key()) == set.expected()) != isFaulty()) {
            call.result = new Result.Written(entry.index(), entry.term());
            map.put(set.key(), set.value());
        } else {
            long found = isFaulty() ? random.nextLong(nextValue + 1) : held(set.key());
            call.result = new Result.Found(found == set.expected() ? set.value() : found);
        }
    }

    private boolean isFaulty() {
        return chance(shape.percentFaulty());
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
