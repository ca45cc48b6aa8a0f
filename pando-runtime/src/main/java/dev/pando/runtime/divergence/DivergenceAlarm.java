package dev.pando.runtime.divergence;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MachineIds;
import dev.pando.runtime.context.IdentityStore;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.status.Dispute;
import dev.pando.status.PeerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * The alarm about differing results, which stands until an operator settles it. Each member stores the {@link Dispute}s
 * that it has seen. A leader adds its followers' to its own, and the followers see that total in the leader's report.
 *
 * <p>The alarm is not in the log, because it must also work on a full disk, and at a protocol level that older members
 * support. A member polls each peer with which it has a dispute. The dispute ends when that peer reports that its state
 * was replaced after the dispute's index. Runs on the node's event loop.
 */
public final class DivergenceAlarm {
    private static final String REPLACED = "replaced ";

    private final NodeContext node;
    private final IdentityStore identity;
    private final StatusPoller poller;

    /** This member's own disputes, and copies of the records of its outvoted peers, which may be down later. */
    private final NavigableSet<Dispute> stored = new TreeSet<>(Dispute.ORDER);

    /** The result of {@link #disputes} at the last tick. */
    private List<Dispute> atLastTick = List.of();

    /** The index up to which an operator has last had this member's state replaced; 0 if none has. Stored. */
    private long replacedIndex;

    private int ticksUntilPoll;

    public DivergenceAlarm(NodeContext node, IdentityStore identity, StatusPoller poller) {
        this.node = node;
        this.identity = identity;
        this.poller = poller;
        for (String line : identity.alarms()) {
            Dispute dispute = Dispute.parse(line);
            if (dispute != null) {
                stored.add(dispute);
            } else if (line.startsWith(REPLACED)) {
                replacedIndex = Long.parseLong(line.substring(REPLACED.length()));
            }
        }
    }

    /** Records that a peer's results differ by an index. If the peer is this member, records that it is outvoted. */
    public void raise(int machine, MemberId peer, long index) {
        Dispute dispute = new Dispute(machine, node.self(), peer, index);
        if (!isOpen(dispute)) {
            return;
        }
        boolean isKnown = stored.remove(dispute);
        stored.add(dispute);
        if (!isKnown) { // a higher index alone is not worth a write in each round
            save(() -> {});
        }
    }

    /** Ends the disputes that have been settled elsewhere, and polls the peers of the others. */
    public void tick() {
        boolean hasEnded = stored.removeIf(dispute -> !isOpen(dispute));
        if (hasEnded) {
            save(() -> {});
        }
        ticksUntilPoll--;
        if (ticksUntilPoll <= 0) {
            ticksUntilPoll = node.config().electionTicks() / 2;
            stored.stream().map(Dispute::peer).filter(peer -> !isSelf(peer)).forEach(poller::pollSoon);
        }
        atLastTick = disputes();
    }

    /** Returns whether the alarm needs no ticks. A standing alarm lets a group quiesce, but a change wakes it. */
    public boolean isIdle() {
        return atLastTick.equals(disputes());
    }

    /** Copies from a peer's new report whether that peer is outvoted. */
    public void onStatusOf(MemberId peer) {
        if (stored.stream().noneMatch(dispute -> dispute.peer().equals(peer))) {
            return;
        }
        List<Dispute> reported = PeerReport.valueIn(poller.of(peer), PeerReport.DISPUTES);
        List<Dispute> now =
                reported.stream().filter(each -> each.outvotes(peer)).toList();
        List<Dispute> before =
                stored.stream().filter(each -> each.outvotes(peer)).toList();
        if (!now.equals(before)) {
            before.forEach(stored::remove);
            stored.addAll(now);
            save(() -> {});
        }
    }

    /** Forgets this member's disputes, because an operator has dismissed the alarm. An outvoted member stays so. */
    public void dismiss(Runnable onSaved) {
        stored.removeIf(dispute -> !dispute.isOutvoted());
        save(onSaved);
    }

    /** Ends this member's disputes, because its state up to an index has been replaced. */
    public void onReplaced(long index, Runnable onSaved) {
        replacedIndex = index;
        stored.removeIf(dispute -> !isOpen(dispute));
        save(onSaved);
    }

    private void save(Runnable then) {
        List<String> lines = new ArrayList<>();
        stored.forEach(dispute -> lines.add(dispute.text()));
        if (replacedIndex != 0) {
            lines.add(REPLACED + replacedIndex);
        }
        identity.replaceAlarms(line -> line.startsWith(REPLACED) || Dispute.parse(line) != null, lines, then);
    }

    /** Returns the open disputes that this member has stored or was sent. */
    public List<Dispute> disputes() {
        List<Dispute> reported = poller.recentReports()
                .flatMap(report -> report.get(PeerReport.DISPUTES).stream())
                .toList();
        if (stored.isEmpty() && reported.isEmpty()) {
            return List.of();
        }
        NavigableSet<Dispute> all = new TreeSet<>(Dispute.ORDER);
        stored.stream().filter(this::isOpen).forEach(all::add);
        reported.stream().filter(each -> !isSelf(each.holder()) && isOpen(each)).forEach(all::add);
        return List.copyOf(all);
    }

    public boolean isOutvoted(MemberId member) {
        return disputes().stream().anyMatch(dispute -> dispute.outvotes(member));
    }

    public boolean isRaised() {
        return !disputes().isEmpty();
    }

    /** Returns whether this member's results differ from those of a voter whose state is not known to be wrong. */
    public boolean isDisputed() {
        return stored.stream()
                .filter(dispute -> !dispute.isOutvoted() && isOpen(dispute))
                .anyMatch(dispute -> isVoterThatMayBeRight(dispute.peer()));
    }

    /** Returns the members whose results differ from another's, where neither of the two is outvoted. */
    Set<MemberId> membersInDispute() {
        List<Dispute> all = disputes();
        Set<MemberId> members = new TreeSet<>();
        for (Dispute dispute : all) {
            boolean isDecided =
                    all.stream().anyMatch(each -> each.outvotes(dispute.holder()) || each.outvotes(dispute.peer()));
            if (!isDecided) {
                members.add(dispute.holder());
                members.add(dispute.peer());
            }
        }
        return members;
    }

    private boolean isVoterThatMayBeRight(MemberId member) {
        boolean admitsWrongState = PeerReport.valueIn(poller.of(member), PeerReport.WRONG_STATE);
        boolean isOutvoted = stored.stream().anyMatch(dispute -> dispute.outvotes(member));
        return node.configuration().isVoter(member) && !admitsWrongState && !isOutvoted;
    }

    /**
     * Returns whether an operator's request to replace this member's state may use a leader's. A leader that a voter
     * contradicts may be wrong. It qualifies only if that dispute is the one that the operator has decided.
     */
    public boolean mayReplaceFrom(PeerReport leader) {
        boolean isOutvoted = stored.stream().anyMatch(dispute -> dispute.outvotes(node.self()));
        Set<MemberId> pair = Set.of(node.self(), leader.status().self());
        boolean differsFromLeader = disputes().stream()
                .anyMatch(each -> !each.isOutvoted() && pair.contains(each.holder()) && pair.contains(each.peer()));
        return !leader.get(PeerReport.DISPUTED) || (differsFromLeader && !isOutvoted);
    }

    /** A follower leaves out what it was sent, so that no dispute circulates after its holder has ended it. */
    public void addTo(PeerReport.Builder report) {
        report.set(PeerReport.DISPUTES, node.isLeader() ? disputes() : List.copyOf(stored));
        report.set(PeerReport.REPLACED_INDEX, replacedIndexOf(node.self()));
    }

    private boolean isOpen(Dispute dispute) {
        Configuration configuration = node.core().committedConfiguration().configuration();
        boolean isRetired = configuration.machines().stream()
                .filter(CatalogEntry::isRetired)
                .anyMatch(entry -> MachineIds.of(entry.name()) == dispute.machine());
        return !isRetired && isUnsettled(dispute.holder(), dispute) && isUnsettled(dispute.peer(), dispute);
    }

    /** Returns whether a member is still in the cluster, with the state that it had at a dispute. */
    private boolean isUnsettled(MemberId member, Dispute dispute) {
        boolean isPresent = isSelf(member) || node.configuration().contains(member);
        return isPresent && dispute.index() > replacedIndexOf(member);
    }

    /** Returns the index up to which a member's state was last replaced; 0 if no replacement is known. */
    long replacedIndexOf(MemberId member) {
        return isSelf(member) ? replacedIndex : PeerReport.valueIn(poller.of(member), PeerReport.REPLACED_INDEX);
    }

    private boolean isSelf(MemberId member) {
        return member.equals(node.self());
    }
}
