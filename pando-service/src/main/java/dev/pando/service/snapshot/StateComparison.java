package dev.pando.service.snapshot;

import dev.pando.service.values.Property;
import dev.pando.service.values.Types;
import java.io.IOException;
import java.text.Collator;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/** Compares a state with the result of its {@link TrialRestore}, and fails at the first difference. Not thread-safe. */
final class StateComparison {
    static final String KEEP_THE_ORDER = "Create a collection as the constructor without parameters does, and do not"
            + " change the sort key or hash code of an element while a collection holds it.";

    private final TrialRestore trial;
    private final UnsavedParts unsaved;

    /** What each shared value was compared with. */
    private final IdentityHashMap<Object, Object> compared = new IdentityHashMap<>();

    /** The key sets of the state's maps; null until they are needed. */
    private @Nullable Set<Object> keySets;

    private @Nullable Property field;

    private StateComparison(TrialRestore trial) {
        this.trial = trial;
        this.unsaved = new UnsavedParts(trial.copies);
    }

    static void requireSame(Object state, @Nullable Object restored, TrialRestore trial) throws IOException {
        StateComparison comparison = new StateComparison(trial);
        comparison.compare(state, restored);
        Property unproven = comparison.unsaved.fieldWithUnprovenOrder();
        if (unproven != null) {
            throw otherComparator(unproven);
        }
    }

    private void compare(@Nullable Object original, @Nullable Object restored) throws IOException {
        if (original == restored) {
            return;
        }
        if (original == null || restored == null) {
            throw otherValue();
        }
        if (trial.shared.contains(original)) {
            Object earlier = compared.put(original, restored);
            if (earlier == restored) {
                return;
            }
            if (earlier != null && canChange(original)) {
                throw failure("shares an object with another field, but a record's constructor would copy that object"
                        + " at a restore. Keep the object in one place.");
            }
        }
        Class<?> type = original.getClass();
        if (field != null && Containers.isContainer(original) && Containers.isContainer(restored)) {
            compareContainers(original, restored);
        } else if (original instanceof Object[] array && restored instanceof Object[] other) {
            compareInOrder(Arrays.asList(array), Arrays.asList(other));
        } else if (type != restored.getClass()) {
            throw otherValue();
        } else if (original instanceof Optional<?> optional) {
            compare(optional.orElse(null), ((Optional<?>) restored).orElse(null));
        } else if (Values.isHolder(type)) {
            compare(Values.contentOfHolder(original), Values.contentOfHolder(restored));
        } else if (!Types.isOfJdk(type) && !(original instanceof Enum)) {
            compareFields(original, restored);
        } else if (!Objects.deepEquals(original, restored)) {
            throw otherValue();
        }
    }

    /** The trial gives each record its own copy of a byte array, so it cannot tell whether one stays shared. */
    private static boolean canChange(Object value) {
        return !(value instanceof Record || value instanceof byte[] || ContainerShape.hasFixedSize(value));
    }

    private void compareFields(Object original, Object restored) throws IOException {
        Property outer = field;
        for (Property property : Values.readableFieldsOf(original.getClass())) {
            field = property;
            if (!property.field().isSynthetic()) {
                compare(property.read(original), property.read(restored));
                continue;
            }
            boolean isAlike = unsaved.compare(property.read(original), property.read(restored), property, null);
            if (!isAlike) {
                throw failure("is a captured variable or a Kotlin delegate. A snapshot does not hold it, and it differs"
                        + " from that of a new instance. Keep its data in a field that the class declares.");
            }
        }
        field = outer;
    }

    @SuppressWarnings("ReferenceEquality")
    private void compareContainers(Object original, Object restored) throws IOException {
        Collection<?> keys = Containers.keysOf(original);
        if (keys.size() != Containers.keysOf(restored).size()) {
            throw otherValue();
        }
        compareSettings(original, restored);
        if (!Containers.isOrdered(restored) || !Containers.isOrdered(original)) {
            compareByKey(original, restored);
            return;
        }
        if (trial.copies.get(original) == restored) {
            requireSameOrder(keys, Containers.keysOf(restored));
        }
        compareInOrder(keys, Containers.keysOf(restored));
        if (original instanceof Map<?, ?> map) {
            compareInOrder(map.values(), ((Map<?, ?>) restored).values());
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void compareSettings(Object original, Object restored) throws IOException {
        Property owner = Objects.requireNonNull(field);
        Object backing = Containers.backingOf(original);
        if (backing != original && isLostByCopy(backing, Containers.backingOf(restored))) {
            throw failure(ContainerShape.IS_A_VIEW);
        }
        boolean hasSameComparator = unsaved.compare(
                Containers.comparatorOf(original),
                Containers.comparatorOf(restored),
                owner,
                Containers.keysOf(original));
        if (!hasSameComparator) {
            throw otherComparator(owner);
        }
        if (!Containers.findsItsKeys(original)) {
            throw failure("holds an element whose hash code has changed. Remove an element before you change it.");
        }
        if (Containers.hasAccessOrder(original) != Containers.hasAccessOrder(restored)) {
            throw failure("would have another access order after a restore. Create the map in the initializer of its"
                    + " own field, in a class that is not a record.");
        }
        if (original instanceof BlockingQueue<?> queue
                && queue.remainingCapacity() != ((BlockingQueue<?>) restored).remainingCapacity()) {
            throw failure("would have another capacity after a restore. Keep the limit in a field instead.");
        }
        if (original.getClass() == restored.getClass()) {
            compareFields(original, restored); // an anonymous subclass may have captured variables
        }
    }

    /** A view is restored as a copy, which neither follows later changes nor finds keys in another spelling. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isLostByCopy(Object backing, Object restoredBacking) {
        Object comparator = Containers.comparatorOf(backing);
        boolean isLenient = comparator == String.CASE_INSENSITIVE_ORDER || comparator instanceof Collator;
        if (isLenient && Containers.comparatorOf(restoredBacking) == null) {
            return true;
        }
        if (trial.copies.containsKey(backing)) {
            return canChange(backing);
        }
        return backing instanceof Set
                && backing.getClass().isMemberClass()
                && keySets().contains(backing);
    }

    /** A map returns the same key set at each call. */
    private Set<Object> keySets() {
        if (keySets == null) {
            keySets = Collections.newSetFromMap(new IdentityHashMap<>());
            trial.copies.keySet().stream()
                    .filter(value -> value instanceof Map && canChange(value))
                    .map(Containers::keysOf)
                    .forEach(keySets::add);
        }
        return keySets;
    }

    @SuppressWarnings("ReferenceEquality")
    private void requireSameOrder(Collection<?> original, Collection<?> restored) throws IOException {
        Iterator<?> others = restored.iterator();
        for (Object element : original) {
            Object other = others.next();
            boolean isInPlace = element == other
                    || trial.copies.get(element) == other
                    || element instanceof Optional
                    || Objects.equals(element, other);
            if (!isInPlace) {
                throw failure("would have another order after a restore. " + KEEP_THE_ORDER);
            }
        }
    }

    private void compareInOrder(Collection<?> original, Collection<?> restored) throws IOException {
        if (original.size() != restored.size()) {
            throw otherValue();
        }
        Iterator<?> others = restored.iterator();
        for (Object element : original) {
            compare(element, others.next());
        }
    }

    private void compareByKey(Object original, Object restored) throws IOException {
        Iterator<?> values = original instanceof Map<?, ?> map ? map.values().iterator() : null;
        for (Object key : Containers.keysOf(original)) {
            Object restoredKey = trial.copyOf(key);
            compare(key, restoredKey);
            if (!Containers.keysOf(restored).contains(restoredKey)) {
                throw otherValue();
            }
            if (values != null) {
                compare(values.next(), ((Map<?, ?>) restored).get(restoredKey));
            }
        }
    }

    private IOException otherValue() {
        return failure("would have another value after a restore. A record's constructor runs again at a restore, and"
                + " must then leave the components as they are.");
    }

    private static IOException otherComparator(Property field) {
        return TrialRestore.cannotHold(
                field,
                "has a comparator that may differ from the one that a restore would create. Keep the comparator in one"
                        + " constant. If its order varies, let it read other fields through 'this'. If it has a cache, make"
                        + " that transient.");
    }

    private IOException failure(String problem) {
        return TrialRestore.cannotHold(field, problem);
    }
}
