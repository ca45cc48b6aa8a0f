package dev.pando.campaigns.hosts;

import dev.pando.core.Event;
import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import dev.pando.testkit.run.TraceReporter;
import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reports the events of one group on hosts to a {@link Trace}, as marks that name the group. */
final class GroupTrace implements Observer {
    private final World world;
    private final Trace trace;
    private final String group;
    private final boolean showsRoles;
    private final Map<MemberHistory, String> roles = new HashMap<>();

    /** @param showsRoles whether this group's roles are shown as those of the machines, which have only one at a time */
    GroupTrace(World world, Trace trace, String group, boolean showsRoles) {
        this.world = world;
        this.trace = trace;
        this.group = group;
        this.showsRoles = showsRoles;
    }

    @Override
    public void onStart(MemberHistory member, HardState hardState, List<LogEntry> found) {
        mark(member, Trace.Mark.START, "starts with entries up to " + found.size());
    }

    @Override
    public void beforeStep(MemberHistory member, Event event) {
        if (event instanceof Event.Woke woke) {
            mark(member, Trace.Mark.START, "wakes after " + woke.ticks() + " ticks");
        }
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        String role = TraceReporter.roleOf(member);
        String text = "is " + role + " in term " + member.core().term();
        if (!text.equals(roles.put(member, text))) {
            mark(member, Trace.Mark.MEMBERSHIP, text);
            showRole(member, role, member.core().term());
        }
    }

    @Override
    public void onPersisted(MemberHistory member, Ready.Persist persist) {
        mark(member, Trace.Mark.SYNC, TraceReporter.describe(persist));
    }

    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        mark(member, TraceReporter.markOf(entry), "commits " + entry);
    }

    @Override
    public void beforeProcessEnd(MemberHistory member) {
        roles.remove(member);
        mark(member, Trace.Mark.STOP, "stops");
        showRole(member, "down", 0);
    }

    private void showRole(MemberHistory member, String role, long term) {
        if (showsRoles) {
            trace.role(world.nowNanos(), member.machine().number(), role, term);
        }
    }

    private void mark(MemberHistory member, Trace.Mark mark, String text) {
        trace.mark(world.nowNanos(), member.machine().number(), mark, group + ": " + text);
    }
}
