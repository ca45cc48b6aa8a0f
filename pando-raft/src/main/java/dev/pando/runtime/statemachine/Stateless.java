package dev.pando.runtime.statemachine;

import dev.pando.MachineType;
import dev.pando.QueryType;
import dev.pando.StateMachine;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A factory must not return a state machine instance that has already applied entries; see {@link InstanceRecord}. The
 * exception is an instance that no entry can change, which is as good as a new one.
 *
 * <p>This class recognizes such an instance by two tests. All fields that it reaches must be final. Its snapshot must
 * be empty too, because it could keep state in another class's static fields. In any doubt, the instance counts as
 * having state. Runs on the thread that has called the factory.
 */
final class Stateless {
    /** Types whose fields are inaccessible, or hold no replicated state. */
    private static final List<Class<?>> CONSTANTS = List.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            Duration.class,
            Logger.class,
            MachineType.class,
            QueryType.class);

    private Stateless() {}

    static boolean isProven(StateMachine<?, ?> machine, String name, CallTracker calls) {
        try {
            Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
            boolean hasOnlyFinalFields = isImmutable(machine, seen);
            if (!hasOnlyFinalFields) {
                return false;
            }
            Probe probe = new Probe();
            calls.run(name, MachineCall.SNAPSHOT, () -> machine.snapshot(probe));
            return !probe.isWritten;
        } catch (Exception | Error e) {
            HostedMachine.rethrowFatal(e);
            return false;
        }
    }

    private static boolean isImmutable(@Nullable Object value, Set<Object> seen) throws IllegalAccessException {
        if (value == null || seen.contains(value) || CONSTANTS.stream().anyMatch(type -> type.isInstance(value))) {
            return true;
        }
        seen.add(value);
        for (Class<?> type = value.getClass(); type != null && type != Enum.class; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!isConstant(field, value, seen)) {
                    return false;
                }
            }
        }
        return !value.getClass().isArray(); // an array has no fields, but its elements can change
    }

    private static boolean isConstant(Field field, Object owner, Set<Object> seen) throws IllegalAccessException {
        if (field.isSynthetic() && Modifier.isStatic(field.getModifiers())) {
            return true; // an enum's values, or the counters of a coverage tool
        }
        boolean isReadable = field.trySetAccessible();
        return isReadable && Modifier.isFinal(field.getModifiers()) && isImmutable(field.get(owner), seen);
    }

    /** Ends a snapshot at its first byte. */
    private static final class Probe extends OutputStream {
        private boolean isWritten;

        @Override
        public void write(int data) throws IOException {
            isWritten = true;
            throw new IOException("The snapshot is not empty.");
        }
    }
}
