package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that break a rule for only one kind of caller: local, remote, or forwarded by a follower. */
final class RemoteCallerMutants {
    private RemoteCallerMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "clients-linearizable-query-by-lease",
                    "A member serves a client's linearizable query from the lease.",
                    RAFT.edit(
                            "runtime/read/QueryHandler",
                            "query.freshness() == Packet.Query.Freshness.LEASE",
                            "query.freshness() != Packet.Query.Freshness.LOCAL")),
            Mutant.of(
                    "clients-lease-query-is-local",
                    "A member serves a client's lease query without a lease.",
                    RAFT.edit(
                            "runtime/read/QueryHandler",
                            "query.freshness() == Packet.Query.Freshness.LOCAL",
                            "query.freshness() != Packet.Query.Freshness.LINEARIZABLE")),
            Mutant.of(
                    "client-sends-linearizable-as-lease",
                    "A client sends a linearizable query as a lease query.",
                    RAFT.edit(
                            "client/request/PendingQueries",
                            "-> Packet.Query.Freshness.LINEARIZABLE;",
                            "-> Packet.Query.Freshness.LEASE;")),
            Mutant.of(
                    "client-read-index-by-lease",
                    "A client accepts a read index from the lease.",
                    RAFT.edit(
                            "client/request/PendingRequests",
                            "new Packet.ReadIndex(id, false, false)",
                            "new Packet.ReadIndex(id, true, false)")),
            Mutant.of(
                    "forwarded-read-by-lease",
                    "A follower forwards a linearizable read as a lease read.",
                    RAFT.edit(
                            "runtime/node/LeaderRequestRouter",
                            "new Packet.ReadIndex(id, read.leaseSuffices(), true,",
                            "new Packet.ReadIndex(id, true, true,")),
            Mutant.of(
                    "local-barrier-by-lease",
                    "A barrier is served from the lease.",
                    RAFT.edit("runtime/local/LocalSync", "= barrierAsync(false);", "= barrierAsync(true);")),
            Mutant.of(
                    "leader-accepts-oversized-payload",
                    "Only the sender checks the size of a payload.",
                    RAFT.edit("runtime/catalog/CommandValidator", "oversized != null", "false")),
            Mutant.of(
                    "leader-rejects-what-a-follower-allows",
                    "A leader checks a payload against its own size limit, although another member's is higher.",
                    RAFT.edit("runtime/context/EntryLimit", "inUse.opened(stated);", "")),
            Mutant.of(
                    "client-may-skip-commands",
                    "A client can submit the admin operation that skips a command.",
                    RAFT.edit(
                            "runtime/catalog/CommandValidator",
                            "return sender == null ? invalid(",
                            "return machine < 0 ? invalid(")),
            Mutant.of(
                    "member-opens-session-of-another",
                    "A member can open a session in another member's name.",
                    RAFT.edit("runtime/append/SessionOpener", "owner != null && !owner.equals(sender)", "false")),
            Mutant.of(
                    "non-member-opens-session",
                    "A server outside the configuration can open a member session.",
                    RAFT.edit(
                            "runtime/append/AppendAdmission",
                            "owner != null && !node.configuration().contains(owner)",
                            "false")),
            Mutant.of(
                    "leader-keeps-sessions-of-removed-members",
                    "The leader accepts an append from a member after the entry that removes it.",
                    RAFT.edit("runtime/append/AppendAdmission", "table.retainOwners(node.configuration());", "")));
}
