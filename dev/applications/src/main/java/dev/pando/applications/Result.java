package dev.pando.applications;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Request}. */
public sealed interface Result {
    /**
     * A command has added a posting.
     *
     * @param previous the time of the account's previous posting
     * @param currency a field that only the new release has; null if the old release wrote the result
     */
    record Booked(
            long balance,
            Instant at,
            Optional<Instant> previous,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String currency)
            implements Result {}

    /** A command has changed nothing, because the balance is too low. */
    record Declined(long balance) implements Result {}

    /** The sums over a set of postings. The checksum covers their accounts, amounts and notes. */
    record Totals(long postings, long amount, long checksum) implements Result {
        static final Totals NONE = new Totals(0, 0, 0);

        static Totals of(String account, long amount, String note) {
            return new Totals(1, amount, account.hashCode() * amount + note.hashCode());
        }

        Totals plus(Totals other) {
            return new Totals(postings + other.postings, amount + other.amount, checksum + other.checksum);
        }

        Totals times(int factor) {
            return new Totals(postings * factor, amount * factor, checksum * factor);
        }
    }
}
