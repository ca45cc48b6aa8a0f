package dev.pando.runtime.divergence;

import dev.pando.core.membership.MemberId;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A mismatch to report, with the members on each side of it.
 *
 * @param agreeing this member, followed by the members that are known to have its results in the range
 * @param differing one or more members that have other results, all of them the same
 */
record Divergence(String machine, Mismatch mismatch, List<MemberId> agreeing, List<MemberId> differing) {
    private static final String ADVICE = "Make the state machine deterministic and its snapshot complete."
            + " If the members run different releases, check that the new one raises MachineType.withVersion,"
            + " and keeps the old behaviour while context.version() is lower."
            + " If only the encoding of equal results differs, override Codec.resultChecksum.";

    /** Returns the member that is the odd one out, or else one that differs from this member. */
    MemberId about() {
        MemberId odd = oddOneOut();
        return odd == null ? differing.get(0) : odd;
    }

    private @Nullable MemberId oddOneOut() {
        if (agreeing.size() == 1 && differing.size() > 1) {
            return agreeing.get(0);
        }
        return differing.size() == 1 && agreeing.size() > 1 ? differing.get(0) : null;
    }

    String describe() {
        String results = mismatch.describe();
        MemberId odd = oddOneOut();
        String remedy = odd == null
                ? "The alarm in `pando status` says what to do."
                : "The odd one out is member " + odd.brief() + ". It halts if a majority of the voters contradicts it.";
        return "State machine " + machine + " has diverged: " + results + " differs between " + names(agreeing)
                + " and " + names(differing) + ". " + remedy + " " + ADVICE;
    }

    /** Returns why this member's state machine halts. */
    static String describeOwn(Mismatch mismatch) {
        return "It differs from the other voters in " + mismatch.describe() + ".";
    }

    private static String names(List<MemberId> members) {
        Stream<String> names = members.stream().map(MemberId::brief);
        return (members.size() == 1 ? "member " : "members ") + names.collect(Collectors.joining(", "));
    }
}
