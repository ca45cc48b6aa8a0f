package dev.pando.host.agent;

import static dev.pando.storage.host.HostConflict.Cause.MOVED;
import static dev.pando.storage.host.HostConflict.Cause.RECOVERED;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.loop.Async;
import dev.pando.storage.host.HostConflict;
import dev.pando.storage.host.HostFence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides what a host of a fleet does when its data exists on two sides: after a move or a rebuild, the <em>old</em>
 * side runs beside the <em>new</em> one. Runs on the fleet's loop.
 *
 * <ul>
 *   <li>If an operator has given up the old side, its hosts stop serving their data.
 *   <li>Otherwise, if the <em>original</em> of a moved or surviving host runs on the old side, both raise the alarm.
 *   <li>Otherwise the old hosts have merely returned, and stop serving their data.
 * </ul>
 *
 * <p>Two hosts with one id are <em>twins</em>. Their replicas are the same Raft members, so twins must never join the
 * same peers. A twin that would do so is a <em>duplicate</em>, and is fenced. {@link HostFencing} and
 * {@link HostAlarm} store the results.
 *
 * <p>A directory looks the same after a move and after a copy, and a cloned machine can keep its address. Only an
 * operator can therefore declare which side continues. Of two twins, the one with the later declaration does.
 */
final class CopyDetector {
    /** The alarm about a move ends after this many election timeouts in which the twin has not responded. */
    private static final int MAX_MISSED_POLLS = 3;

    private final Async async;
    private final HostFencing fencing;
    private final HostAlarm hostAlarm;
    private final DeclarationStore declarations;
    private final FleetHost.Resources resources;
    private final HostCalls calls;
    private final Hosts hosts;
    private final Supplier<HostInfo> self;

    /** The address at which an original may appear, if the host has ever moved; otherwise empty. */
    private final String movedFrom;

    private int missedPolls;

    CopyDetector(
            FleetHost.Resources resources,
            Async async,
            HostFencing fencing,
            HostAlarm hostAlarm,
            DeclarationStore declarations,
            HostCalls calls,
            Supplier<HostInfo> self) {
        this.fencing = fencing;
        this.hostAlarm = hostAlarm;
        this.declarations = declarations;
        this.async = async;
        this.resources = resources;
        this.calls = calls;
        this.hosts = calls.within(async, resources.electionNanos());
        this.self = self;
        this.movedFrom = resources.directory().fleet().addressBefore(resources.address());
    }

    /** Acts on a host that this host's peers or options name, and returns whether its metadata may be believed. */
    CompletableFuture<Boolean> examine(HostInfo other) {
        if (fencing.stopsMetadata() || other.details().isCopy()) {
            return completedFuture(false);
        }
        HostInfo own = self.get();
        if (other.details().origin().isCopy()) {
            // A host of version 0.4 has marked the other host's whole fleet as a copy. Only its own hosts believe it.
            return completedFuture(other.fleet().equals(own.fleet()));
        }
        if (isTwin(other)) {
            CompletableFuture<Void> done =
                    isReplacedBy(other, own) ? fencing.fenceAsCopyOf(other.address()) : meetTwin(other);
            return done.thenApply(unused -> false);
        }
        return other.isRebuildOf(own.fleet()) ? isSupersededBy(other, own) : completedFuture(true);
    }

    private boolean isTwin(HostInfo other) {
        return resources.directory().id().equals(other.id()) && !other.address().equals(resources.address());
    }

    /** Returns whether this host's peers work with its twin instead, so that this host is a duplicate. */
    private boolean isReplacedBy(HostInfo twin, HostInfo own) {
        List<String> peers = new ArrayList<>(own.neighbours());
        peers.removeAll(List.of(own.address(), twin.address()));
        // A moved host may know its original only through a host that was left behind.
        boolean hasSamePeers = !twin.address().equals(movedFrom)
                || (!peers.isEmpty() && twin.neighbours().containsAll(peers));
        boolean isOutOfUse = twin.fleet().equals(own.fleet()) && twin.isInService() && !own.isInService();
        return isOutOfUse && hasSamePeers && !own.hasGivenUp(twin);
    }

    /** Acts on a twin, and lets it do the same, because the old side does not know the new side's addresses. */
    private CompletableFuture<Void> meetTwin(HostInfo twin) {
        return compareWithTwin(twin).thenCompose(done -> introduceTo(twin));
    }

    private CompletableFuture<Void> introduceTo(HostInfo other) {
        if (fencing.stopsMetadata() || other.details().isCopy()) {
            return completedFuture(null);
        }
        Hosts asClient = calls::callAsClient;
        return Async.settled(asClient.within(async, 2 * resources.electionNanos())
                .call(other.address(), new Request.Introduce(self.get())));
    }

    /** Handles {@link Request.Introduce}. */
    CompletableFuture<Void> onIntroduced(HostInfo other) {
        if (isTwin(other)) {
            return compareWithTwin(other);
        }
        HostInfo own = self.get();
        boolean reportsConflict = other.conflict()
                .filter(alarm -> alarm.otherFleet().equals(own.fleet()))
                .isPresent();
        if (reportsConflict && own.isRebuildOf(other.fleet()) && own.mayBeRehearsalOf(other.lineage())) {
            raiseAboutRebuild(other, /* isNewSide= */ true);
        }
        return completedFuture(null);
    }

    private CompletableFuture<Void> compareWithTwin(HostInfo twin) {
        HostInfo own = self.get();
        if (isStopped(own) || isStopped(twin)) {
            return completedFuture(null);
        }
        if (own.details().hasMoved() && !own.hasGivenUp(twin)) {
            // This host has not served at its new address yet, and its peers are still those of the original.
            return fencing.fenceAsCopyOf(twin.address());
        }
        if (twin.isRebuildOf(own.fleet())) {
            return isSupersededBy(twin, own)
                    .thenCompose(isSuperseded ->
                            isSuperseded ? fencing.fenceAsCopyOf(twin.address()) : completedFuture(null));
        }
        if (own.isRebuildOf(twin.fleet())) {
            if (isOriginal(twin, own.originalsIn(twin.lineage()))) {
                raiseAboutRebuild(twin, /* isNewSide= */ true);
            }
            return completedFuture(null);
        }
        // A starting host must load its metadata to tell how another fleet is related to its own.
        boolean isLoading = own.details().metadataIndex() == 0 || twin.details().metadataIndex() == 0;
        if (isLoading && !own.fleet().equals(twin.fleet())) {
            return completedFuture(null);
        }
        if (twin.hasGivenUp(own)) {
            return fencing.fenceAsCopyOf(twin.address());
        }
        boolean willTwinStop = twin.details().hasMoved() || own.hasGivenUp(twin);
        if (!willTwinStop) {
            raiseAboutMove(twin, own);
        }
        return completedFuture(null);
    }

    private static boolean isStopped(HostInfo host) {
        return host.details().fence().filter(HostFence::stopsMetadata).isPresent()
                || host.details().origin().isCopy();
    }

    private void raiseAboutMove(HostInfo twin, HostInfo own) {
        Set<String> otherSide = new TreeSet<>(twin.neighbours());
        own.neighbours().forEach(otherSide::remove);
        otherSide.add(twin.address());
        boolean isNewSide = twin.address().equals(movedFrom);
        hostAlarm.raise(new HostConflict(MOVED, isNewSide, twin.address(), twin.fleet(), List.copyOf(otherSide)));
    }

    private void raiseAboutRebuild(HostInfo other, boolean isNewSide) {
        hostAlarm.raise(new HostConflict(RECOVERED, isNewSide, other.address(), other.fleet(), List.of()));
    }

    /**
     * Returns whether this host must give way to a rebuild of its fleet. If not, raises the alarm or, while the rebuild
     * used a directory at a new address whose original may only be down, fences this host until that is settled.
     */
    private CompletableFuture<Boolean> isSupersededBy(HostInfo rebuilt, HostInfo own) {
        if (!rebuilt.mayBeRehearsalOf(own.lineage())) {
            return completedFuture(true);
        }
        if (hostAlarm
                .current()
                .filter(alarm -> alarm.otherFleet().equals(rebuilt.fleet()))
                .isPresent()) {
            return completedFuture(false);
        }
        Origin origin = rebuilt.details().origin();
        List<Origin.Relocation> originals = rebuilt.originalsIn(own.lineage());
        List<Origin.Relocation> moved = origin.movedSince(own.lineage());
        boolean tookPart = origin.survivors().contains(own.address());
        List<String> candidates = new ArrayList<>(List.of(own.address()));
        if (tookPart) {
            candidates.addAll(addressesOf(moved)); // a rehearsal counts any host that it reaches as a survivor
        } else {
            candidates.addAll(moved.isEmpty() ? addressesOf(originals) : contacts());
        }
        return isAnyInFleet(candidates, host -> isOriginal(host, originals)).thenCompose(isRunning -> {
            if (!own.fleet().equals(fleet())) {
                return completedFuture(false);
            }
            if (isRunning) {
                raiseAboutRebuild(rebuilt, /* isNewSide= */ false);
                return liftDispute().thenApply(done -> false);
            }
            if (tookPart || moved.isEmpty()) {
                return completedFuture(true);
            }
            return dispute(rebuilt, moved).thenApply(done -> false);
        });
    }

    /** A host that has yet to serve at a new address is no original, but a survivor or a further copy. */
    private static boolean isOriginal(HostInfo host, List<Origin.Relocation> originals) {
        boolean hasId = originals.stream().anyMatch(each -> each.host().equals(host.id()));
        return hasId && !host.details().hasMoved() && !isStopped(host);
    }

    private static List<String> addressesOf(List<Origin.Relocation> originals) {
        return originals.stream().map(Origin.Relocation::formerAddress).toList();
    }

    private CompletableFuture<Boolean> isAnyInFleet(List<String> addresses, Predicate<HostInfo> test) {
        ClusterId fleet = fleet();
        return Census.take(hosts, addresses, other -> false)
                .thenApply(census ->
                        census.found().stream().anyMatch(other -> other.fleet().equals(fleet) && test.test(other)));
    }

    private CompletableFuture<Void> dispute(HostInfo rebuilt, List<Origin.Relocation> moved) {
        if (fencing.fence().isPresent() || hostAlarm.hasCause(RECOVERED)) {
            return completedFuture(null);
        }
        List<MemberId> originals = moved.stream().map(Origin.Relocation::host).toList();
        return fencing.set(new HostFence(HostFence.Kind.DISPUTED, rebuilt.address(), originals));
    }

    /** Ends a dispute if an original works in this fleet again, even if the rebuilt fleet is down. */
    CompletableFuture<Void> reviewDispute() {
        if (!fencing.isFencedAs(HostFence.Kind.DISPUTED)) {
            return completedFuture(null);
        }
        List<MemberId> originals = fencing.fence().orElseThrow().originals();
        return isAnyInFleet(contacts(), other -> other.hasQuorum() && originals.contains(other.id()))
                .thenCompose(isRunning -> isRunning ? liftDispute() : completedFuture(null));
    }

    private CompletableFuture<Void> liftDispute() {
        return fencing.isFencedAs(HostFence.Kind.DISPUTED) ? fencing.lift() : completedFuture(null);
    }

    /** Checks whether this host's original runs at the previous address. Called at the start, and on every tick. */
    CompletableFuture<Void> lookForOriginal() {
        if (movedFrom.isEmpty() || fencing.stopsMetadata()) {
            return completedFuture(null);
        }
        return findTwin(movedFrom).thenCompose(twin -> twin.map(this::meetTwin).orElseGet(() -> completedFuture(null)));
    }

    /**
     * Contacts the other side while the alarm stands, to learn of an operator's decision. Called on every tick.
     *
     * @param meet makes this host follow a rebuilt fleet, if it may
     */
    CompletableFuture<?> reviewAlarm(Function<HostInfo, CompletableFuture<Boolean>> meet) {
        HostConflict alarm = hostAlarm.current().orElse(null);
        if (alarm == null) {
            return completedFuture(null);
        }
        if (alarm.cause() == MOVED) {
            return reviewMove(alarm);
        }
        if (alarm.isNewSide()) {
            HostInfo own = self.get();
            boolean isLoaded = own.details().metadataIndex() > 0;
            if (isLoaded && !own.provenance().isUndeclaredRebuild()) {
                hostAlarm.end();
            }
            return completedFuture(null);
        }
        return hosts.call(alarm.otherHost(), new Request.Describe()).thenCompose(other -> {
            if (!other.isRebuildOf(fleet())) {
                return completedFuture(true);
            }
            return introduceTo(other).thenCompose(done -> meet.apply(other));
        });
    }

    private CompletableFuture<Void> reviewMove(HostConflict alarm) {
        return findTwin(alarm.otherHost()).thenCompose(twin -> {
            if (twin.isPresent() && !isStopped(twin.get())) {
                missedPolls = 0;
                return meetTwin(twin.get());
            }
            missedPolls++;
            if (missedPolls >= MAX_MISSED_POLLS && hostAlarm.hasCause(MOVED)) {
                missedPolls = 0;
                hostAlarm.end();
            }
            return completedFuture(null);
        });
    }

    /**
     * Records that an operator has given up the other copies of this host's directory. If this host is fenced as a copy
     * of another, that host stops before this one resumes.
     */
    CompletableFuture<Void> giveUpOld() {
        String other = fencing.fence()
                .filter(HostFence::isCopy)
                .map(HostFence::otherHost)
                .or(() -> hostAlarm.current().map(HostConflict::otherHost))
                .orElse(movedFrom);
        return findTwin(other).thenCompose(twin -> {
            boolean wasFenced = fencing.isFencedAs(HostFence.Kind.COPY);
            if (wasFenced && twin.filter(host -> host.isRebuildOf(fleet())).isPresent()) {
                throw new NotDoneException("Host " + resources.address() + " is on the old side, because host " + other
                        + " has rebuilt its fleet. Nothing has changed.");
            }
            List<ClusterId> givenUp = self.get().isInService() ? List.of() : List.of(fleet());
            declarations.giveUp(
                    givenUp, twin.map(host -> host.provenance().givenUpAtMs()).orElse(0L));
            if (wasFenced) {
                fencing.eraseFence();
            }
            CompletableFuture<Void> told = twin.map(this::introduceTo).orElseGet(() -> completedFuture(null));
            return wasFenced ? told.thenCompose(done -> fencing.applyFence()) : told;
        });
    }

    /** Returns the twin that responds at an address, which may be empty. */
    private CompletableFuture<Optional<HostInfo>> findTwin(String address) {
        if (address.isEmpty()) {
            return completedFuture(Optional.empty());
        }
        return hosts.call(address, new Request.Describe())
                .handle((other, failure) -> Optional.ofNullable(other).filter(this::isTwin));
    }

    private ClusterId fleet() {
        return resources.directory().fleet().id();
    }

    /** Returns the fleet's hosts. A fenced host does not update its saved contacts, so the metadata may list more. */
    private List<String> contacts() {
        Stream<String> saved = resources.directory().fleet().contacts().stream();
        Stream<String> listed =
                self.get().neighbours().stream().filter(address -> !address.equals(resources.address()));
        return Stream.concat(saved, listed).distinct().toList();
    }
}
