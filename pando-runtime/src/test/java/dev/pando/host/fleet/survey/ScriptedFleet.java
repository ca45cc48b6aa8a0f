package dev.pando.host.fleet.survey;

import dev.pando.AccessStatus;
import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.NoLeaderException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Ledger;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.metadata.Succession;
import dev.pando.host.fleet.protocol.CallerScope;
import dev.pando.host.fleet.protocol.HostDetails;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Provenance;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.storage.host.HostFence;
import dev.pando.storage.host.TrashEntry;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.RosterEntry;
import dev.pando.transport.HostPacket.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A fake fleet for tests of listings. A test describes a situation through the fields and methods, and then calls
 * {@link #list}, which runs the real survey against the scripted responses.
 *
 * <p>A host's address is one letter, so a string such as "abc" is a set of hosts. The fleet has one group, "g", which
 * can have the clusters OLD and NEW. Its metadata was rebuilt from that of an earlier fleet.
 */
final class ScriptedFleet implements Hosts {
    static final ClusterId OLD = new ClusterId(1, 1);
    static final ClusterId NEW = new ClusterId(2, 2);

    private static final ClusterId FLEET = new ClusterId(7, 7);
    private static final List<ClusterId> PREDECESSORS = List.of(new ClusterId(6, 6));

    /** The hosts that the metadata lists. */
    String hosts = "abc";

    String down = "";
    String drained = "";

    /** The hosts that the metadata lists as not enrolled. */
    String enrolling = "";

    /** The hosts that the census asks first. */
    String via = "a";

    /** The hosts that report that their fleet does not know them. */
    String unknown = "";

    /** The hosts of another fleet that was rebuilt from the same earlier fleet. */
    String rebuiltSeparately = "";

    /** The hosts of another fleet that shares no history with this one. */
    String unrelated = "";

    /** Whether the metadata group has a quorum. */
    boolean hasQuorum = true;

    final Map<String, HostFence> fences = new HashMap<>();
    final Map<String, Request.Notice> notices = new HashMap<>();
    final Map<String, ClusterId> trash = new HashMap<>();
    final Map<ClusterId, Succession> successions = new HashMap<>();

    private final Map<String, HostPacket.Replica> replicas = new HashMap<>();
    private final List<GroupRecord> records = new ArrayList<>();

    /** Records in the metadata that the cluster holds the group's name. */
    void recordOwner(ClusterId cluster, String voters) {
        records.add(new GroupRecord("g", cluster, false, 1, roster(voters), ""));
    }

    /** Records in the metadata that the cluster exists, but does not hold the group's name. */
    void recordOrphan(ClusterId cluster, String voters) {
        records.add(new GroupRecord("g", cluster, true, 1, roster(voters), ""));
    }

    /** Records and runs a cluster, whose first voter leads. */
    void run(ClusterId cluster, String voters) {
        recordOwner(cluster, voters);
        hostsIn(voters).forEach(host -> put(host, cluster, State.RUNNING, "", roster(voters)));
    }

    /** Gives each of the hosts a replica of the cluster that is kept from running. */
    void fence(ClusterId cluster, String holders) {
        hostsIn(holders).forEach(host -> put(host, cluster, State.STOPPED, "It is fenced.", List.of()));
    }

    void fail(ClusterId cluster, String host) {
        put(host, cluster, State.FAILED, "It is corrupt.", List.of());
    }

    void wipe(String host) {
        replicas.remove(host);
    }

    private void put(String host, ClusterId cluster, State state, String problem, List<RosterEntry> roster) {
        MemberId leader = roster.isEmpty() ? null : roster.get(0).server().id();
        replicas.put(
                host,
                new HostPacket.Replica(
                        "g",
                        state,
                        problem,
                        cluster,
                        idOf(host),
                        /* wantsNoVote= */ false,
                        /* term= */ 1,
                        /* commitIndex= */ 1,
                        leader,
                        roster,
                        /* launch= */ 1));
    }

    GroupListing list() {
        List<Fleet.HostState> states = hostsIn(hosts)
                .map(host -> new Fleet.HostState(host, "", drained.contains(host), true, recordedCondition(host)))
                .toList();
        Fleet fleet = new Fleet(Optional.of(FLEET), Optional.of("a"), "", states, List.of());
        Ledger ledger =
                new Ledger(Set.of(), /* hasEarlierDeletions= */ false, successions, List.of(), Map.of(), Origin.NONE);
        Request.Directory directory = new Request.Directory(fleet, hasQuorum, records, Optional.of(ledger));
        Census census = Census.take(this, hostsIn(via).toList(), host -> true).join();
        return Surveyor.survey(census, directory, Set.of()).join().listing(List.of());
    }

    private String recordedCondition(String host) {
        return enrolling.contains(host) ? "enrolling" : "ok";
    }

    @Override
    public <T> CompletableFuture<T> call(String host, Request<T> request) {
        if (down.contains(host)) {
            return CompletableFuture.failedFuture(new NoLeaderException("No response."));
        }
        T response = request.responseType().cast(respond(host, request));
        return CompletableFuture.completedFuture(response);
    }

    private Object respond(String host, Request<?> request) {
        if (request instanceof Request.Describe) {
            return describe(host);
        }
        if (request instanceof Request.ListTrash) {
            return new Request.TrashListing(List.of(new TrashEntry(1, "g", trash.get(host), "", 0, 0, 1)));
        }
        HostPacket.ReplicaPage page = new HostPacket.ReplicaPage(
                host, List.of(), Stream.ofNullable(replicas.get(host)).toList(), true);
        return new Request.Inspection(
                page,
                Optional.ofNullable(notices.get(host)).map(notice -> Map.of(idOf(host), notice)),
                Optional.empty());
    }

    private HostInfo describe(String host) {
        boolean isInOtherFleet = rebuiltSeparately.contains(host) || unrelated.contains(host);
        ClusterId fleet = isInOtherFleet ? new ClusterId(8, 8) : FLEET;
        Lineage lineage = Lineage.of(fleet, false, unrelated.contains(host) ? List.of() : PREDECESSORS);
        Optional<HostFence> fence = Optional.ofNullable(fences.get(host));
        int trashed = trash.containsKey(host) ? 1 : 0;
        HostDetails details = new HostDetails(
                /* supportsLedger= */ true,
                /* metadataIndex= */ 1,
                /* isController= */ false,
                Origin.NONE,
                fence,
                /* formerAddress= */ "",
                unknown.contains(host),
                /* isEstablished= */ true,
                trashed,
                AccessStatus.OFF,
                CallerScope.ADMINISTERS_FLEET);
        return new HostInfo(
                host,
                idOf(host),
                /* electionTimeoutMs= */ 1,
                lineage,
                /* isEnrolled= */ true,
                /* problem= */ "",
                hasQuorum,
                hostsIn(hosts).toList(),
                /* zone= */ "",
                /* condition= */ "ok",
                /* replicas= */ 1,
                /* freeSlots= */ 9,
                Optional.of(details),
                Optional.of(new Provenance(0, false, false, List.of(), Optional.empty(), "")),
                Optional.empty());
    }

    private static List<RosterEntry> roster(String voters) {
        return hostsIn(voters)
                .map(host -> new RosterEntry(new Server(idOf(host), host), HostPacket.Role.VOTER))
                .toList();
    }

    static MemberId idOf(String host) {
        return new MemberId(1, host.charAt(0));
    }

    private static Stream<String> hostsIn(String letters) {
        return letters.chars().mapToObj(Character::toString);
    }
}
