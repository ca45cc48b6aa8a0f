package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;

import dev.pando.Peer;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Checks that a host stops an outdated replica which is already running when the host learns of that.
 *
 * <p>A host usually learns such news before it starts its replicas, or from its own replica of the metadata group. In
 * the remaining case it can reach another host, but not the controller. Random faults rarely keep a host in that state
 * for long enough to blame it. This class therefore arranges the case at the end of a run, in the fleet that the
 * disasters and their remedies have left.
 *
 * <p>It cuts off the host of a group's only replica, and makes that replica outdated. It then restores one of the host's
 * links. The replica is a quorum by itself, so only its host can stop it.
 */
final class LateNews {
    /** Covers several rounds of requests to the unreachable hosts, each of which waits for a timeout. */
    private static final long TIMEOUT_NANOS = 3 * Oracle.GRACE_NANOS;

    private static final long POLL_NANOS = SECOND / 4;

    /** With fewer voters, the metadata group may need the host that is cut off. */
    private static final int MIN_METADATA_VOTERS = 3;

    private static final int MAX_REPLICAS = 3;

    private final FleetSite site;
    private final Tools tools;
    private final FleetTraffic traffic;
    private final SeededRandom random;

    /** A group's only replica, and the other hosts of its fleet. */
    private record Target(OperatedHost host, String group, ClusterId cluster, List<OperatedHost> others) {
        boolean isRunning() {
            return runsOn(host);
        }

        boolean runsOn(OperatedHost candidate) {
            return candidate
                    .member(group)
                    .filter(member -> member.cluster().equals(cluster))
                    .isPresent();
        }
    }

    LateNews(Tools tools, FleetTraffic traffic) {
        this.site = tools.site();
        this.tools = tools;
        this.traffic = traffic;
        this.random = site.world.newRandom("late news");
    }

    /** Runs the check in the healthy fleet of a host. Does nothing if that fleet has no suitable group. */
    void check(OperatedHost entry) {
        List<Target> targets = targetsIn(entry);
        if (targets.isEmpty()) {
            return;
        }
        Target target = random.oneOf(targets);
        site.log(target.host(), "will get late news of " + target.group());
        boolean rollsBack = random.nextBoolean();
        boolean isOutdated = rollsBack ? changeMembersAndRollBack(target) : cutOffAndRecreate(target);
        if (isOutdated) {
            reconnectAndRead(target, rollsBack ? "has changed its members" : "was deleted");
        }
    }

    private List<Target> targetsIn(OperatedHost entry) {
        List<Peer> voters =
                entry.metadataMember().map(member -> member.roster().voters()).orElse(List.of());
        FleetFacts facts = entry.directory.fleet;
        // After the metadata has gone back in time, only a quorum can show a host which version is the newer one.
        if (voters.size() < MIN_METADATA_VOTERS || facts == null || facts.isRewound()) {
            return List.of();
        }
        List<OperatedHost> fleet = site.hosts(host -> host.directory.fleet == facts && isServing(host));
        return fleet.stream()
                .filter(LateNews::isEnrolled)
                .flatMap(host -> site.groups.stream().flatMap(group -> targetOn(host, group, fleet).stream()))
                .toList();
    }

    private static boolean isServing(OperatedHost host) {
        return host.metadataMember()
                .filter(member -> member.readiness().isReady())
                .isPresent();
    }

    /** Until a host has enrolled, its fleet may not know its clusters, and so can neither delete nor change them. */
    private static boolean isEnrolled(OperatedHost host) {
        return host.fleet().stream()
                .flatMap(fleet -> fleet.hosts().stream())
                .filter(recorded -> recorded.address().equals(host.address()))
                .anyMatch(recorded -> !recorded.condition().equals(HostConditions.ENROLLING));
    }

    private static Optional<Target> targetOn(OperatedHost host, String group, List<OperatedHost> fleet) {
        List<OperatedHost> others =
                fleet.stream().filter(other -> other != host).toList();
        return host.member(group)
                .filter(member -> member.isLeader()
                        && GroupRecord.membersOf(member.roster()).size() == 1)
                // A pending change of address would hide the rollback, as the manual states.
                .filter(member -> member.roster().voters().contains(member.self()))
                .filter(member -> others.size() >= MIN_METADATA_VOTERS - 1)
                .map(LocalMember::cluster)
                .map(cluster -> new Target(host, group, cluster, others));
    }

    /** Gives the group's name to a new cluster while the host is cut off. Returns whether that has succeeded. */
    private boolean cutOffAndRecreate(Target target) {
        FleetCommands commands = tools.commands().via(target.others().get(0));
        site.cutOff(List.of(target.host()));
        boolean isDeleted = site.await(commands.delete(target.group(), Optional.empty()));
        if (!isDeleted) {
            return false;
        }
        boolean isCreated = site.await(commands.ensure(List.of(target.group()), /* replicas= */ 1));
        if (!isCreated) {
            return false;
        }
        return writeElsewhere(target);
    }

    /**
     * Changes the group's members, and restarts the host cut off, with a disk from before that. Returns whether the
     * outdated replica runs.
     */
    private boolean changeMembersAndRollBack(Target target) {
        OperatedHost host = target.host();
        Disks.Image earlier = tools.disks().snapshot(host);
        boolean isChanged = site.await(changeMembers(target));
        if (!isChanged || target.others().stream().noneMatch(target::runsOn)) {
            return false;
        }
        boolean isWritten = writeElsewhere(target);
        if (!isWritten) {
            return false;
        }
        tools.disks().install(earlier, host);
        site.cutOff(List.of(host));
        host.start();
        return passUntil(target::isRunning);
    }

    /** Drains the host if the other hosts can hold all replicas. Otherwise adds a replica to the group. */
    private CompletableFuture<Boolean> changeMembers(Target target) {
        FleetCommands commands = tools.commands().via(target.others().get(0));
        if (target.others().size() >= MAX_REPLICAS) {
            return commands.drain(target.host().address());
        }
        return commands.ensure(List.of(target.group()), /* replicas= */ 2);
    }

    private boolean writeElsewhere(Target target) {
        return site.await(traffic.callAsNewClient(
                FleetSite.addresses(target.others()), target.group(), FleetTraffic.Access.WRITE));
    }

    /** @param change what has happened to the group, for the violation's message */
    private void reconnectAndRead(Target target, String change) {
        List<OperatedHost> followers = target.others().stream()
                .filter(other -> isServing(other) && !other.isController())
                .toList();
        if (followers.isEmpty() || !target.isRunning()) {
            return;
        }
        OperatedHost host = target.host();
        OperatedHost informed = random.oneOf(followers);
        site.reconnect(host, informed);
        site.reached.reached(Situation.OUTDATED_REPLICA_RECONNECTED);
        boolean hasStopped = passUntil(() -> !target.isRunning());
        if (hasStopped) {
            return;
        }
        boolean isServed = site.await(traffic.callMember(host, target.group(), FleetTraffic.Access.READ));
        if (isServed) {
            throw OperatorCheck.NO_SILENT_LOSS.violation(host + " still serves its outdated replica of "
                    + target.group() + ", although it can reach " + informed + ", which knows that the group "
                    + change);
        }
    }

    /** Returns whether the condition has come to hold before the timeout. */
    private boolean passUntil(BooleanSupplier condition) {
        long endNanos = site.now() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean() && site.now() < endNanos) {
            site.pass(POLL_NANOS);
        }
        return condition.getAsBoolean();
    }
}
