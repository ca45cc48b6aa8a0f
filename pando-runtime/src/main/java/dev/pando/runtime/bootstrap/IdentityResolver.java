package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.core.StoredLog;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.FailureCause;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.descent.ClusterOrigins;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.Quarantines;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.recovery.Displacement;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.offline.TrialStart;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines a starting member's identity (member id, cluster id and membership state): creates a new one, or checks
 * that the stored one may still be used. Runs on the thread that starts the member.
 */
final class IdentityResolver {
    private final Environment environment;
    private final NodeOptions options;
    private final MemberLogger log;

    IdentityResolver(Environment environment, NodeOptions options, MemberLogger log) {
        this.environment = environment;
        this.options = options;
        this.log = log;
    }

    /** Returns the member's identity: a new one, already synced, or the stored one updated with the current options. */
    Identity identify(DataDirectory directory, Intent intent, String advertised, List<String> via) throws IOException {
        Identity found = directory.identity().orElse(null);
        if (found == null) {
            Identity created = newIdentity(directory, intent, advertised, via);
            directory.save(created);
            return created;
        }
        if (found.mayRejoin()) {
            WitnessChecks.checkStoredRole(options, found, directory.path());
            return rejoin(directory, found, intent, advertised, via);
        }
        if (found.isDisplaced() && intent == Intent.JOIN && hasNoEntries(directory)) {
            return joinAgain(directory, found, advertised, via);
        }
        if (found.isDisplaced()) {
            throw Displacement.failure(found, directory.path());
        }
        if (found.isQuarantined()) {
            throw Quarantines.failure(found, directory.path());
        }
        String refusal = found.refusal(directory.path());
        if (refusal != null) {
            throw found.state() == Identity.State.REMOVED ? removed(refusal) : FailureCause.unusableData(refusal);
        }
        if (WitnessChecks.correctsRole(options, found)) {
            // The member takes a new id, because the cluster may have recorded the old one in the other role.
            MemberId newId = new MemberId(environment.random(), environment.random());
            List<String> contacts =
                    intent == Intent.JOIN ? via : found.admission().via();
            Admission corrected = admission(contacts, found.admission());
            return new Identity(newId, found.cluster(), Identity.State.JOINING, advertised, corrected);
        }
        WitnessChecks.checkStoredRole(options, found, directory.path());
        boolean isRejoining = found.state() == Identity.State.JOINING && intent == Intent.JOIN;
        boolean lacksCluster = found.cluster().equals(ClusterId.UNKNOWN);
        return found.withAdvertised(advertised)
                .withCluster(isRejoining && lacksCluster ? environment.cluster() : found.cluster())
                .withAdmission(isRejoining ? admission(via, found.admission()) : found.admission());
    }

    /** Replaces a member that left. Only a join may: a start would bootstrap a second cluster beside the first. */
    private Identity rejoin(DataDirectory directory, Identity left, Intent intent, String advertised, List<String> via)
            throws IOException {
        String refusal = "Member " + left.member() + " was removed from its cluster, or left it, so it can't be"
                + " resumed from " + directory.path() + ". ";
        if (options.logStore() != null) { // Pando can neither copy nor empty the application's store
            throw removed(refusal + "Join as a new member with an empty data directory and an empty log store.");
        }
        if (intent != Intent.JOIN) {
            throw removed(refusal + "Join the cluster through a running member instead.");
        }
        Identity successor = newIdentity(directory, intent, advertised, via);
        Path copy = directory.replaceLeftMember(successor);
        log.info(
                "Member {} has left its cluster, and joins as a new member. Its old data is in {}, and may be deleted"
                        + " once the join has succeeded.",
                left.member(),
                copy);
        return successor;
    }

    /** Returns false if the log cannot be read. A custom log store is bound to its member's id, so it is never reused. */
    private boolean hasNoEntries(DataDirectory directory) {
        if (options.logStore() != null) {
            return false;
        }
        try (DataDirectory overlay =
                TrialStart.openOverlay(environment.disk(), directory.path(), LogOptions.defaults())) {
            return overlay.openGroup(NodeConfig.GROUP).lastIndex() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Replaces a member whose cluster was recovered before the member had received an entry. Nothing is lost. */
    private Identity joinAgain(DataDirectory directory, Identity displaced, String advertised, List<String> via)
            throws IOException {
        Admission before = displaced.admission();
        // The member that it was to replace is not in the recovered cluster.
        Admission kept = new Admission(before.via(), before.isReplica(), /* replaced= */ null, before.isWitness());
        MemberId newId = new MemberId(environment.random(), environment.random());
        Identity successor =
                new Identity(newId, environment.cluster(), Identity.State.JOINING, advertised, admission(via, kept));
        directory.save(successor);
        log.info("Member {} had no data when its cluster was replaced, and joins as a new member.", displaced.member());
        return successor;
    }

    private static InvalidDataException removed(String message) {
        return FailureCause.invalidData(FailureCause.Kind.MEMBER_REMOVED, message);
    }

    private Identity newIdentity(DataDirectory directory, Intent intent, String advertised, List<String> via) {
        MemberId id = new MemberId(environment.random(), environment.random());
        return switch (intent) {
            case RESUME ->
                throw new InvalidDataException("There is no member in " + directory.path()
                        + ": nothing to resume. Check that the right disk is mounted. Use start to"
                        + " create a new cluster, or join to enter an existing one.");
            case START ->
                new Identity(id, newCluster(), Identity.State.FOUNDING, advertised, Admission.NONE)
                        .withLoneSeed(options.peers().size() > 1);
            // After a crash, the others may have the first entry while this member lacks it, so it can only join.
            case JOIN, START_TOGETHER ->
                new Identity(
                        id, environment.cluster(), Identity.State.JOINING, advertised, admission(via, Admission.NONE));
        };
    }

    private ClusterId newCluster() {
        ClusterId id = environment.newCluster();
        boolean isChosenByHost = environment.groupName() != null;
        return isChosenByHost ? id : ClusterOrigins.bootstrapped(id, options.peers());
    }

    /** Keeps the options of the earlier join attempt unless the current options override them. */
    private Admission admission(List<String> via, Admission before) {
        MemberId replaced = options.replaces();
        // A list of peers lacks the unlisted members that the earlier attempt had discovered.
        List<String> contacts = options.peers().isEmpty()
                ? via
                : Stream.concat(via.stream(), before.via().stream()).distinct().toList();
        return new Admission(
                contacts,
                options.isReadReplica() || before.isReplica(),
                replaced == null ? before.replaced() : replaced,
                options.isWitness());
    }

    /**
     * Whether the member must still request to join. It keeps requesting until it appears as a voter in any
     * configuration in its log, or as a read replica in a committed one, because the entry that admitted it may have
     * been overwritten. A member that got that far never rejoins automatically after it is removed.
     */
    static boolean isJoining(Identity identity, LogStore store) {
        StoredLog log = store.recoveredLog();
        boolean wasAdmitted = log.configurations().stream()
                .anyMatch(c -> c.configuration().isVoter(identity.member())
                        || (c.configuration().isReplica(identity.member()) && c.index() <= log.commitIndex()));
        return identity.state() == Identity.State.JOINING
                || (identity.state() == Identity.State.ESTABLISHED
                        && !identity.admission().via().isEmpty()
                        && !wasAdmitted);
    }

    /** Returns the member's address in its latest configuration if it has since moved; otherwise null. */
    static @Nullable String formerAddress(Identity identity, LogStore store) {
        List<StoredLog.ConfigurationAt> known = store.recoveredLog().configurations();
        if (known.isEmpty()) {
            return null;
        }
        return known.get(known.size() - 1)
                .configuration()
                .server(identity.member())
                .map(Server::address)
                .filter(address -> !address.equals(identity.advertised()) && !UnknownAddress.is(address))
                .orElse(null);
    }
}
