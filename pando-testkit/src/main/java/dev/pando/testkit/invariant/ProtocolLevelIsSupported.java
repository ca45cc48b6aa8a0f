package dev.pando.testkit.invariant;

import dev.pando.core.Event;
import dev.pando.core.HardState;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.testkit.history.MemberHistory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that no member receives or runs with data from a protocol level that it does not support: neither the
 * configuration that raises the level nor anything after it, in entries or in a snapshot. Also checks that the level
 * never decreases along a log, and increases only when all members support the next level.
 */
final class ProtocolLevelIsSupported extends Invariant {
    /** The highest level that each member has ever supported. A recent downgrade cannot be known to the others. */
    private final Map<MemberId, Integer> everKnown = new TreeMap<>();

    ProtocolLevelIsSupported() {
        super("OnlyWhatIsKnown");
    }

    @Override
    public void onStart(MemberHistory member, HardState foundHardState, List<LogEntry> found) {
        everKnown.merge(member.id(), member.machine().highestLevel(), Math::max);
        checkKnows(member, member.core().configuration().configuration(), "starts with");
    }

    @Override
    public void beforeStep(MemberHistory member, Event event) {
        if (event instanceof Event.Received received && received.message() instanceof Message.AppendRequest request) {
            for (LogEntry entry : request.entries()) {
                if (entry.kind() == EntryKind.CONFIG) {
                    checkKnows(member, Configuration.decode(entry.payload()), "is sent");
                }
            }
        } else if (event instanceof Event.SnapshotFetched fetched) {
            checkKnows(member, fetched.point().configuration().configuration(), "has fetched");
        }
    }

    @Override
    void onConfiguration(MemberHistory member, LogEntry entry) {
        LogEntry before = member.configuration(entry.index() - 1);
        if (before != null) {
            checkFollows(member, Configuration.decode(before.payload()), Configuration.decode(entry.payload()));
        }
    }

    private void checkFollows(MemberHistory member, Configuration former, Configuration now) {
        check(now.level() >= former.level(), "%s has protocol level %s after %s", member, now.level(), former.level());
        if (now.level() > former.level()) {
            for (Server server : now.servers()) {
                // A joining member reports its level before it first starts. What it is sent is checked separately.
                int known = everKnown.getOrDefault(server.id(), now.level());
                check(
                        known >= now.level(),
                        "%s has protocol level %s, but %s never supported more than %s",
                        member,
                        now.level(),
                        server,
                        known);
            }
        }
    }

    private void checkKnows(MemberHistory member, Configuration configuration, String what) {
        check(
                configuration.level() <= member.machine().highestLevel(),
                "%s supports protocol level %s, but %s %s",
                member,
                member.machine().highestLevel(),
                what,
                configuration);
    }
}
