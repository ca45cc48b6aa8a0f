package dev.pando.testkit.invariant;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Server;
import dev.pando.testkit.history.MemberHistory;

/**
 * Checks the rules for configuration changes.
 *
 * <ul>
 *   <li>The quorums of consecutive configurations intersect (§4.1).
 *   <li>A joint configuration is followed by its target (§4.3), and consecutive configurations differ.
 *   <li>A leader appends a configuration only after committing an entry of its own term (2015 erratum) and the previous
 *       configuration.
 *   <li>No two servers share an address.
 * </ul>
 */
final class QuorumsOverlap extends Invariant {

    @Override
    void onConfiguration(MemberHistory member, LogEntry entry) {
        Configuration now = Configuration.decode(entry.payload());
        check(
                now.servers().stream().map(Server::address).distinct().count()
                        == now.servers().size(),
                "%s has a configuration in which two servers share an address: %s",
                member,
                now);
        LogEntry previous = member.configuration(entry.index() - 1);
        if (previous == null) {
            return;
        }
        Configuration before = Configuration.decode(previous.payload());
        check(
                Majorities.overlap(before, now),
                "%s has quorums of %s that don't overlap with those of %s",
                member,
                now,
                before);
        check(!now.equals(before), "%s has %s twice in a row", member, now);
        check(
                !before.isJoint() || now.equals(before.settled()),
                "%s has %s after the joint %s, which has a different target",
                member,
                now,
                before);
        if (member.leads() && entry.term() == member.core().term()) {
            long commitIndex = member.core().commitIndex();
            check(
                    commitIndex > 0 && member.core().termAt(commitIndex) == entry.term(),
                    "%s changes the configuration before an entry of its term is committed",
                    member);
            check(
                    previous.index() <= commitIndex,
                    "%s changes the configuration before the one at %s is committed",
                    member,
                    previous.index());
        }
    }
}
