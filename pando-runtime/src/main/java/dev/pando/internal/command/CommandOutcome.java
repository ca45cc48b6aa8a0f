package dev.pando.internal.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import dev.pando.CommandRejectedException;
import dev.pando.HandlerFailedException;
import dev.pando.MachineHaltedException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.QuotaExceededException;
import dev.pando.RaftException;
import dev.pando.internal.Failures;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.internal.limit.OversizedPayloads;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What became of a command: its result, or why it has none. The encoded form answers retries and is sent to clients.
 * Its first byte says what follows.
 *
 * @param value null unless the command succeeded
 * @param rejection why the command has no result; null if it succeeded
 * @param isNotDone whether the cluster rejected the command before it entered the log, rather than the state machine
 */
public record CommandOutcome<R>(@Nullable R value, @Nullable String rejection, boolean isNotDone) {
    private static final byte RESULT = 0;
    private static final byte REJECTED = 1;

    private static final byte NOT_DONE = 2;

    /** Unlike the others it is not final: the command is applied when the halt ends. */
    private static final byte HALTED = 3;

    private static final int HALTED_BYTES = 1 + Long.BYTES;

    /** The shared encoding of an empty result, which is common. */
    private static final byte[] EMPTY_RESULT = {RESULT};

    /** Creates a state machine's own response: a result or a rejection. */
    public CommandOutcome(@Nullable R value, @Nullable String rejection) {
        this(value, rejection, false);
    }

    /** Returns the outcome of a command that its state machine has rejected. {@link #get} throws the same class. */
    public static <R> CommandOutcome<R> rejected(CommandRejectedException rejection) {
        String reason = Objects.requireNonNullElse(rejection.getMessage(), "The command was rejected.");
        if (rejection instanceof HandlerFailedException) {
            return new CommandOutcome<>(null, reason + RejectionMarks.HANDLER_FAILED);
        }
        boolean imitatesMark = reason.endsWith(RejectionMarks.HANDLER_FAILED);
        return new CommandOutcome<>(null, imitatesMark ? reason + " " : reason);
    }

    /** Returns the outcome of a command that was rejected before it entered the log. */
    public static <R> CommandOutcome<R> notDone(String reason) {
        return new CommandOutcome<>(null, reason, true);
    }

    public byte[] encode(Codec<R> codec) {
        return encodeWith(content(codec));
    }

    /** Returns the encoded result, or the reason for the rejection. */
    public byte[] content(Codec<R> codec) {
        R result = value;
        return result == null ? String.valueOf(rejection).getBytes(UTF_8) : codec.encode(result);
    }

    /** Encodes this outcome, given its {@link #content}. */
    public byte[] encodeWith(byte[] content) {
        if (content.length == 0 && value != null) {
            return EMPTY_RESULT;
        }
        byte[] encoded = new byte[content.length + 1];
        encoded[0] = value != null ? RESULT : isNotDone ? NOT_DONE : REJECTED;
        System.arraycopy(content, 0, encoded, 1, content.length);
        return encoded;
    }

    /** Encodes that a command is in the log, but its state machine is halted at an index on this member. */
    public static byte[] encodeHalted(long haltedIndex, String reason) {
        byte[] text = reason.getBytes(UTF_8);
        return ByteBuffer.allocate(HALTED_BYTES + text.length)
                .put(HALTED)
                .putLong(haltedIndex)
                .put(text)
                .array();
    }

    /** Returns the halt that an encoded outcome reports, or null if it reports none. */
    public static @Nullable MachineHaltedException haltIn(byte[] encoded) {
        if (encoded.length < HALTED_BYTES || encoded[0] != HALTED) {
            return null;
        }
        return new MachineHaltedException(
                new String(encoded, HALTED_BYTES, encoded.length - HALTED_BYTES, UTF_8),
                ByteBuffer.wrap(encoded).getLong(1));
    }

    /** Returns the rejection that an encoded outcome reports, if the command did not enter the log; otherwise null. */
    public static @Nullable RaftException notDoneIn(byte[] encoded) {
        return encoded.length > 0 && encoded[0] == NOT_DONE
                ? failureFor(new String(encoded, 1, encoded.length - 1, UTF_8))
                : null;
    }

    /** Returns the failure of a command that was rejected before it entered the log. */
    public static RaftException failureFor(String reason) {
        return reason.startsWith(RejectionMarks.OVERLOAD)
                ? new NotDoneException(reason, new OverloadedException(reason))
                : OversizedPayloads.failureFor(reason);
    }

    /**
     * Decodes an outcome.
     *
     * @throws MachineHaltedException if the bytes report a halt
     * @throws IllegalArgumentException if the bytes are not an encoded outcome
     * @throws OutcomeUnknownException if the codec cannot decode the result
     */
    public static <R> CommandOutcome<R> decode(byte[] encoded, Codec<R> codec) {
        MachineHaltedException halted = haltIn(encoded);
        if (halted != null) {
            throw halted;
        }
        if (encoded.length == 0 || encoded[0] < RESULT || encoded[0] > NOT_DONE) {
            throw new IllegalArgumentException(
                    "A command's result could not be decoded: its first byte is missing or unknown.");
        }
        byte[] content = Arrays.copyOfRange(encoded, 1, encoded.length);
        return encoded[0] == RESULT
                ? new CommandOutcome<>(decodeResult(content, codec), null)
                : new CommandOutcome<>(null, new String(content, UTF_8), encoded[0] == NOT_DONE);
    }

    private static <R> R decodeResult(byte[] content, Codec<R> codec) {
        try {
            return Objects.requireNonNull(codec.decode(content), "The codec returned no value.");
        } catch (Throwable thrown) {
            Throwable e = Failures.contained(thrown);
            throw new OutcomeUnknownException(
                    "The command took effect once, so do not retry it, but its result could not be decoded: " + e, e);
        }
    }

    /**
     * Returns the result.
     *
     * @throws CommandRejectedException if the state machine rejected the command
     * @throws NotDoneException if the command did not enter the log
     */
    public R get() {
        R result = value;
        if (result == null) {
            String reason = String.valueOf(rejection);
            if (!isNotDone && reason.endsWith(RejectionMarks.HANDLER_FAILED)) {
                int end = reason.length() - RejectionMarks.HANDLER_FAILED.length();
                throw new HandlerFailedException(reason.substring(0, end));
            }
            if (reason.startsWith(RejectionMarks.QUOTA)) {
                throw new QuotaExceededException(reason.substring(RejectionMarks.QUOTA.length()));
            }
            throw isNotDone ? failureFor(reason) : new CommandRejectedException(reason);
        }
        return result;
    }
}
