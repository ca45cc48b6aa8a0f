package dev.pando.campaigns.hosts;

import dev.pando.core.HardState;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Checks that a voter keeps its files until its removal is committed, and that a voter whose files were deleted never
 * starts again. The only member of a group may be deleted, and a fault may take the files of a damaged one.
 */
final class ReplicaFileChecks implements Observer {
    private final ClusterHistory history;
    private final BooleanSupplier isActive;
    private final Map<MemberId, IdentityFile> files = new TreeMap<>();

    /** The present and former voters whose files were there at the last check. */
    private final Set<MemberId> watched = new TreeSet<>();

    private final Set<MemberId> deleted = new TreeSet<>();
    private Configuration committed = Configuration.EMPTY;

    private record IdentityFile(SimulatedHost host, Path path) {
        boolean isMissing() {
            try {
                return !host.disk().exists(path);
            } catch (IOException e) {
                return false; // the host is about to crash
            }
        }
    }

    /** @param isActive false before a fleet has activated the cluster, and after it has deleted it */
    ReplicaFileChecks(ClusterHistory history, BooleanSupplier isActive) {
        this.isActive = isActive;
        this.history = history;
    }

    void replicaStarts(SimulatedHost host, MemberId member, String group) {
        files.computeIfAbsent(
                member, first -> new IdentityFile(host, host.replicaDir(group).resolve("identity")));
    }

    @Override
    public void onStart(MemberHistory member, HardState hardState, List<LogEntry> found) {
        if (deleted.contains(member.id())) {
            throw new Violation("RemovedNeverReturn", member + " starts again after its files were deleted");
        }
    }

    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        if (entry.kind() == EntryKind.CONFIG) {
            scan(); // the last moment at which a removed member is a voter
            committed = Configuration.decode(entry.payload());
            committed.voters().forEach(voter -> watched.add(voter.id()));
        }
    }

    @Override
    public void scan() {
        if (!isActive.getAsBoolean()) {
            return;
        }
        for (MemberId id : List.copyOf(watched)) {
            IdentityFile file = files.get(id);
            MemberHistory member = history.member(id);
            if (file != null && member != null && !deleted.contains(id) && file.isMissing()) {
                watched.remove(id);
                deleted.add(id);
                if (committed.isVoter(id) && committed.servers().size() > 1 && !member.isDamaged()) {
                    throw new Violation(
                            "VotersKeepTheirFiles",
                            member + " has deleted " + file.path() + ", but is a voter in the committed " + committed);
                }
            }
        }
    }
}
