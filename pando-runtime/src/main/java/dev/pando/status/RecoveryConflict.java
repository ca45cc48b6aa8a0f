package dev.pando.status;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * A member's record that one cluster was recovered from the data of a member that also runs in the old cluster. The
 * members of both clusters store and report such records, and {@link Alarms} presents them.
 *
 * @param rival the other cluster
 * @param isRivalRecovered whether the other cluster was recovered from this one, and not the reverse
 * @param original the member whose data was recovered
 * @param changes how often the alarm was raised or dismissed. Of two records, the one with more changes is the later
 */
public record RecoveryConflict(ClusterId rival, boolean isRivalRecovered, MemberId original, long changes) {
    private static final String PREFIX = "conflict ";

    public boolean isRaised() {
        return changes % 2 == 1;
    }

    /** Returns the record after a dismissed alarm was raised, or a raised one dismissed. */
    public RecoveryConflict toggled() {
        return new RecoveryConflict(rival, isRivalRecovered, original, changes + 1);
    }

    /** Returns the words that identify the conflict. */
    String[] key() {
        return new String[] {rival.toString(), isRivalRecovered ? "new" : "old", original.toString()};
    }

    static RecoveryConflict of(String[] key, long changes) {
        return new RecoveryConflict(ClusterId.parse(key[0]), key[1].equals("new"), MemberId.parse(key[2]), changes);
    }

    /** Returns the line with which a member stores the record. */
    public String text() {
        return PREFIX + String.join(" ", key()) + " " + changes;
    }

    /** Returns null if the line holds another kind of record. */
    public static @Nullable RecoveryConflict parse(String text) {
        if (!text.startsWith(PREFIX)) {
            return null;
        }
        String[] words = text.substring(PREFIX.length()).split(" ", -1);
        return of(words, Long.parseLong(words[3]));
    }
}
