package dev.pando.testkit.invariant;

import dev.pando.core.Ready;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks that an entry is durable on a quorum by the time any member commits it (§3.6.2, §3.8). */
final class CommittedIsDurable extends Invariant {
    private final ClusterHistory history;

    /** The latest durable index that each member was sent in each term. Only looked up, never iterated. */
    private final Map<Receiver, Message.Synced> announcements = new HashMap<>();

    private record Receiver(MemberId member, long term) {}

    CommittedIsDurable(ClusterHistory history) {
        this.history = history;
    }

    /**
     * Uses the current configuration, or the previous one if the current one was appended in the same step, after the
     * commit. Also covers a leader that stepped down in the same step, as it does when its own removal is committed.
     */
    @Override
    public void onReady(MemberHistory member, Ready ready) {
        if (!member.hasLed()
                || ready.commitIndex() <= member.reportedCommit()
                || ready.commitIndex() > member.log().size()) {
            return;
        }
        LogEntry entry = member.log().get((int) ready.commitIndex() - 1);
        LogEntry now = member.configuration(member.log().size());
        boolean isChanging = now != null && now.index() > ready.commitIndex();
        check(
                isOnQuorum(now, entry) || (isChanging && isOnQuorum(member.configuration(ready.commitIndex()), entry)),
                "%s commits %s, which is not durable on a quorum of %s",
                member,
                entry,
                now);
    }

    /**
     * Checks a follower that commits an announced entry before any leader. Its leader made the announcement in a
     * configuration that the follower need not have received, so only the two disks are checked.
     */
    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        if (member.hasLed()) {
            return;
        }
        long term = member.log().get((int) member.core().commitIndex() - 1).term();
        Message.Synced announcement =
                announcements.get(new Receiver(member.core().self(), term));
        check(
                announcement != null && announcement.index() >= entry.index(),
                "%s is the first to commit %s, but neither leads nor was told that it is durable",
                member,
                entry);
        check(
                isOn(member.core().self(), entry)
                        && isOn(Objects.requireNonNull(announcement).from(), entry),
                "%s commits %s before it is durable both there and on the leader",
                member,
                entry);
    }

    @Override
    public void beforeSend(MemberHistory member, Message message) {
        if (message instanceof Message.Synced synced) {
            announcements.put(new Receiver(synced.to(), synced.term()), synced);
        }
    }

    private boolean isOnQuorum(@Nullable LogEntry configuration, LogEntry entry) {
        return configuration != null
                && Majorities.isQuorum(Configuration.decode(configuration.payload()), id -> isOn(id, entry));
    }

    private boolean isOn(MemberId id, LogEntry entry) {
        MemberHistory member = history.member(id);
        return member != null && member.holds(entry.index(), entry.term());
    }
}
