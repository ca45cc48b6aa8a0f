package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of joining, leaving and member identity. */
final class MembershipMutants {
    private MembershipMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s1-change-before-the-own-term-has-committed",
                    "A new leader changes the membership before an entry of its own term is committed.",
                    CORE.edit("Membership", """
                            if (!commitment.hasCommittedInTerm(leader)) {
                                return notReady();
                            }
                            Configuration settled
                            """, "Configuration settled"),
                    CORE.edit("Membership", """
                            private @Nullable Obstacle obstacle(LeaderState leader) {
                                if (!commitment.hasCommittedInTerm(leader)) {
                                    return notReady();
                                }
                            """, "private @Nullable Obstacle obstacle(LeaderState leader) {")),
            Mutant.of(
                    "s2-joint-entries-are-committed-by-the-new-half",
                    "In joint consensus an entry is committed when a majority of C_new has it.",
                    CORE.edit(
                            "configuration/Quorum",
                            "return configuration.isJoint() ? Math.min(agreed, majorityReached(configuration.outgoing(), reached)) : agreed;",
                            "return agreed;")),
            Mutant.of(
                    "s2-joint-elections-are-won-by-the-new-half",
                    "In joint consensus a candidate is elected by a majority of C_new.",
                    CORE.edit(
                            "Elections",
                            "if (Quorum.isQuorum(configuration, id -> candidate.votes.getOrDefault(id, false))) {",
                            "if (Quorum.isQuorum(configuration.settled(), id -> candidate.votes.getOrDefault(id, false))) {")),
            Mutant.of(
                    "s2-joint-elections-are-won-by-the-old-half",
                    "In joint consensus a candidate is elected by a majority of C_old.",
                    CORE.edit(
                            "Elections",
                            "if (Quorum.isQuorum(configuration, id -> candidate.votes.getOrDefault(id, false))) {",
                            """
                            Configuration half = configuration.isJoint()
                                    ? Configuration.of(configuration.outgoing().toArray(Server[]::new))
                                    : configuration;
                            if (Quorum.isQuorum(half, id -> candidate.votes.getOrDefault(id, false))) {
                            """)),
            Mutant.of(
                    "s2-new-leader-leaves-an-uncommitted-joint-configuration",
                    "A new leader that finds a joint configuration leaves it before that is committed.",
                    CORE.edit("Membership", """
                            && current.index() <= state.log.commitIndex()
                            && commitment.hasCommittedInTerm(leader)) {
                            """, """
                            && (current.index() <= state.log.commitIndex()
                                    || state.log.termAt(current.index()) < leader.term)) {
                            """)),
            Mutant.of(
                    "s2-new-leader-never-leaves-a-joint-configuration",
                    "A new leader never leaves a joint configuration from an earlier term.",
                    CORE.edit(
                            "Membership",
                            "&& commitment.hasCommittedInTerm(leader)) {",
                            "&& state.log.termAt(current.index()) == leader.term) {")),
            Mutant.of(
                    "s2-recovered-joint-configuration-is-taken-for-the-new-one",
                    "A member that restarts in a joint configuration uses only C_new.",
                    CORE.edit("RaftLog", "stored.configurations(), stored.snapshot().removed());", """
                            stored.configurations().stream()
                                    .map(at -> new ConfigurationAt(
                                            at.index(), at.configuration().settled()))
                                    .toList(),
                                    stored.snapshot().removed());
                            """)),
            Mutant.of(
                    "s3-promotion-bypasses-the-guards",
                    "Automatic promotions skip the preconditions of membership changes.",
                    CORE.edit("Membership", "if (obstacle(leader) != null) {", "if (false) {")),
            Mutant.of(
                    "s3-removal-bypasses-the-guards",
                    "Removals don't wait until the change before them is committed.",
                    CORE.edit("Membership", """
                            Obstacle obstacle = obstacle(leader);
                            if (obstacle == null) {
                                obstacle = step(leader, event, target);
                            }
                            """, """
                            boolean isRemoval = wanted.changes().stream().anyMatch(change -> change instanceof dev.pando.core.membership.Change.Remove);
                            Obstacle obstacle = isRemoval ? null : obstacle(leader);
                            if (obstacle == null) {
                                obstacle = step(leader, event, target);
                            }
                            """)),
            Mutant.of(
                    "s6-new-leader-forgets-uncommitted-members",
                    "A new leader sends its log only to members of the committed configuration.",
                    CORE.edit(
                            "Roles",
                            "for (Server server : state.configuration().servers()) {\n addFollower(leader, server.id());",
                            """
                            for (Server server : state.log.committedConfiguration().configuration().servers()) {
                                addFollower(leader, server.id());
                            """)),
            Mutant.of(
                    "s6-joint-consensus-is-left-twice",
                    "A leader appends C_new again as long as the one before is not committed.",
                    CORE.edit("Membership", """
                            private void leaveJoint(LeaderState leader) {
                                ConfigurationAt current = state.configurationAt();
                            """, """
                            private void leaveJoint(LeaderState leader) {
                                ConfigurationAt current = state.log.committedConfiguration();
                            """)),
            Mutant.of(
                    "s9-cut-configuration-stays-in-effect",
                    "The Raft core keeps using a configuration that was truncated.",
                    CORE.edit("RaftLog", "configurations.truncate(from);", "")),
            Mutant.of(
                    "s9-leave-is-answered-before-it-commits",
                    "A leave is acknowledged before its entry commits, and the entry can be overwritten.",
                    RAFT.edit(
                            "runtime/membership/ConfigChangeQueue",
                            "if (first == null || appendedIndex == 0 || node.commitIndex() < appendedIndex) {",
                            "if (first == null || appendedIndex == 0) {")),
            Mutant.of(
                    "s9-leave-is-answered-in-joint-consensus",
                    "A leave is acknowledged in the joint configuration, in which the member still counts.",
                    RAFT.edit(
                            "runtime/membership/ConfigChangeQueue",
                            "if (isAppendedJoint && committed.configuration().isJoint()) {",
                            "if (false) {")),
            Mutant.of(
                    "s9-removed-member-may-come-back",
                    "A member does not persist its removal, and can be resumed.",
                    RAFT.edit(
                            "runtime/context/IdentityStore",
                            "save(identity.asRemoved(mayRejoin), () -> {}, full -> {});",
                            "")),
            Mutant.of(
                            "s10-other-clusters-are-welcome",
                            "A member accepts connections from members of other clusters.",
                            RAFT.edit(
                                    "runtime/node/ConnectionAcceptor",
                                    "if (!anyClusterWillDo && !hello.cluster().equals(cluster)) {",
                                    "if (!anyClusterWillDo && hello.sender() == null && !hello.cluster().equals(cluster)) {"))
                    .ruleTestsAlone("A simulation has one cluster."),
            Mutant.of(
                    "s10-ids-coincide",
                    "Member ids have so few random bits that they collide.",
                    RAFT.edit(
                            "runtime/bootstrap/IdentityResolver",
                            "MemberId id = new MemberId(environment.random(), environment.random());",
                            "MemberId id = new MemberId(1, environment.random() & 1);")),
            Mutant.of(
                    "s5-wiped-member-comes-back-under-its-old-id",
                    "A member's id is made from its address, and survives the loss of its disk.",
                    RAFT.edit(
                            "runtime/bootstrap/IdentityResolver",
                            "MemberId id = new MemberId(environment.random(), environment.random());",
                            "MemberId id = new MemberId(1, advertised.hashCode());")),
            Mutant.of(
                    "s28-change-is-answered-by-whatever-commits-there",
                    "A change counts as committed when any entry commits at its index.",
                    RAFT.edit("runtime/membership/ConfigChangeQueue", """
                            if (!node.core().matches(appendedIndex, appendedTerm)) {
                                return; // another leader overwrote the entry; leaderChanged() rejects the request
                            }
                            """, ""),
                    RAFT.edit(
                            "runtime/membership/ConfigChangeQueue",
                            "List<PendingChange> lost = List.copyOf(waiting);",
                            """
                            if (appendedIndex != 0) {
                                return;
                            }
                            List<PendingChange> lost = List.copyOf(waiting);
                            """),
                    RAFT.edit(
                            "runtime/node/LeaderRequestRouter",
                            "rejectWhere(f -> true, \"The leader has changed. Retry the request.\");",
                            "")),
            Mutant.of(
                    "s28-retried-join-is-refused",
                    "A retried join is rejected because the joiner's id is in use.",
                    CORE.edit(
                            "Target",
                            "if (current.servers().contains(server)) {",
                            "if (current.isVoter(server.id())) {")),
            Mutant.of(
                    "s28-joiner-gives-up-when-an-entry-names-it",
                    "A joiner stops retrying once an uncommitted configuration includes it.",
                    RAFT.edit(
                            "runtime/node/CommitPipeline",
                            "identity.established(node.configuration().contains(node.self()));",
                            """
                            identity.established(node.configuration().contains(node.self()));
                            if (node.configuration().contains(node.self())) {
                                components.lifecycle.close();
                            }
                            """),
                    RAFT.edit(
                            "runtime/bootstrap/IdentityResolver",
                            """
                            return identity.state() == Identity.State.JOINING
                                    || (identity.state() == Identity.State.ESTABLISHED
                                            && !identity.admission().via().isEmpty()
                                            && !wasAdmitted);
                            """,
                            "return identity.state() == Identity.State.JOINING && !wasAdmitted;")),
            Mutant.of(
                    "s28-replica-takes-itself-for-let-in",
                    "A read replica does not retry its join after the entry that added it is overwritten.",
                    RAFT.edit(
                            "runtime/bootstrap/IdentityResolver",
                            "c.configuration().isReplica(identity.member()) && c.index() <= log.commitIndex()",
                            "c.configuration().isReplica(identity.member())")),
            Mutant.of(
                    "s10-recovery-changes-the-log-first",
                    "Recovery writes the single-member configuration before the new cluster id.",
                    RAFT.edit("runtime/offline/LocalRecovery", """
                            directory.save(recoveredIdentity(cluster, lostAddresses));
                            if (store == null) {
                                store = SurvivorLog.open(directory); // only the new cluster may have a recreated vote
                            }
                            if (indexes != null) {
                                indexes.writeTo(store);
                            }
                            store.write(List.of(singleMemberWrite(store, cluster)));
                            """, """
                            if (store == null) {
                                store = SurvivorLog.open(directory);
                            }
                            if (indexes != null) {
                                indexes.writeTo(store);
                            }
                            store.write(List.of(singleMemberWrite(store, cluster)));
                            directory.save(recoveredIdentity(cluster, lostAddresses));
                            """)),
            Mutant.of(
                    "s10-copies-are-welcome",
                    "A copy of a running member is accepted as that member.",
                    RAFT.edit(
                            "runtime/peer/IncarnationRegistry",
                            "if (known == null || known == incarnation) {",
                            "if (true) {")),
            Mutant.of(
                    "s10-former-address-is-not-asked",
                    "A member that restarts at a new address participates without probing its former address.",
                    RAFT.edit("runtime/bootstrap/StartChecks", "former != null", "false")),
            Mutant.of(
                    "s5-lost-acknowledgements-count",
                    "A follower's loss of acknowledged entries is ignored.",
                    CORE.edit("Replication", "progress.isLacking = true;", "if (true) {\nreturn;\n}")),
            Mutant.of(
                    "refused-duplicate-starts-again",
                    "A directory that was refused as a duplicate replaces the real member while that is down.",
                    RAFT.edit("runtime/context/IdentityStore", "save(marked,", "save(identity,")),
            Mutant.of(
                    "lagging-peer-refuses-the-moved-member",
                    "A peer that still lists a member's former address gets the moved member refused as a duplicate.",
                    RAFT.edit("runtime/node/PeerWiring", "return isRegistered", "return false")),
            Mutant.of(
                    "s5-late-refusal-is-taken-for-a-loss",
                    "A delayed rejection is mistaken for the loss of acknowledged entries.",
                    CORE.edit(
                            "Replication",
                            "if (progress.lossCheckRound == 0 || response.index() > progress.lossCheckIndex) {",
                            "if (progress.lossCheckRound == 0) {")),
            Mutant.of(
                    "l1-unreached-address-is-noted",
                    "A new address is recorded although no probe reached the member there.",
                    RAFT.edit("runtime/membership/ConfigChangeQueue", "if (incarnation == null) {", "if (false) {"),
                    RAFT.edit(
                            "runtime/membership/ConfigChangeQueue",
                            "Long incarnation = probe.incarnation();",
                            "long incarnation = probe.incarnation() == null ? 0 : probe.incarnation();")),
            Mutant.of(
                    "l1-moved-members-hear-of-nothing",
                    "A member that has moved receives no messages until its new address is recorded.",
                    RAFT.edit("runtime/peer/PeerConnections", """
                            if (isOpen(message.to())) {
                                send(message.to(), packet);
                            } else if (supportsClusterLevel(message.to())) {
                                sendInbound(message.to(), packet);
                            }
                            """, "send(message.to(), packet);")),
            Mutant.of(
                    "l1-live-member-is-replaced",
                    "A joiner replaces a member that is still responsive.",
                    RAFT.edit(
                            "runtime/membership/ConfigChangeQueue",
                            "if (node.isResponsive(replaced)) {",
                            "if (false) {")),
            Mutant.of(
                    "l7-unready-change-keeps-all-waiting",
                    "A change whose new voters don't catch up keeps all changes behind it waiting.",
                    RAFT.edit(
                            "runtime/membership/ConfigChangeQueue",
                            "&& (!isTransient(refused.reason()) || hasCatchUpTimedOut(refused.reason()))) {",
                            "&& !isTransient(refused.reason())) {")),
            Mutant.of(
                    "l1-learner-is-promoted-unheard",
                    "A learner is promoted before it responds, so a wrong address can cost the quorum.",
                    CORE.edit(
                            "Membership",
                            "if (progress != null && progress.catchUp.isCaughtUp() && liveness.mayBeVoter(progress)) {",
                            "if (progress != null) {")),
            Mutant.of(
                    "l1-change-takes-the-quorum-away",
                    "A member may leave although the remaining responsive voters are not a quorum.",
                    CORE.edit(
                            "Membership",
                            "if (obstacle == null && !event.reconfiguration().isForced()) {",
                            "if (false) {")),
            Mutant.of(
                    "l2-removed-leader-leads-on",
                    "A leader keeps leading after its removal is committed.",
                    CORE.edit("RaftCore", "if (membership.isRemoved()) {", "if (false) {")),
            Mutant.of(
                    "l2-leader-resigns-before-its-removal-commits",
                    "A leader that removes itself steps down when that is appended.",
                    CORE.edit(
                            "Membership",
                            "return !state.isVoter() && state.configurationAt().index() <= state.log.commitIndex();",
                            "return !state.isVoter();")),
            Mutant.of(
                    "p3-removed-member-is-told-by-leaders-only",
                    "Only leaders notify a removed member, so one that reaches only followers campaigns forever.",
                    CORE.edit(
                            "RaftCore",
                            "membership.notifyIfRemoved(request.from());",
                            "whenLeading(leader -> membership.notifyIfRemoved(request.from()));")),
            Mutant.of(
                    "p7-replica-does-not-inquire",
                    "A read replica that was removed during a partition waits for a leader forever.",
                    CORE.edit(
                            "Elections",
                            "if (!campaigns || state.role instanceof CandidateState) {",
                            "if (campaigns && state.role instanceof CandidateState) {")),
            Mutant.of(
                    "p18-voter-inquires-of-voters-only",
                    "A voter that missed its removal does not query read replicas after all other voters have moved.",
                    CORE.edit(
                            "Elections",
                            "if (!campaigns || state.role instanceof CandidateState) {",
                            "if (!campaigns) {")),
            Mutant.of(
                    "p19-who-may-be-removed-is-not-looked-for",
                    "A member that has moved does not contact a peer whose removal is only in its own log.",
                    CORE.edit("RaftCore", "return state.log.servers();", "return state.configuration().servers();")),
            Mutant.of(
                    "p6-removed-member-is-told-in-a-term",
                    "A removed member ignores a removal notice from a lower term.",
                    CORE.edit("Elections", "if (message.index() > state.log.committedConfiguration().index()) {", """
                            if (message.index() > state.log.committedConfiguration().index()
                                    && message.term() >= state.term()) {
                            """)),
            Mutant.of(
                    "p5-late-join-brings-a-removed-member-back",
                    "A delayed join request adds a member that has since left.",
                    CORE.edit("ConfigurationHistory", "return removed.contains(id);", "return false;")),
            Mutant.of(
                    "p4-clients-hear-of-no-other-members",
                    "A client gets no roster updates, so it knows no other member when its own leaves.",
                    RAFT.edit(
                            "runtime/node/StateChangeNotifier",
                            "components.packetRouter.rosterChanged(components.statusPublisher.statusReply(UNSOLICITED));",
                            "")));
}
