package dev.pando.lab.demo;

import dev.pando.cli.support.CommandException;
import dev.pando.lab.process.MemberProcess;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Compares the members' Raft logs with each other by digest, while appends continue. */
final class LogComparison {
    private LogComparison() {}

    /**
     * Compares each member's log with the first member's.
     *
     * @param lastIndex the last index to compare; later entries may still be arriving
     * @param logs returns a member's log
     * @throws CommandException if two logs are not the same sequence of encoded entries
     */
    static void check(List<MemberProcess> members, long lastIndex, Function<MemberProcess, EntrySource> logs) {
        MemberProcess first = members.get(0);
        byte[] expected = digest(logs.apply(first), lastIndex);
        for (MemberProcess member : members.subList(1, members.size())) {
            byte[] found = digest(logs.apply(member), lastIndex);
            if (!MessageDigest.isEqual(expected, found)) {
                throw new CommandException(String.format(
                        Locale.ROOT,
                        "the logs of %s and %s differ within their first %,d entries",
                        first,
                        member,
                        lastIndex));
            }
        }
    }

    private static byte[] digest(EntrySource log, long lastIndex) {
        MessageDigest digest = Sha256.create();
        log.read(lastIndex, entry -> digest.update(entry.record()));
        return digest.digest();
    }
}
