package dev.pando.runtime.authorization;

import static dev.pando.AccessRole.ADMIN;
import static dev.pando.AccessRole.MONITOR;
import static dev.pando.AccessRole.READ;
import static dev.pando.AccessRole.WRITE;

import dev.pando.AccessRole;
import dev.pando.core.membership.Change;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Append;
import dev.pando.transport.Packet.CloseSession;
import dev.pando.transport.Packet.Compact;
import dev.pando.transport.Packet.ExportEntries;
import dev.pando.transport.Packet.ExportOpen;
import dev.pando.transport.Packet.ExportRead;
import dev.pando.transport.Packet.ForceSkip;
import dev.pando.transport.Packet.Leave;
import dev.pando.transport.Packet.OpenSession;
import dev.pando.transport.Packet.PostponeDeadline;
import dev.pando.transport.Packet.Query;
import dev.pando.transport.Packet.ReadIndex;
import dev.pando.transport.Packet.Reconfigure;
import dev.pando.transport.Packet.Retire;
import dev.pando.transport.Packet.SettleAlarm;
import dev.pando.transport.Packet.Skip;
import dev.pando.transport.Packet.Status;
import dev.pando.transport.Packet.Tail;
import dev.pando.transport.Packet.TailCancel;
import dev.pando.transport.Packet.TailCredit;
import dev.pando.transport.Packet.Transfer;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The table of the packets that a client may send to a member, with the access role that each needs.
 * {@link RequestGate} enforces the roles. A packet that is not listed ends the client's connection.
 */
public final class ClientRules {
    /** The state machines on which the caller needs the role. */
    enum Scope {
        /** At least one of the group's state machines. */
        ANY_MACHINE,
        /** The state machine that the request is for. Its codec may change the role of a command or query. */
        ITS_MACHINE,
        /** All of the group's state machines. */
        WHOLE_GROUP
    }

    /**
     * What one type of packet needs.
     *
     * @param requestId extracts the id that a rejection must carry
     * @param action describes a request for the audit log
     */
    public record Rule(
            AccessRole role, Scope scope, ToLongFunction<Packet> requestId, Function<Packet, String> action) {}

    /** For the packets whose rejection names a session instead of a request. */
    private static final long NO_REQUEST_ID = 0;

    private static final Map<Class<?>, Rule> RULES = Map.ofEntries(
            rule(Status.class, MONITOR, Scope.ANY_MACHINE, Status::requestId, p -> "read status"),
            rule(ReadIndex.class, READ, Scope.ANY_MACHINE, ReadIndex::requestId, p -> "read commit index"),
            rule(OpenSession.class, READ, Scope.ANY_MACHINE, OpenSession::requestId, p -> "open session"),
            rule(CloseSession.class, READ, Scope.ANY_MACHINE, p -> NO_REQUEST_ID, p -> "close session"),
            rule(TailCredit.class, READ, Scope.ANY_MACHINE, TailCredit::requestId, p -> "continue tail"),
            rule(TailCancel.class, READ, Scope.ANY_MACHINE, TailCancel::requestId, p -> "cancel request"),
            rule(Query.class, READ, Scope.ITS_MACHINE, Query::requestId, p -> "query"),
            rule(Tail.class, READ, Scope.WHOLE_GROUP, Tail::requestId, p -> "tail log"),
            rule(ExportOpen.class, READ, Scope.WHOLE_GROUP, ExportOpen::requestId, ClientRules::describe),
            rule(ExportRead.class, READ, Scope.WHOLE_GROUP, ExportRead::requestId, p -> "export snapshot"),
            rule(ExportEntries.class, READ, Scope.WHOLE_GROUP, ExportEntries::requestId, p -> "export entries"),
            rule(Append.class, WRITE, Scope.ITS_MACHINE, p -> NO_REQUEST_ID, ClientRules::describe),
            rule(Retire.class, ADMIN, Scope.ITS_MACHINE, Retire::requestId, p -> "retire " + p.machine()),
            rule(Reconfigure.class, ADMIN, Scope.WHOLE_GROUP, Reconfigure::requestId, ClientRules::describe),
            rule(Transfer.class, ADMIN, Scope.WHOLE_GROUP, Transfer::requestId, ClientRules::describe),
            rule(Leave.class, ADMIN, Scope.WHOLE_GROUP, Leave::requestId, p -> "leave cluster"),
            rule(Skip.class, ADMIN, Scope.WHOLE_GROUP, Skip::requestId, p -> "skip entry " + p.index()),
            rule(
                    ForceSkip.class,
                    ADMIN,
                    Scope.WHOLE_GROUP,
                    ForceSkip::requestId,
                    p -> "force skip of entry " + p.index()),
            rule(
                    PostponeDeadline.class,
                    ADMIN,
                    Scope.WHOLE_GROUP,
                    PostponeDeadline::requestId,
                    p -> "postpone deadline at entry " + p.index()),
            rule(SettleAlarm.class, ADMIN, Scope.WHOLE_GROUP, SettleAlarm::requestId, ClientRules::describe),
            rule(Compact.class, ADMIN, Scope.WHOLE_GROUP, Compact::requestId, ClientRules::describe));

    private ClientRules() {}

    private static <P extends Packet> Map.Entry<Class<?>, Rule> rule(
            Class<P> type, AccessRole role, Scope scope, ToLongFunction<P> requestId, Function<P, String> action) {
        ToLongFunction<Packet> idOf = packet -> requestId.applyAsLong(type.cast(packet));
        return Map.entry(type, new Rule(role, scope, idOf, action.compose(type::cast)));
    }

    /** Returns null if no client may send a packet of this type. */
    public static @Nullable Rule of(Class<?> type) {
        return RULES.get(type);
    }

    private static String describe(Append append) {
        int count = append.payloads().size();
        return count == 1 ? "append 1 entry" : "append " + count + " entries";
    }

    private static String describe(ExportOpen open) {
        return open.forBackup() ? "export backup" : "export snapshot";
    }

    private static String describe(Transfer transfer) {
        return transfer.target() == null ? "transfer leadership" : "transfer leadership to " + transfer.target();
    }

    private static String describe(SettleAlarm request) {
        if (request.givesUpOld()) {
            return "give up old cluster";
        }
        return request.replaced() == null ? "dismiss alarm" : "replace state of member " + request.replaced();
    }

    private static String describe(Compact compact) {
        return compact.upTo() == 0 ? "compact log" : "compact log up to " + compact.upTo();
    }

    private static String describe(Reconfigure request) {
        String prefix = request.reconfiguration().isForced() ? "reconfigure by force: " : "reconfigure: ";
        return request.reconfiguration().changes().stream()
                .map(ClientRules::describeChange)
                .collect(Collectors.joining(", ", prefix, ""));
    }

    private static String describeChange(Change change) {
        if (change instanceof Change.Remove remove) {
            return "remove member " + remove.member();
        }
        if (change instanceof Change.Promote promote) {
            return "promote member " + promote.member();
        }
        return change instanceof Change.Demote demote ? "demote member " + demote.member() : change.toString();
    }
}
