package dev.pando.internal.command;

import dev.pando.AccessDeniedException;
import dev.pando.ClosedException;
import dev.pando.ClusterReplacedException;
import dev.pando.CommandRejectedException;
import dev.pando.CompactedException;
import dev.pando.EntryTooLargeException;
import dev.pando.GroupExistsException;
import dev.pando.HandlerFailedException;
import dev.pando.InterruptedOperationException;
import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.QueryFailedException;
import dev.pando.RaftException;
import dev.pando.RemovedException;
import dev.pando.StaleRosterException;
import dev.pando.StartException;
import dev.pando.StorageFailedException;
import dev.pando.UnknownGroupException;
import dev.pando.internal.Failures;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.time.DateTimeException;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns what a query or a codec throws into the exception for its caller, and carries that exception to a client. A
 * client recreates only the classes listed here: it never loads a class by a received name. Stateless.
 */
public final class QueryFailures {
    /** Messages are truncated to this length, which fits a packet's text field in any script. */
    private static final int MAX_MESSAGE_CHARS = 20_000;

    /** Creates an exception from the message and log index of the original. */
    private interface Factory {
        RuntimeException create(@Nullable String message, long index);
    }

    private static final Map<String, Factory> BY_CLASS_NAME = Map.ofEntries(
            jdk(ArithmeticException.class, ArithmeticException::new),
            jdk(ArrayIndexOutOfBoundsException.class, ArrayIndexOutOfBoundsException::new),
            jdk(ArrayStoreException.class, ArrayStoreException::new),
            jdk(ClassCastException.class, ClassCastException::new),
            jdk(ConcurrentModificationException.class, ConcurrentModificationException::new),
            jdk(DateTimeException.class, DateTimeException::new),
            jdk(IllegalArgumentException.class, IllegalArgumentException::new),
            jdk(IllegalStateException.class, IllegalStateException::new),
            jdk(IndexOutOfBoundsException.class, IndexOutOfBoundsException::new),
            jdk(NegativeArraySizeException.class, NegativeArraySizeException::new),
            jdk(NoSuchElementException.class, NoSuchElementException::new),
            jdk(NullPointerException.class, NullPointerException::new),
            jdk(NumberFormatException.class, NumberFormatException::new),
            jdk(RuntimeException.class, RuntimeException::new),
            jdk(SecurityException.class, SecurityException::new),
            jdk(StringIndexOutOfBoundsException.class, StringIndexOutOfBoundsException::new),
            jdk(UnsupportedOperationException.class, UnsupportedOperationException::new),
            jdk(BufferOverflowException.class, message -> new BufferOverflowException()),
            jdk(BufferUnderflowException.class, message -> new BufferUnderflowException()),
            jdk(UncheckedIOException.class, message -> new UncheckedIOException(message, new IOException(message))),
            pando(AccessDeniedException.class, (message, index) -> new AccessDeniedException(message)),
            pando(ClosedException.class, (message, index) -> new ClosedException(message)),
            pando(CommandRejectedException.class, (message, index) -> new CommandRejectedException(message)),
            pando(EntryTooLargeException.class, (message, index) -> new EntryTooLargeException(message)),
            pando(GroupExistsException.class, (message, index) -> new GroupExistsException(message)),
            pando(HandlerFailedException.class, (message, index) -> new HandlerFailedException(message)),
            pando(InterruptedOperationException.class, (message, index) -> new InterruptedOperationException(message)),
            pando(ClusterReplacedException.class, (message, index) -> new ClusterReplacedException(message)),
            pando(InvalidDataException.class, (message, index) -> new InvalidDataException(message)),
            pando(JoinException.class, (message, index) -> new JoinException(message)),
            pando(NoLeaderException.class, (message, index) -> new NoLeaderException(message)),
            pando(NotDoneException.class, (message, index) -> new NotDoneException(message)),
            pando(OutcomeUnknownException.class, (message, index) -> new OutcomeUnknownException(message)),
            pando(OverloadedException.class, (message, index) -> new OverloadedException(message)),
            pando(QueryFailedException.class, (message, index) -> new QueryFailedException(message)),
            pando(RemovedException.class, (message, index) -> new RemovedException(message)),
            pando(StaleRosterException.class, (message, index) -> new StaleRosterException(message)),
            pando(StartException.class, (message, index) -> new StartException(message)),
            pando(StorageFailedException.class, (message, index) -> new StorageFailedException(message)),
            pando(UnknownGroupException.class, (message, index) -> new UnknownGroupException(message)),
            pando(CompactedException.class, CompactedException::new),
            pando(MachineHaltedException.class, MachineHaltedException::new));

    private QueryFailures() {}

    private static <E extends RuntimeException> Map.Entry<String, Factory> jdk(
            Class<E> type, Function<@Nullable String, E> constructor) {
        return Map.entry(type.getName(), (message, index) -> constructor.apply(message));
    }

    private static <E extends RaftException> Map.Entry<String, Factory> pando(
            Class<E> type, BiFunction<String, Long, E> constructor) {
        return Map.entry(
                type.getName(), (message, index) -> constructor.apply(Objects.requireNonNullElse(message, ""), index));
    }

    /** Returns the exception for the caller of a query that threw. */
    public static RuntimeException ofQuery(MachineType<?, ?> type, Throwable thrown) {
        return forCaller(queryOf(type), thrown);
    }

    /**
     * Returns an unchecked exception as it is, and wraps anything else.
     *
     * @param operation what failed, as the subject of a sentence
     */
    public static RuntimeException forCaller(String operation, Throwable thrown) {
        return thrown instanceof RuntimeException unchecked
                        && !(thrown instanceof CancellationException || thrown instanceof CompletionException)
                ? unchecked
                : new QueryFailedException(describe(operation, thrown), thrown);
    }

    /** Returns a sentence that names the operation, and the class and message of what it threw. */
    public static String describe(String operation, Throwable thrown) {
        return describe(operation, thrown.getClass().getName(), messageOf(thrown));
    }

    private static String describe(String operation, String className, @Nullable String message) {
        return Failures.sentence(operation + " threw " + className + (message == null ? "" : ": " + message));
    }

    private static String queryOf(MachineType<?, ?> type) {
        return "A query of state " + type;
    }

    /** Returns an exception's message, truncated to fit a packet. */
    public static @Nullable String messageOf(Throwable thrown) {
        try {
            String message = thrown.getMessage();
            return message == null || message.length() <= MAX_MESSAGE_CHARS
                    ? message
                    : message.substring(0, MAX_MESSAGE_CHARS);
        } catch (RuntimeException | Error e) {
            return null; // an application's exception may compute its message, and fail at that too
        }
    }

    public static Packet.QueryThrew toPacket(long requestId, RuntimeException failure) {
        long index = 0;
        if (failure instanceof MachineHaltedException halted) {
            index = halted.index();
        } else if (failure instanceof CompactedException compacted) {
            index = compacted.snapshotIndex();
        }
        return new Packet.QueryThrew(requestId, failure.getClass().getName(), messageOf(failure), Math.max(0, index));
    }

    public static RuntimeException fromPacket(MachineType<?, ?> type, Packet.QueryThrew threw) {
        return recreate(queryOf(type), threw.exception(), threw.message(), threw.index());
    }

    /**
     * Returns an exception of the named class, or {@link QueryFailedException} if that is not listed here.
     *
     * @param operation what failed, as the subject of a sentence
     */
    public static RuntimeException recreate(String operation, String className, @Nullable String message, long index) {
        Factory factory = BY_CLASS_NAME.get(className);
        return factory == null
                ? new QueryFailedException(describe(operation, className, message))
                : factory.create(message, index);
    }
}
