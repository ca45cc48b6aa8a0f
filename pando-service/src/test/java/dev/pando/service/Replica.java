package dev.pando.service;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Machine;
import dev.pando.MachineContext;
import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.service.calls.MachineClient;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.replay.HeapMachine;
import dev.pando.service.replay.ServiceMachine;
import dev.pando.service.replay.StoreMachine;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Runs a service's state machine without a member, at a replicated time that the test sets. */
final class Replica implements AutoCloseable {
    final ServiceMachine<?, ?> machine;

    private long timeMs;

    record Context(long index, long timeMs, int version, RandomGenerator random) implements CommandContext {
        static Context at(long timeMs, int version) {
            return new Context(1, timeMs, version, new SplittableRandom(0));
        }
    }

    private record Directory(Path directory, Optional<String> group) implements MachineContext {}

    /** @param directory used only by handlers on RocksDB */
    @SuppressWarnings("unchecked") // the tests have no other store
    Replica(Handlers<?, ?> handlers, Path directory) {
        machine = handlers.machine().hasDirectory()
                ? StoreMachine.open(
                        (HandlerSet<RocksBatch, RocksReader>) handlers.set(),
                        RocksStore::new,
                        new Directory(directory, Optional.empty()))
                : (ServiceMachine<?, ?>) handlers.machine().factory().get();
    }

    /** Returns a handle whose {@code submit} passes the command and its outcome through their codecs. */
    @SuppressWarnings("unchecked") // the proxy takes commands and returns outcomes
    ServiceClient client(Service service) {
        Object handle = Proxy.newProxyInstance(
                Machine.class.getClassLoader(),
                new Class<?>[] {Machine.class},
                (proxy, method, arguments) ->
                        method.getName().equals("submit") ? apply(service, (Command<?>) arguments[0]) : null);
        return new MachineClient(service.definition(), (Machine<Command<?>, ServiceOutcome>) handle);
    }

    private ServiceOutcome apply(Service service, Command<?> command) {
        ServiceOutcome outcome = machine.apply(
                Context.at(timeMs, 0), copy(service.definition().type().commands(), command));
        return copy(service.definition().type().results(), outcome);
    }

    private static <T> T copy(Codec<T> codec, T value) {
        return codec.decode(codec.encode(value));
    }

    /** Sets the time, and runs one deadline if any is due. */
    void advanceTo(long nowMs) {
        timeMs = nowMs;
        if (machine.nextDeadlineMs() <= nowMs) {
            machine.onDeadline(Context.at(nowMs, 0));
        }
    }

    @Override
    public void close() {
        if (machine instanceof StoreMachine<?, ?> stored) {
            stored.close();
        } else {
            ((HeapMachine<?>) machine).close();
        }
    }
}
