package dev.pando.service;

import dev.pando.CommandRejectedException;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.EffectChain;
import dev.pando.service.transactional.TransactionalMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Drives a service's state machine as its leader would, without a member or a log. A batch <i>evaluates</i> commands,
 * which runs their handlers, and then applies the resulting {@link Effect}s. Outbox deliveries run within the batch.
 */
final class DrivenService {
    final TestLeader leader;

    private final Service service;
    private final OpenTables tables;
    private final TransactionalMachine<?, ?> machine;

    /** When the next batch is due, in replicated time. */
    long dueMs;

    int batches;

    DrivenService(Handlers<Transaction, ReadTransaction> handlers, OpenTables tables, TestLeader leader) {
        this.leader = leader;
        this.service = handlers.service();
        this.tables = tables;
        this.machine = new TransactionalMachine<>(
                handlers.set(), tables.store, /* declaredVersion= */ 0, /* timeoutNanos= */ Long.MAX_VALUE);
    }

    /** Evaluates and applies a batch, and returns the failures of its commands. */
    List<String> batch(Command<?>... commands) {
        evaluate(commands);
        List<String> failures = new ArrayList<>();
        for (byte[] effect : leader.effects) {
            try {
                machine.applyEffect(leader, ByteBuffer.wrap(effect));
            } catch (CommandRejectedException e) {
                failures.add(e.getMessage());
            }
        }
        machine.endBatch();
        tables.peers().forEach(this::replicateTo);
        return failures;
    }

    private void replicateTo(OpenTables peer) {
        for (byte[] encoded : leader.effects) {
            Effect effect = EffectChain.decode(ByteBuffer.wrap(encoded));
            if (effect.changes().length > 0) {
                peer.store.apply(effect.changes(), effect.dateMs());
            }
        }
        peer.store.endBatch();
    }

    /** Evaluates a batch that is never appended. */
    void evaluate(Command<?>... commands) {
        batches++;
        leader.effects.clear();
        machine.begin(leader);
        for (Command<?> command : commands) {
            leader.effects.add(
                    machine.evaluate(service.definition().type().commands().encode(command), 1));
        }
        dueMs = machine.end();
    }

    String strandedWork() {
        return machine.findStrandedWork();
    }

    /** Advances the replicated time and the date, and runs each batch that becomes due. */
    void pass(Duration time) {
        long endMs = leader.timeMs + time.toMillis();
        while (dueMs <= endMs) {
            advanceTo(Math.max(dueMs, leader.timeMs));
            batch();
        }
        advanceTo(endMs);
    }

    private void advanceTo(long timeMs) {
        leader.dateMs += timeMs - leader.timeMs;
        leader.timeMs = timeMs;
    }
}
