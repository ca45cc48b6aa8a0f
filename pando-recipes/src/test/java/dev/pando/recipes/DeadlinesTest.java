package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The state machines' timers, called as the runtime calls them. */
final class DeadlinesTest {
    private final List<String> changes = new ArrayList<>();

    private MapMachine map() {
        return new MapMachine(new MapWatch() {
            @Override
            public void changed(String key, Optional<MapValue> value) {
                changes.add(key + (value.isPresent() ? " set" : " gone"));
            }

            @Override
            public void replaced() {}
        });
    }

    private static MapCommand put(String key, long ttlMs) {
        return new MapCommand.Put(key, new byte[0], MapCommand.ANY, ttlMs);
    }

    @Test
    void keysExpireInOrderWithoutACommand() {
        MapMachine map = map();
        map.apply(new ScriptedContext(1, 10), put("endless", Long.MAX_VALUE));
        assertThat(map.nextDeadlineMs()).isEqualTo(StateMachine.NO_DEADLINE);
        map.apply(new ScriptedContext(2, 10), put("c", 5));
        map.apply(new ScriptedContext(3, 10), put("b", 20));
        map.apply(new ScriptedContext(4, 10), put("a", 20));
        assertThat(map.nextDeadlineMs()).isEqualTo(15);
        map.apply(new ScriptedContext(5, 10), put("c", 21));
        assertThat(map.nextDeadlineMs()).isEqualTo(30);
        changes.clear();
        map.onDeadline(new ScriptedContext(6, 30));
        assertThat(changes).containsExactly("a gone", "b gone");
        assertThat(map.nextDeadlineMs()).isEqualTo(31);
    }

    @Test
    void aLockExpiresWithoutACommand() {
        LockMachine locks = new LockMachine();
        locks.apply(new ScriptedContext(1, 10), new LockCommand.TryLock("lock", "ann", 5));
        locks.apply(new ScriptedContext(2, 12), new LockCommand.Renew("lock", 1, 5));
        assertThat(locks.nextDeadlineMs()).isEqualTo(17);
        locks.onDeadline(new ScriptedContext(3, 17));
        assertThat(locks.query(new LockCommand.Lookup("lock"))).isEqualTo(new LockCommand.Result(false, null));
        assertThat(locks.nextDeadlineMs()).isEqualTo(StateMachine.NO_DEADLINE);
    }

    @Test
    void aQueueLeaseExpiresWithoutACommand() {
        QueueMachine queue = new QueueMachine();
        queue.apply(new ScriptedContext(1, 10), new QueueCommand.Offer(new byte[0]));
        queue.apply(new ScriptedContext(2, 10), new QueueCommand.Take(5));
        assertThat(queue.nextDeadlineMs()).isEqualTo(15);
        queue.onDeadline(new ScriptedContext(3, 15));
        assertThat(queue.nextDeadlineMs()).isEqualTo(StateMachine.NO_DEADLINE);
        // The format, one item, its id, its length, one take, no token and no deadline.
        assertThat(Twins.bytes(queue)).containsExactly(1, 1, 1, 0, 1, 0, 0);
    }
}
