package dev.pando.service.tools;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.AccessDeniedException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.keys.UsedKey;
import dev.pando.service.values.Fingerprint;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first outcome of a keyed command whose retry was rejected before its key was looked up. A client, a member
 * or an HTTP server rejects a command that its own release cannot decode or admit, although another release may have
 * applied that command. The lookup is a linearizable query, so it never runs the command. Immutable.
 *
 * @param command the command's declared name
 * @param fingerprints what the command's {@link RequestKey#fingerprint} may be
 * @param isExact whether any other fingerprint proves that the key was used for another command
 */
public record KeyLookup(String command, UUID id, List<Long> fingerprints, boolean isExact) {
    /** @param outcome null unless the key was used for this command; empty if the member has not kept it */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Result(boolean isUsed, byte @Nullable [] outcome) {}

    public KeyLookup {
        Objects.requireNonNull(command, "command");
        Objects.requireNonNull(id, "id");
        fingerprints = List.copyOf(fingerprints);
    }

    public static KeyLookup of(String command, RequestKey key) {
        return new KeyLookup(command, key.id(), List.of(key.fingerprint()), true);
    }

    /** Returns the lookup for an encoded command, without decoding its JSON; null if the frame has no key. */
    public static @Nullable KeyLookup ofFrame(byte[] frame) {
        RequestKey key = Frame.keyOf(frame);
        return key == null ? null : of(Frame.nameOf(frame), key);
    }

    /**
     * Returns the lookup for JSON that does not fit a command of this release; null if there is no key, or if no
     * release could have accepted the JSON.
     *
     * @throws IllegalArgumentException if the key is blank or too long
     */
    public static @Nullable KeyLookup ofJson(String command, byte[] json, @Nullable String key) {
        if (key == null) {
            return null;
        }
        List<Long> fingerprints = Fingerprint.candidatesOf(json).stream()
                .map(content -> Fingerprint.ofCommand(command, content))
                .toList();
        return fingerprints.isEmpty() ? null : new KeyLookup(command, RequestKey.idOf(key), fingerprints, false);
    }

    /**
     * Returns whether a command's failure may depend on a release. A member under an access policy denies a command
     * that it does not know. Other failures, such as those under overload, must not cause further work.
     */
    public static boolean isNeededAfter(Throwable failure) {
        if (!(failure instanceof NotDoneException)) {
            return false;
        }
        String message = String.valueOf(failure.getMessage());
        return failure instanceof AccessDeniedException
                || message.contains(RejectionMarks.UNDECODABLE)
                || message.contains(RejectionMarks.NEEDS_VERSION);
    }

    /** Returns the lookup for a key that is {@linkplain RequestKey#boundTo bound to a principal}. */
    public KeyLookup boundTo(String principal) {
        List<Long> bound = fingerprints.stream()
                .map(fingerprint -> RequestKey.bind(fingerprint, principal))
                .toList();
        return new KeyLookup(command, id, bound, isExact);
    }

    public BuiltIn toQuery() {
        return new BuiltIn(BuiltIn.FIND_KEY, ExactJson.treeOf(this));
    }

    /** @param used null if the service does not have the key */
    public JsonNode resultFor(@Nullable UsedKey used) {
        boolean isSame = used != null && fingerprints.contains(used.fingerprint);
        return ExactJson.treeOf(new Result(used != null, used != null && isSame ? used.outcome : null));
    }

    /**
     * Returns the command's first outcome, or throws the rejection if the command has not been applied.
     *
     * @param response returns the encoded response to {@link #toQuery}, or throws that query's failure
     * @throws OutcomeUnknownException if the command may have been applied, but its outcome is not available
     */
    public byte[] firstOutcome(RuntimeException rejection, Supplier<byte[]> response) {
        Result result;
        try {
            result = ExactJson.convert(BuiltIn.decodeResult(response.get()), Result.class);
        } catch (IllegalArgumentException | NotDoneException unsupported) { // not offered, or not for this role
            throw rejection;
        } catch (RuntimeException e) {
            throw unknown("its request key could not be looked up. Retry it with the same key.", rejection, e);
        }
        byte[] outcome = result.outcome();
        if (outcome != null && outcome.length == 0) {
            throw Reply.resultNotKept();
        }
        if (outcome != null) {
            return outcome;
        }
        if (result.isUsed() && !isExact) {
            String why = "its request key is already used, perhaps by this command. Retry it with the same key at a"
                    + " member whose release accepts it.";
            throw unknown(why, rejection, rejection);
        }
        throw rejection;
    }

    private static OutcomeUnknownException unknown(String why, RuntimeException rejection, RuntimeException cause) {
        return new OutcomeUnknownException(
                "This attempt of the command was rejected, but " + why + " The rejection: " + rejection.getMessage(),
                cause);
    }
}
